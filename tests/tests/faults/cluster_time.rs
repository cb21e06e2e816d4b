//! Tests of cluster time when all wall clocks are wrong, or after the whole cluster has been down.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Client, FakeClock, Realm, skip_test};

use crate::fixture::Fixture;

/// Longer than the lifetime of the test client's tokens.
const DOWNTIME_SECONDS: i64 = 2 * 3600;
/// Peer certificates are backdated by more than this.
const CLOCK_SETBACK_SECONDS: i64 = -3000;
/// A token lifetime that is short enough for the test to wait out.
const SHORT_TOKEN_LIFETIME: Duration = Duration::from_secs(4);

/// Stops all nodes and restarts them with this clock. Returns `false` if libfaketime is not installed.
async fn restart_with_fake_clock(fixture: &mut Fixture, clock: &FakeClock) -> Result<bool> {
    for node in &mut fixture.cluster.nodes {
        if !node.spec.use_fake_clock(clock) {
            return Ok(false);
        }
        node.terminate().await?;
    }
    for node in &mut fixture.cluster.nodes {
        node.start(None)?;
    }
    for node in &mut fixture.cluster.nodes {
        node.wait_until_ready().await?;
    }
    Ok(true)
}

async fn is_active(fixture: &Fixture, index: usize, client: &Client, token: &str) -> Result<bool> {
    let response = fixture.node(index).https.introspect(client, token).await?.expect_status(200)?;
    response.active().context("the response has no `active` field")
}

/// The last log entry has a timestamp from before the outage, and no monotonic clock covers the gap. The nodes' own
/// writes after startup may advance cluster time first, so the unit tests of `LeaderClock` verify that a `ReadIndex`
/// advances it too.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn token_that_expired_while_all_nodes_were_down_is_inactive_in_the_first_response() -> Result<()> {
    let mut fixture = Fixture::new().await?;
    let token = fixture.node(0).https.obtain_token(&fixture.client).await?;
    ensure!(is_active(&fixture, 1, &fixture.client, &token).await?, "the token must be active at first");
    if !restart_with_fake_clock(&mut fixture, &FakeClock::OffsetSeconds(DOWNTIME_SECONDS)).await? {
        skip_test("no libfaketime")?;
        return fixture.cluster.finish().await;
    }
    for index in 0..3 {
        ensure!(
            !is_active(&fixture, index, &fixture.client, &token).await?,
            "node {} still reports the token as active",
            index + 1
        );
        let fresh = fixture.node(index).https.obtain_token(&fixture.client).await?;
        ensure!(is_active(&fixture, (index + 1) % 3, &fixture.client, &fresh).await?, "a new token must be active");
    }
    fixture.cluster.finish().await
}

/// The voters' clocks are behind the last timestamp, so cluster time stands still. A node that advanced time on its own
/// would consider a token expired that the others consider valid, and would acknowledge its revocation without applying
/// it.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn while_cluster_time_stands_still_no_node_runs_ahead_and_revocations_are_applied() -> Result<()> {
    let mut fixture = Fixture::new().await?;
    let mut body = Realm::client_body("brief");
    let client = body.get_mut("client").and_then(Value::as_object_mut).context("a client")?;
    client.insert("access_token_validity_seconds".to_owned(), json!(SHORT_TOKEN_LIFETIME.as_secs()));
    let short_lived_client = fixture.realm.create_client_from(&fixture.node(0).admin, &body).await?;
    if !restart_with_fake_clock(&mut fixture, &FakeClock::OffsetSeconds(CLOCK_SETBACK_SECONDS)).await? {
        skip_test("no libfaketime")?;
        return fixture.cluster.finish().await;
    }
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    for index in 0..3 {
        let token = fixture.node(index).https.obtain_token(&short_lived_client).await?;
        // By a node's own clock, the token has expired after this pause.
        tokio::time::sleep(SHORT_TOKEN_LIFETIME + Duration::from_secs(2)).await;
        for other in 0..3 {
            ensure!(is_active(&fixture, other, &short_lived_client, &token).await?, "node {} ran ahead", other + 1);
        }
        fixture.node(index).https.revoke(&short_lived_client, &token).await?.expect_status(200)?;
        for other in 0..3 {
            let active = is_active(&fixture, other, &short_lived_client, &token).await?;
            ensure!(
                !active,
                "revoked at node {}, but active at node {} (the leader is node {})",
                index + 1,
                other + 1,
                leader + 1
            );
        }
    }
    fixture.cluster.register_secret(&short_lived_client.secret);
    fixture.cluster.finish().await
}
