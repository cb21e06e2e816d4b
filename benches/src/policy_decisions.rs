//! Policy decisions compared with introspection, with few and with many policies, and token issuance during a dry run
//! over all users.
#![expect(clippy::indexing_slicing, reason = "a benchmark may panic on unexpected data")]

use std::cell::Cell;
use std::fmt::Write as _;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use http::header::{AUTHORIZATION, CONTENT_TYPE};
use serde_json::{Value, json};
use woad_tests::AdminClient;

use crate::harness::{BenchCluster, request_with_token, token_request};
use crate::load::{RepeatWorkload, RequestSpec, RunSeries};
use crate::measure::RUNS;
use crate::report::{Report, ResultRow};
use crate::sign_in_burst::{CLIENTS, THINK_TIME, UntilWorkload};
use crate::{import, introspection, load, runner};

const READERS: usize = 32;
const RUN_DURATION: Duration = Duration::from_secs(2);
/// The number of users that decisions are requested for. They also have the attribute that the dry run selects.
const MEMBERS: usize = 200;
const SCHEMA: &str = "entity Page; action edit appliesTo { principal: User, resource: Page };";

pub(crate) async fn send_admin_request(
    admin: &AdminClient,
    method: &str,
    path: &str,
    body: &Value,
) -> anyhow::Result<()> {
    let body = if body.is_null() { String::new() } else { body.to_string() };
    let response = admin.send(method, path, "application/json", body.into()).await?;
    ensure!(response.status < 300, "{path}: {}", response.body);
    Ok(())
}

/// Saves one policy per page, in files of at most 2,500 policies.
async fn save_policies(cluster: &BenchCluster, count: usize) -> anyhow::Result<()> {
    let path = format!("/v1/realms/{}/clients/{}/policies", cluster.realm.id, cluster.client.id);
    for first in (0..count).step_by(2500) {
        let text = (first..count.min(first + 2500)).fold(String::new(), |mut text, page| {
            let _ = writeln!(text, r#"permit (principal in Role::"editor", action, resource == Page::"{page}");"#);
            text
        });
        let change =
            json!({ "only": first == 0, "files": { "all.cedarschema": SCHEMA, format!("{first}.cedar"): text } });
        send_admin_request(cluster.admin()?, "PATCH", &path, &change).await?;
    }
    Ok(())
}

async fn measure_decisions(cluster: &BenchCluster, users: &[String], report: &mut Report) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let token = introspection::issue_client_token(cluster).await?;
    let evaluator = cluster
        .target(follower)?
        .without_header(&AUTHORIZATION)
        .with_header(AUTHORIZATION, &format!("Bearer {token}"))?;
    let evaluator = evaluator.without_header(&CONTENT_TYPE).with_header(CONTENT_TYPE, "application/json")?;
    let introspector = cluster.target(follower)?;
    let introspect_requests = [request_with_token("/introspect", &token)];
    let mut results = Vec::new();
    for count in [10, 10_000] {
        save_policies(cluster, count).await?;
        let build_request = |(index, id): (usize, &String)| {
            let resource = json!({ "type": "Page", "id": (index * 47 % count).to_string() });
            let body =
                json!({ "subject": { "type": "user", "id": id }, "action": { "name": "edit" }, "resource": resource });
            RequestSpec::post("/access/v1/evaluation", body.to_string().into())
        };
        let requests: Vec<RequestSpec> = users.iter().enumerate().map(build_request).collect();
        // The first request compiles the policies.
        evaluator.send_once(&requests[0]).await?;
        let mut decision_runs = RunSeries::default();
        let mut introspection_runs = RunSeries::default();
        for _ in 0..RUNS {
            introspection_runs.add(
                load::run(
                    &introspector,
                    READERS,
                    &RepeatWorkload::new(&introspect_requests, RUN_DURATION, "\"active\":true"),
                )
                .await?,
            );
            decision_runs.add(
                load::run(&evaluator, READERS, &RepeatWorkload::new(&requests, RUN_DURATION, "\"decision\":true"))
                    .await?,
            );
        }
        let row = ResultRow::from_series(
            format!("decisions with {count} policies, one follower, {READERS} clients"),
            &decision_runs,
        )?;
        report.add(row.with_peer("introspection at the same node", &introspection_runs, &decision_runs)?);
        results.push(decision_runs);
    }
    report.add(ResultRow::from_series("decisions with 10000 policies", &results[1])?.with_peer_latency(
        "with 10 policies",
        &results[0],
        &results[1],
    )?);
    Ok(())
}

/// Returns the IDs of the users who would lose a scope if it were denied to those with an attribute. Such a dry run
/// examines every user, whereas one for a group would examine only its members.
async fn dry_run_user_ids(admin: &AdminClient, cluster: &BenchCluster) -> anyhow::Result<Vec<String>> {
    let body = json!({ "with": { "rule": "DENY", "attribute": "job=editor", "scopes": ["compute.create"] } });
    let mut affected = Vec::new();
    let mut after = String::new();
    loop {
        let path = format!("/v1/realms/{}/scope-policy-dry-run?after={after}", cluster.realm.id);
        let page = admin.post(&path, &body).await?.expect_status(200)?.json()?;
        affected.extend(
            page["rows"].as_array().context("no rows")?.iter().filter_map(|row| row[0].as_str()).map(str::to_owned),
        );
        if page["complete"] == true {
            return Ok(affected);
        }
        page["next"].as_str().context("the dry run is not complete")?.clone_into(&mut after);
    }
}

async fn measure_dry_run(cluster: &BenchCluster, members: &[String], report: &mut Report) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let request = token_request();
    let target = cluster.target(follower)?.with_think_time(THINK_TIME);
    let mut baseline = RunSeries::default();
    let mut loaded = RunSeries::default();
    let mut elapsed = Duration::ZERO;
    for _ in 0..3 {
        let start = Instant::now();
        baseline.add(
            load::run(&target, CLIENTS, &UntilWorkload::new(&request, &|| start.elapsed() > 2 * RUN_DURATION)).await?,
        );
        let finished = Cell::new(false);
        let start = Instant::now();
        let run_dry_run = async {
            let affected = dry_run_user_ids(&follower.admin.with_long_timeout(), cluster).await;
            finished.set(true);
            affected
        };
        let is_finished = || finished.get();
        let until = UntilWorkload::new(&request, &is_finished);
        let (affected, rate) = futures::join!(run_dry_run, load::run(&target, CLIENTS, &until));
        let affected = affected?;
        ensure!(
            affected.len() == members.len() && members.iter().all(|id| affected.contains(id)),
            "the dry run lists {} users",
            affected.len()
        );
        loaded.add(rate?);
        elapsed = start.elapsed();
    }
    let p99_millis = |rates: &RunSeries| anyhow::Ok(rates.median()?.p99.as_secs_f64() * 1e3);
    let row = ResultRow::new(
        format!("tokens during a dry run, {CLIENTS} paced clients, one follower: p99"),
        p99_millis(&loaded)?,
        "ms",
    );
    let note = format!("the dry run listed exactly the {} members in {:.1} s", members.len(), elapsed.as_secs_f64());
    let comparison = format!(
        "without a dry run {:.1} ms, ratio {:.2}",
        p99_millis(&baseline)?,
        p99_millis(&loaded)? / p99_millis(&baseline)?
    );
    report.add(row.with_comparison(&comparison).with_note(note));
    Ok(())
}

pub(crate) fn run(count: usize) -> anyhow::Result<()> {
    ensure!(count >= 1_000, "a dry run over fewer than 1000 users is too short to measure");
    runner::run(async |dir, _, report: &mut Report| {
        let mut cluster = BenchCluster::start(dir).await?;
        import::import_users(&cluster, count).await?;
        let admin = cluster.admin()?;
        let realm = format!("/v1/realms/{}", cluster.realm.id);
        let role = format!("{}/editor", cluster.client.id);
        send_admin_request(admin, "POST", &format!("{realm}/groups"), &json!({ "full_name": "editors" })).await?;
        send_admin_request(admin, "PUT", &format!("{realm}/application-roles?role={role}"), &json!({})).await?;
        send_admin_request(
            admin,
            "POST",
            &format!("{realm}/application-roles/assignments"),
            &json!({ "role": role, "group": "editors" }),
        )
        .await?;
        let jobs = json!({ "client_name": "jobs", "grant_types": ["client_credentials"], "scope": "compute.create" });
        cluster.realm.create_client_from(admin, &json!({ "client_id": "jobs", "client": jobs })).await?;
        let mut members = Vec::new();
        for name in (0..count).step_by(count / MEMBERS).map(import::imported_user_name) {
            send_admin_request(admin, "PUT", &format!("{realm}/groups/name:editors/members/name:{name}"), &Value::Null)
                .await?;
            let attribute = format!("{realm}/users/name:{name}/attributes/job");
            send_admin_request(admin, "PUT", &attribute, &json!({ "value": "editor" })).await?;
            members.push(
                admin.get_json(&format!("{realm}/users/name:{name}")).await?["id"]
                    .as_str()
                    .context("no id")?
                    .to_owned(),
            );
        }
        cluster.settle().await?;
        measure_dry_run(&cluster, &members, report).await?;
        measure_decisions(&cluster, &members, report).await?;
        cluster.processes.stop().await
    })
}
