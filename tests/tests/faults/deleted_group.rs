use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use http::Method;
use serde_json::{Value, json};
use woad_tests::{ScimClient, eventually};

use crate::fixture::Fixture;

/// More members than the deletion job removes in two steps.
const MEMBERS: usize = 240;
/// The maximum number of members that one request may add.
const MEMBERS_PER_REQUEST: usize = 80;
const TIMEOUT: Duration = Duration::from_secs(60);

/// Returns the number of steps that the group deletion job has completed on a node.
async fn count_job_steps(fixture: &Fixture, index: usize) -> Option<u64> {
    let metrics = fixture.node(index).admin.get("/metrics").await.ok()?.body;
    let line = r#"woad_job_steps_total{job="group_deletion",outcome="done"} "#;
    metrics.lines().find_map(|metric| metric.strip_prefix(line)?.parse().ok())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_leader_completes_a_group_deletion_that_a_killed_leader_started() -> Result<()> {
    let mut fixture = Fixture::new().await?;
    let client = ScimClient::register_client(&fixture.node(0).admin, &fixture.realm).await?;
    let scim = ScimClient::connect(&fixture.node(0).https, &client).await?;
    let group = scim.create_group("physics").await?;
    let mut users = Vec::new();
    for number in 0..MEMBERS {
        // The users have no password, because hashing so many would dominate the test's run time.
        let mut body = ScimClient::user_body(&format!("user{number}"));
        body.as_object_mut().context("the request body is not a JSON object")?.remove("password");
        let created = scim.send(Method::POST, "/Users", Some(&body)).await?.expect_status(201)?.json()?;
        users.push(created.get("id").and_then(Value::as_str).context("no id")?.to_owned());
    }
    for user_batch in users.chunks(MEMBERS_PER_REQUEST) {
        let members: Vec<Value> = user_batch.iter().map(|id| json!({ "value": id })).collect();
        scim.patch(&format!("/Groups/{group}"), json!({"op": "add", "path": "members", "value": members})).await?;
    }

    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let scim = scim.with_endpoint(&fixture.node((leader + 1) % 3).https);
    // Wait for a round of the job, so that the leader is killed in the pause before the next and cannot finish the
    // deletion.
    let small = format!("/Groups/{}", scim.create_group("small").await?);
    scim.patch(&small, json!({"op": "add", "path": "members", "value": [{"value": users[0]}]})).await?;
    scim.send(Method::DELETE, &small, None).await?.expect_status(204)?;
    eventually("the job has run", TIMEOUT, async || count_job_steps(&fixture, leader).await.filter(|steps| *steps > 0))
        .await?;
    scim.send(Method::DELETE, &format!("/Groups/{group}"), None).await?.expect_status(204)?;
    fixture.cluster.nodes[leader].kill().await?;
    let survivors: Vec<usize> = (0..3).filter(|index| *index != leader).collect();
    fixture.cluster.wait_for_leader(&survivors).await?;

    // The group stays deleted, even if some of its rows remain.
    for &index in &survivors {
        let scim = scim.with_endpoint(&fixture.node(index).https);
        ensure!(
            scim.send(Method::GET, &format!("/Groups/{group}"), None).await?.status == 404,
            "the deleted group exists again"
        );
        let fetched_user =
            scim.send(Method::GET, &format!("/Users/{}", users[0]), None).await?.expect_status(200)?.json()?;
        ensure!(
            fetched_user.get("groups").and_then(Value::as_array).is_none_or(Vec::is_empty),
            "the user must have no groups: {fetched_user}"
        );
    }
    scim.create_group("physics").await.context("the deleted group's name must be available")?;
    let is_finished = async || {
        let next = fixture.cluster.wait_for_leader(&survivors).await.ok()?;
        count_job_steps(&fixture, next).await.filter(|steps| *steps > 0)
    };
    let (steps, elapsed) = eventually("the next leader takes the steps that are left", TIMEOUT, is_finished).await?;
    println!("{steps} steps at the next leader, the first within {elapsed:?}");

    fixture.cluster.nodes[leader].start(None)?;
    fixture.cluster.finish().await
}
