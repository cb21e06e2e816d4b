use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::{ClusterSetup, HttpResponse, Realm, eventually};

use crate::fixture::Fixture;

/// Short enough for the test to see the grace period expire, but longer than an election, as it must be.
const GRACE_MS: u64 = 3_000;
/// The guarantee is two seconds; the rest is a margin for busy machines.
const REJECTION_DEADLINE: Duration = Duration::from_millis(4_500);

/// Checks that the response is a prompt 503 with a `Retry-After` header.
fn assert_unavailable(operation: &str, response: &HttpResponse, elapsed: Duration) -> Result<()> {
    ensure!(response.status == 503, "{operation}: {} {}", response.status, response.body);
    ensure!(response.header("retry-after").parse::<u64>().is_ok(), "{operation}: no Retry-After");
    ensure!(elapsed < REJECTION_DEADLINE, "{operation} was rejected after {elapsed:?}");
    println!("{operation}: 503 after {elapsed:?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn without_a_quorum_only_requests_that_need_one_are_rejected() -> Result<()> {
    let mut fixture = Fixture::with_setup(ClusterSetup::default(), json!({"grace_ms": GRACE_MS})).await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let survivor_index = (leader + 1) % 3;
    let token = fixture.node(survivor_index).https.obtain_token(&fixture.client).await?;
    let lost = Instant::now();
    for index in (0..3).filter(|index| *index != survivor_index) {
        fixture.cluster.nodes[index].kill().await?;
    }

    let survivor = fixture.node(survivor_index);
    let mut issued = 0;
    while lost.elapsed() < Duration::from_millis(GRACE_MS * 2 / 3) {
        survivor.https.request_token(&fixture.client, "storage.read:/").await?.expect_status(200)?;
        issued += 1;
    }
    println!("{issued} tokens within the grace");
    let start = Instant::now();
    let response = survivor.https.introspect(&fixture.client, &token).await?;
    assert_unavailable("introspection", &response, start.elapsed())?;
    let start = Instant::now();
    let response = survivor.admin.get("/v1/realms").await?;
    assert_unavailable("a management read", &response, start.elapsed())?;
    let is_rejected = async || {
        let response = survivor.https.request_token(&fixture.client, "storage.read:/").await.ok()?;
        (response.status != 200).then_some(response)
    };
    let (response, _) = eventually("tokens end with the grace", Duration::from_secs(15), is_rejected).await?;
    ensure!(
        response.status == 503 && response.error() == "temporarily_unavailable",
        "{} {}",
        response.status,
        response.body
    );
    ensure!(
        lost.elapsed() >= Duration::from_millis(GRACE_MS * 9 / 10),
        "the grace period was over after {:?}",
        lost.elapsed()
    );
    let start = Instant::now();
    let response = survivor.https.request_token(&fixture.client, "storage.read:/").await?;
    assert_unavailable("a token after the grace", &response, start.elapsed())?;
    for path in ["/jwk", "/.well-known/openid-configuration", "/.well-known/oauth-authorization-server", "/livez"] {
        survivor.https.get(path).await?.expect_status(200)?;
    }
    survivor.https.get("/readyz").await?.expect_status(503)?;
    let path = format!("/v1/realms/{}/clients", fixture.realm.id);
    let start = Instant::now();
    let response = survivor.admin.post(&path, &Realm::client_body("never")).await?;
    ensure!(response.status == 503, "a write: {} {}", response.status, response.body);
    println!("a write: 503 after {:?}", start.elapsed());

    fixture.cluster.nodes[survivor_index].kill().await?;
    for node in &mut fixture.cluster.nodes {
        node.start(None)?;
    }
    for node in &mut fixture.cluster.nodes {
        node.wait_until_ready().await?;
    }
    for node in &fixture.cluster.nodes {
        let response = node.https.introspect(&fixture.client, &token).await?;
        ensure!(response.active() == Some(true), "node {}: {}", node.index + 1, response.body);
    }
    fixture.cluster.finish().await
}
