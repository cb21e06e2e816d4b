//! Policy decisions compared with introspection, with few and with many policies, and token issuance during a dry run
//! over all users.
#![expect(clippy::indexing_slicing, reason = "a benchmark may panic on unexpected data")]

use std::cell::Cell;
use std::fmt::Write as _;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use serde_json::{Value, json};
use woad_tests::Admin;

use crate::crowd::{CLIENTS, THINKS, Until};
use crate::load::{Ask, Rates, Repeat};
use crate::report::{Report, Row};
use crate::world::{Cluster, ask_token, send_token};
use crate::{bench, import, introspection, load};

const READERS: usize = 32;
const RUNS: usize = 5;
const EACH: Duration = Duration::from_secs(2);
/// The number of users that decisions are requested for. They are also the members of the group that the dry run
/// targets.
const MEMBERS: usize = 200;
const SCHEMA: &str = "entity Page; action edit appliesTo { principal: User, resource: Page };";

async fn order(admin: &Admin, method: &str, path: &str, body: &Value) -> anyhow::Result<()> {
    let body = if body.is_null() { String::new() } else { body.to_string() };
    let answer = admin.send(method, path, "application/json", body.into()).await?;
    ensure!(answer.status < 300, "{path}: {}", answer.body);
    Ok(())
}

/// Saves one policy per page, in files of at most 2,500 policies.
async fn save(cluster: &Cluster, count: usize) -> anyhow::Result<()> {
    let path = format!("/v1/realms/{}/clients/{}/policies", cluster.realm.id, cluster.client.id);
    for first in (0..count).step_by(2500) {
        let text = (first..count.min(first + 2500)).fold(String::new(), |mut text, page| {
            let _ = writeln!(text, r#"permit (principal in Role::"editor", action, resource == Page::"{page}");"#);
            text
        });
        let change =
            json!({ "only": first == 0, "files": { "all.cedarschema": SCHEMA, format!("{first}.cedar"): text } });
        order(cluster.admin()?, "PATCH", &path, &change).await?;
    }
    Ok(())
}

async fn decisions(cluster: &Cluster, people: &[String], report: &mut Report) -> anyhow::Result<()> {
    let ([follower, _], token) = (cluster.followers()?, introspection::token_of_client(cluster).await?);
    let asker = cluster.call(follower)?.without(&AUTHORIZATION).with(AUTHORIZATION, &format!("Bearer {token}"))?;
    let asker = asker.without(&CONTENT_TYPE).with(CONTENT_TYPE, "application/json")?;
    let (inspector, inspection) = (cluster.call(follower)?, [send_token("/introspect", &token)]);
    let mut all = Vec::new();
    for count in [10, 10_000] {
        save(cluster, count).await?;
        let ask = |(place, id): (usize, &String)| {
            let resource = json!({ "type": "Page", "id": (place * 47 % count).to_string() });
            let question =
                json!({ "subject": { "type": "user", "id": id }, "action": { "name": "edit" }, "resource": resource });
            Ask::post("/access/v1/evaluation", question.to_string().into())
        };
        let asks: Vec<Ask> = people.iter().enumerate().map(ask).collect();
        // The first request compiles the policies.
        asker.once(&asks[0]).await?;
        let (mut ours, mut theirs) = (Rates::default(), Rates::default());
        for _ in 0..RUNS {
            theirs.add(load::run(&inspector, READERS, &Repeat::new(&inspection, EACH, "\"active\":true")).await?);
            ours.add(load::run(&asker, READERS, &Repeat::new(&asks, EACH, "\"decision\":true")).await?);
        }
        let row = Row::rates(format!("decisions among {count} policies, follower of three, {READERS} clients"), &ours)?;
        report.add(row.beside("introspections at the same node", &theirs, &ours)?);
        all.push(ours);
    }
    report.add(Row::rates("decisions among 10000 policies", &all[1])?.beside_p50("among 10", &all[0], &all[1])?);
    Ok(())
}

/// Returns the IDs of the users who would lose a scope if it were denied to the group.
async fn named_by(admin: &Admin, cluster: &Cluster) -> anyhow::Result<Vec<String>> {
    let trial = json!({ "with": { "rule": "DENY", "group": "editors", "scopes": ["compute.create"] } });
    let (mut named, mut after) = (Vec::new(), String::new());
    loop {
        let path = format!("/v1/realms/{}/scope-policy-dry-run?after={after}", cluster.realm.id);
        let page = admin.post(&path, &trial).await?.expect(200)?.json()?;
        named.extend(
            page["rows"].as_array().context("no rows")?.iter().filter_map(|row| row[0].as_str()).map(str::to_owned),
        );
        if page["complete"] == true {
            return Ok(named);
        }
        page["next"].as_str().context("the dry run is not complete")?.clone_into(&mut after);
    }
}

async fn dry_run(cluster: &Cluster, members: &[String], report: &mut Report) -> anyhow::Result<()> {
    let ([follower, _], ask) = (cluster.followers()?, ask_token());
    let calm = cluster.call(follower)?.thinking(THINKS);
    let (mut alone, mut beside, mut took) = (Rates::default(), Rates::default(), Duration::ZERO);
    for _ in 0..3 {
        let start = Instant::now();
        alone.add(load::run(&calm, CLIENTS, &Until::new(&ask, &|| start.elapsed() > 2 * EACH)).await?);
        let (over, start) = (Cell::new(false), Instant::now());
        let trying = async {
            let named = named_by(&follower.admin.patient(), cluster).await;
            over.set(true);
            named
        };
        let is_over = || over.get();
        let until = Until::new(&ask, &is_over);
        let (named, rate) = futures::join!(trying, load::run(&calm, CLIENTS, &until));
        let named = named?;
        ensure!(
            named.len() == members.len() && members.iter().all(|id| named.contains(id)),
            "the dry run lists {} users",
            named.len()
        );
        beside.add(rate?);
        took = start.elapsed();
    }
    let p99 = |rates: &Rates| anyhow::Ok(rates.middle()?.p99.as_secs_f64() * 1e3);
    let row = Row::new(
        format!("tokens, {CLIENTS} clients with pauses, during a dry run at the same follower: p99"),
        p99(&beside)?,
        "ms",
    );
    let note = format!("it lists exactly the {} members in {:.1} s", members.len(), took.as_secs_f64());
    let without = format!("without it {:.1} ms, ratio {:.2}", p99(&alone)?, p99(&beside)? / p99(&alone)?);
    report.add(row.beside_text(&without).note(note));
    Ok(())
}

pub(crate) fn run(count: usize) -> anyhow::Result<()> {
    ensure!(count >= 1_000, "a dry run over fewer than 1000 users is too short to measure");
    bench::run(async |folder, _, report: &mut Report| {
        let mut cluster = Cluster::form(folder).await?;
        import::import(&cluster, count).await?;
        let (admin, realm) = (cluster.admin()?, format!("/v1/realms/{}", cluster.realm.id));
        let role = format!("{}/editor", cluster.client.id);
        order(admin, "POST", &format!("{realm}/groups"), &json!({ "full_name": "editors" })).await?;
        order(admin, "PUT", &format!("{realm}/application-roles?role={role}"), &json!({})).await?;
        order(
            admin,
            "POST",
            &format!("{realm}/application-roles/assignments"),
            &json!({ "role": role, "group": "editors" }),
        )
        .await?;
        let jobs = json!({ "client_name": "jobs", "grant_types": ["client_credentials"], "scope": "compute.create" });
        cluster.realm.client_of(admin, &json!({ "client_id": "jobs", "client": jobs })).await?;
        let mut members = Vec::new();
        for name in (0..count).step_by(count / MEMBERS).map(import::name) {
            order(admin, "PUT", &format!("{realm}/groups/name:editors/members/name:{name}"), &Value::Null).await?;
            members.push(
                admin.show(&format!("{realm}/users/name:{name}")).await?["id"].as_str().context("no id")?.to_owned(),
            );
        }
        cluster.settle().await?;
        dry_run(&cluster, &members, report).await?;
        decisions(&cluster, &members, report).await?;
        cluster.processes.stop().await
    })
}
