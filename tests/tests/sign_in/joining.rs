//! A user joins an organisation, works and leaves, on three nodes, while the leader is killed and time passes.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{
    Application, Cluster, FalseClock, Foreign, Gate, Kind, MailSink, Person, Realm, ReceivedMail, Setup, Tokens,
    artifacts, eventually, free_address, node_modules, not_exercised,
};

use crate::chromium;
use crate::organisation::mailed;

/// The time limit for Chromium to visit a dozen pages.
const PATIENCE: Duration = Duration::from_secs(110);
/// The time limit for an email. Expired accounts are checked only once a minute.
const LIMIT: Duration = Duration::from_secs(90);
const PASSWORD: &str = "first light over the river 9";
const ADDRESS: &str = "mira@example.org";
const DAY: i64 = 86_400;

struct World {
    cluster: Cluster,
    gate: Gate,
    realm: Realm,
    sink: MailSink,
}

impl World {
    async fn new() -> Result<Self> {
        let mail_at = free_address()?;
        let cluster = Cluster::configured(Setup::default(), &MailSink::section(mail_at)).await?;
        let sink = MailSink::start(mail_at, Duration::ZERO).await?;
        let gate = cluster.gate().await?;
        let realm = cluster.realm_behind(&gate, 0, json!({})).await?;
        Ok(Self { cluster, gate, realm, sink })
    }

    /// Sends an admin API request to the node with this index. The path is relative to the realm.
    async fn order(&self, place: usize, method: &str, path: &str, body: &Value) -> Result<Value> {
        let (admin, path) = (&self.cluster.node(place)?.admin, format!("/v1/realms/{}{path}", self.realm.id));
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let answer = admin.send(method, &path, "application/json", body.into()).await?;
        ensure!((200..300).contains(&answer.status), "{method} {path}: {answer:?}");
        Ok(serde_json::from_str(&answer.body).unwrap_or_default())
    }

    /// Waits for an email to this recipient whose subject contains the given text, and returns the newest.
    async fn mail(&self, to: &str, subject: &str) -> Result<ReceivedMail> {
        let newest = async || {
            let mut mails = self.sink.mails().into_iter().rev();
            mails.find(|mail| mail.to == to && mail.subject().contains(subject))
        };
        Ok(eventually(&format!("a mail to {to}: {subject}"), LIMIT, newest).await?.0)
    }

    /// Runs one step of the scenario in Chromium.
    async fn act(&self, modules: &Path, act: &str, more: Value) -> Result<Value> {
        let mut asked = json!({
            "act": act,
            "chromium": chromium::program(),
            "issuer": self.realm.issuer,
            "email": ADDRESS,
            "password": PASSWORD,
            "artifacts": artifacts("joining")?,
        });
        let (Some(all), Value::Object(more)) = (asked.as_object_mut(), more) else { anyhow::bail!("no object") };
        all.extend(more);
        Foreign::node(modules, "joining.mjs").converse(&asked, &self.gate, PATIENCE).await
    }

    /// Stops all nodes and restarts them with their clocks `days` days ahead. Returns false if libfaketime is missing.
    async fn later(&mut self, days: i64) -> Result<bool> {
        for node in &mut self.cluster.nodes {
            if !node.site.behind_false_clock(&FalseClock::By(days * DAY)) {
                return Ok(false);
            }
            node.terminate().await?;
        }
        for node in &mut self.cluster.nodes {
            node.start(None)?;
        }
        for node in &mut self.cluster.nodes {
            node.ready().await?;
        }
        Ok(true)
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn somebody_applies_is_approved_signs_the_rules_works_and_leaves() -> Result<()> {
    let Some(modules) = node_modules() else {
        return not_exercised("WOAD_NODE_MODULES names no packages of tests/web");
    };
    if chromium::program().is_none() {
        return not_exercised("Chromium is not installed");
    }
    let mut world = World::new().await?;
    world.cluster.secret(PASSWORD);
    let manager = Person::create(&world.cluster.node(1)?.admin, &world.realm, "ben").await?;
    let group = world.order(0, "POST", "/groups", &json!({"full_name": "reactor"})).await?;
    let group = group["id"].as_str().context("no group")?.to_owned();
    world.order(1, "PUT", &format!("/groups/{group}/managers/{}", manager.id), &Value::Null).await?;
    let settings = json!({"registration": "approval", "registration_groups": "reactor", "end_grace_days": 7});
    world.order(2, "PATCH", "", &json!({"display_name": "Blue River Collaboration", "settings": settings})).await?;
    let rules = json!({"text": "Use the machines for research alone.", "validity_days": 0, "sign_by_ms": 0});
    world.order(0, "PATCH", "/rules", &rules).await?;

    world.act(&modules, "apply", json!({})).await?;
    let confirm = mailed(&world.sink, ADDRESS, "/register/confirm/").await?;

    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    let node = world.cluster.node_mut(leader)?;
    node.kill().await?;
    node.start(None)?;
    node.ready().await?;

    let redirect_uri = "https://portal.example/callback";
    let client = world
        .realm
        .client_of(&world.cluster.node(2)?.admin, &Application::body("portal", Kind::Confidential, redirect_uri))
        .await?;
    world.cluster.secret(&client.secret);
    world
        .act(
            &modules,
            "approve",
            json!({"confirm": confirm, "manager": manager.user_name, "of_manager": manager.password}),
        )
        .await?;
    let choose = mailed(&world.sink, ADDRESS, "/link/").await?;

    // The group manager had not signed the AUP either and was redirected to it. The new member signed it with her
    // registration request.
    let application = Application::of(client, redirect_uri, Kind::Confidential);
    let start = application.authorize("openid offline_access", &[]);
    let back =
        world.act(&modules, "work", json!({"choose": choose, "start": start, "redirect_uri": redirect_uri})).await?;
    let code = back["code"].as_str().context("no code")?;
    let tokens = Tokens::of(application.redeem(&world.cluster.node(2)?.https, code).await?)?;

    let found = world.order(0, "GET", "/users?email=mira%40example.org", &Value::Null).await?;
    let mira = found.pointer("/users/0/id").and_then(Value::as_str).context("no account")?.to_owned();
    let groups = world.order(1, "GET", &format!("/users/{mira}"), &Value::Null).await?;
    ensure!(groups.to_string().contains("reactor"), "not in the group that she applied to: {groups}");

    leaves(&mut world, &application, &tokens, &mira).await?;
    world.cluster.finish().await
}

/// Her end date passes: an email warns her, and she keeps working during the grace period. After that, her tokens stop
/// working.
async fn leaves(world: &mut World, application: &Application, tokens: &Tokens, mira: &str) -> Result<()> {
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH)?;
    let end = u64::try_from(now.as_millis())? + 2 * 86_400_000;
    world.order(1, "PUT", &format!("/users/{mira}/end-time"), &json!({ "end_time_ms": end })).await?;
    if !world.later(3).await? {
        return not_exercised("no libfaketime");
    }
    world.mail(ADDRESS, "works until").await?;
    let refreshed = application.refresh(&world.cluster.node(0)?.https, &tokens.refresh).await?;
    let tokens = Tokens::of(refreshed)?;
    world.later(11).await?;
    world.mail(ADDRESS, "has ended").await?;
    let refused = application.refresh(&world.cluster.node(1)?.https, &tokens.refresh).await?;
    ensure!(refused.status == 400 && refused.body.contains("invalid_grant"), "{refused:?}");
    Ok(())
}
