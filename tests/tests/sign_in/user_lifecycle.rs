//! A user joins an organisation, works and leaves, on three nodes, while the leader is killed and time passes.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use raft_store_core::{DAY_MS, DAY_SECS};
use serde_json::{Value, json};
use woad_tests::{
    ClientType, Cluster, ClusterSetup, ExternalProgram, FakeClock, LoadBalancer, Realm, ReceivedEmail, SmtpSink,
    TestApplication, TestUser, TokenSet, create_artifacts_dir, eventually, find_chromium, find_node_modules,
    free_address, skip_test,
};

use crate::sample_organisation::wait_for_emailed_link;

/// The time limit for Chromium to visit a dozen pages.
const TIMEOUT: Duration = Duration::from_secs(110);
/// The time limit for an email. Expired accounts are checked only once a minute.
const EMAIL_TIMEOUT: Duration = Duration::from_secs(90);
const PASSWORD: &str = "first light over the river 9";
const EMAIL: &str = "mira@example.org";

struct Fixture {
    cluster: Cluster,
    load_balancer: LoadBalancer,
    realm: Realm,
    smtp_sink: SmtpSink,
}

impl Fixture {
    async fn new() -> Result<Self> {
        let smtp_address = free_address()?;
        let cluster =
            Cluster::start_with_config(ClusterSetup::default(), &SmtpSink::config_section(smtp_address)).await?;
        let smtp_sink = SmtpSink::start(smtp_address, Duration::ZERO).await?;
        let gate = cluster.start_load_balancer().await?;
        let realm = cluster.create_realm_behind(&gate, 0, json!({})).await?;
        Ok(Self { cluster, load_balancer: gate, realm, smtp_sink })
    }

    /// Sends an admin API request to the node with this index. The path is relative to the realm.
    async fn call_admin(&self, index: usize, method: &str, path: &str, body: &Value) -> Result<Value> {
        let admin = &self.cluster.node(index)?.admin;
        let path = format!("/v1/realms/{}{path}", self.realm.id);
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let response = admin.send(method, &path, "application/json", body.into()).await?;
        ensure!((200..300).contains(&response.status), "{method} {path}: {response:?}");
        Ok(serde_json::from_str(&response.body).unwrap_or_default())
    }

    /// Waits for an email to this recipient whose subject contains the given text, and returns the newest.
    async fn wait_for_email(&self, to: &str, subject: &str) -> Result<ReceivedEmail> {
        let newest_email = async || {
            let mut emails = self.smtp_sink.emails().into_iter().rev();
            emails.find(|email| email.to == to && email.subject().contains(subject))
        };
        Ok(eventually(&format!("an email to {to}: {subject}"), EMAIL_TIMEOUT, newest_email).await?.0)
    }

    /// Runs one step of the scenario in Chromium.
    async fn run_step(&self, modules: &Path, step: &str, extra: Value) -> Result<Value> {
        let mut input = json!({
            "act": step,
            "chromium": find_chromium(),
            "issuer": self.realm.issuer,
            "email": EMAIL,
            "password": PASSWORD,
            "artifacts": create_artifacts_dir("joining")?,
        });
        let (Some(input_fields), Value::Object(extra)) = (input.as_object_mut(), extra) else {
            anyhow::bail!("no object")
        };
        input_fields.extend(extra);
        ExternalProgram::node(modules, "registration.mjs").run_interactive(&input, &self.load_balancer, TIMEOUT).await
    }

    /// Stops all nodes and restarts them with their clocks `days` days ahead. Returns false if libfaketime is missing.
    async fn advance_days(&mut self, days: i64) -> Result<bool> {
        for node in &mut self.cluster.nodes {
            if !node.spec.use_fake_clock(&FakeClock::OffsetSeconds(days * DAY_SECS.cast_signed())) {
                return Ok(false);
            }
            node.terminate().await?;
        }
        for node in &mut self.cluster.nodes {
            node.start(None)?;
        }
        for node in &mut self.cluster.nodes {
            node.wait_until_ready().await?;
        }
        Ok(true)
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn user_registers_is_approved_signs_the_aup_works_and_expires() -> Result<()> {
    let Some(modules) = find_node_modules() else {
        return skip_test("WOAD_NODE_MODULES names no packages of tests/web");
    };
    if find_chromium().is_none() {
        return skip_test("Chromium is not installed");
    }
    let mut fixture = Fixture::new().await?;
    fixture.cluster.register_secret(PASSWORD);
    let manager = TestUser::create(&fixture.cluster.node(1)?.admin, &fixture.realm, "ben").await?;
    let group = fixture.call_admin(0, "POST", "/groups", &json!({"full_name": "reactor"})).await?;
    let group = group["id"].as_str().context("no group")?.to_owned();
    fixture.call_admin(1, "PUT", &format!("/groups/{group}/managers/{}", manager.id), &Value::Null).await?;
    let settings = json!({"registration": "approval", "registration_groups": "reactor", "end_grace_days": 7});
    fixture
        .call_admin(2, "PATCH", "", &json!({"display_name": "Blue River Collaboration", "settings": settings}))
        .await?;
    let aup = json!({"text": "Use the machines for research alone.", "validity_days": 0, "sign_by_ms": 0});
    fixture.call_admin(0, "PATCH", "/rules", &aup).await?;

    fixture.run_step(&modules, "apply", json!({})).await?;
    let confirm_link = wait_for_emailed_link(&fixture.smtp_sink, EMAIL, "/register/confirm/").await?;

    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let node = fixture.cluster.node_mut(leader)?;
    node.kill().await?;
    node.start(None)?;
    node.wait_until_ready().await?;

    let redirect_uri = "https://portal.example/callback";
    let client = fixture
        .realm
        .create_client_from(
            &fixture.cluster.node(2)?.admin,
            &TestApplication::registration_body("portal", ClientType::Confidential, redirect_uri),
        )
        .await?;
    fixture.cluster.register_secret(&client.secret);
    fixture
        .run_step(
            &modules,
            "approve",
            json!({"confirm": confirm_link, "manager": manager.user_name, "of_manager": manager.password}),
        )
        .await?;
    let password_link = wait_for_emailed_link(&fixture.smtp_sink, EMAIL, "/link/").await?;

    // The group manager had not signed the AUP either and was redirected to it. The new member signed it with her
    // registration request.
    let application = TestApplication::from_client(client, redirect_uri, ClientType::Confidential);
    let start = application.authorization_url("openid offline_access", &[]);
    let callback = fixture
        .run_step(&modules, "work", json!({"choose": password_link, "start": start, "redirect_uri": redirect_uri}))
        .await?;
    let code = callback["code"].as_str().context("no code")?;
    let tokens = TokenSet::from_response(application.redeem_code(&fixture.cluster.node(2)?.https, code).await?)?;

    let results = fixture.call_admin(0, "GET", "/users?email=mira%40example.org", &Value::Null).await?;
    let mira = results.pointer("/users/0/id").and_then(Value::as_str).context("no account")?.to_owned();
    let groups = fixture.call_admin(1, "GET", &format!("/users/{mira}"), &Value::Null).await?;
    ensure!(groups.to_string().contains("reactor"), "the user is not in the requested group: {groups}");

    check_expiry(&mut fixture, &application, &tokens, &mira).await?;
    fixture.cluster.finish().await
}

/// Her end time passes: an email warns her, and she keeps working during the grace period. After that, her tokens stop
/// working.
async fn check_expiry(
    fixture: &mut Fixture,
    application: &TestApplication,
    tokens: &TokenSet,
    mira: &str,
) -> Result<()> {
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH)?;
    let end = u64::try_from(now.as_millis())? + 2 * DAY_MS;
    fixture.call_admin(1, "PUT", &format!("/users/{mira}/end-time"), &json!({ "end_time_ms": end })).await?;
    if !fixture.advance_days(3).await? {
        return skip_test("no libfaketime");
    }
    fixture.wait_for_email(EMAIL, "works until").await?;
    let refreshed = application.refresh(&fixture.cluster.node(0)?.https, &tokens.refresh_token).await?;
    let tokens = TokenSet::from_response(refreshed)?;
    fixture.advance_days(11).await?;
    fixture.wait_for_email(EMAIL, "has ended").await?;
    let response = application.refresh(&fixture.cluster.node(1)?.https, &tokens.refresh_token).await?;
    ensure!(response.status == 400 && response.body.contains("invalid_grant"), "{response:?}");
    Ok(())
}
