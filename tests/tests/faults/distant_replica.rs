//! A read replica that is 300 ms of round trip away from the only voter.

use std::net::{IpAddr, Ipv4Addr};
use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::json;
use tempfile::TempDir;
use woad_tests::{
    Browser, ClientType, Cluster, NodeSpec, PeerProxy, TestApplication, TestUser, TokenSet, eventually, free_address,
};

const ROUND_TRIP: Duration = Duration::from_millis(300);
/// Long enough that the first requests after the link is cut fall within it, even on a busy machine.
const MAX_STALENESS: Duration = Duration::from_secs(8);
const TIMEOUT: Duration = Duration::from_secs(30);
/// The address from which both nodes call.
const LOOPBACK: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

/// Starts the voter and prepares the replica, each behind a proxy.
async fn start_voter(dir: &Path) -> Result<(Cluster, Vec<PeerProxy>)> {
    let data_dirs = vec![dir.join("voter"), dir.join("replica")];
    let (mut specs, mut proxies) = (Vec::new(), Vec::new());
    for data_dir in &data_dirs {
        let spec = NodeSpec::loopback()?;
        let proxy = PeerProxy::start(free_address()?, spec.peer, data_dir.clone(), data_dirs.clone()).await?;
        proxy.set_round_trip(LOOPBACK, ROUND_TRIP);
        specs.push(NodeSpec { data_dir: Some(data_dir.clone()), peer_advertise: Some(proxy.address()), ..spec });
        proxies.push(proxy);
    }
    Ok((Cluster::start_from_specs(specs, 1, dir).await?, proxies))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn distant_replica_serves_all_requests_and_stale_answers_only_within_the_clients_limit() -> Result<()> {
    let dir = TempDir::with_prefix("woad-")?;
    let (mut cluster, proxies) = start_voter(dir.path()).await?;
    let realm = cluster.create_realm(0, json!({})).await?;
    cluster.join_as_read_replica(1).await?;
    let (voter, replica) = (&cluster.nodes[0], &cluster.nodes[1]);

    // Writes, sign-in, refresh and client credentials, all at the replica.
    let strict = cluster.create_client(1, &realm, "strict").await?;
    let tolerant = realm.create_client_with_staleness(&replica.admin, "tolerant", MAX_STALENESS).await?;
    let portal = TestApplication::register(&voter.admin, &realm, "portal", ClientType::Confidential).await?;
    let user = TestUser::create(&voter.admin, &realm, "ada").await?;
    let mut browser = Browser::new(std::slice::from_ref(&replica.https), &realm.issuer);
    let tokens = portal.sign_in(&mut browser, &replica.https, &user, "openid offline_access").await?;
    TokenSet::from_response(portal.refresh(&replica.https, &tokens.refresh_token).await?)?;
    let token = replica.https.obtain_token(&strict).await?;
    ensure!(replica.https.introspect(&tolerant, &token).await?.active() == Some(true));

    // This token is newer than the replica's state, and so is its client.
    let newcomer = cluster.create_client(0, &realm, "newcomer").await?;
    let new_token = voter.https.obtain_token(&newcomer).await?;
    ensure!(replica.https.introspect(&tolerant, &new_token).await?.active() == Some(true));

    for proxy in &proxies {
        proxy.drop_requests(LOOPBACK);
    }
    let limit = tokio::time::Instant::now() + MAX_STALENESS;
    voter.https.revoke(&strict, &token).await?.expect_status(200)?;
    ensure!(replica.https.introspect(&tolerant, &token).await?.active() == Some(true), "no answer within the limit");
    replica.https.introspect(&strict, &token).await?.expect_status(503)?;
    tokio::time::sleep_until(limit).await;
    replica.https.introspect(&tolerant, &token).await?.expect_status(503)?;

    for proxy in &proxies {
        proxy.restore_callers();
    }
    let answer = async || replica.https.introspect(&tolerant, &token).await.ok()?.active();
    let (is_active, _) = eventually("the replica answers again", TIMEOUT, answer).await?;
    ensure!(!is_active, "the revoked token is active");
    cluster.finish().await
}
