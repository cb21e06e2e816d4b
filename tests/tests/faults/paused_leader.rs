use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use tokio::task::JoinSet;
use woad_tests::{Client, HttpsEndpoint, eventually};

use crate::fixture::Fixture;

/// Longer than an election (400 to 800 ms) and the longest lease.
const PAUSE: Duration = Duration::from_secs(3);
const TOKENS: usize = 40;
/// The number of readers on the resumed node. Each introspects all tokens repeatedly.
const READERS: usize = 8;
const READ_DURATION: Duration = Duration::from_secs(2);
/// How much longer a reader continues if it has received only errors.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(20);

/// Introspects every token repeatedly until `until` has passed and the node has returned a result. All the tokens were
/// revoked earlier through another node.
async fn introspect_repeatedly(
    https: HttpsEndpoint,
    client: Client,
    tokens: Vec<String>,
    until: Instant,
) -> Result<(usize, usize)> {
    let mut inactive = 0;
    let mut failed = 0;
    while Instant::now() < until || (inactive == 0 && Instant::now() < until + RECOVERY_TIMEOUT) {
        for token in &tokens {
            match https.introspect(&client, token).await {
                Ok(response) => match response.active() {
                    Some(true) => anyhow::bail!("the resumed node reports a revoked token as active"),
                    Some(false) => inactive += 1,
                    None => failed += 1,
                },
                Err(_) => failed += 1,
            }
        }
    }
    Ok((inactive, failed))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_paused_for_longer_than_an_election_serves_nothing_stale_after_resuming() -> Result<()> {
    let mut fixture = Fixture::new().await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let survivor = (leader + 1) % 3;
    let mut tokens = Vec::new();
    for _ in 0..TOKENS {
        tokens.push(fixture.node(leader).https.obtain_token(&fixture.client).await?);
    }
    // These connections are open when the process is paused, so their requests are read as soon as it resumes.
    let resumed = fixture.node(leader).https.clone();
    ensure!(
        resumed.introspect(&fixture.client, &tokens[0]).await?.active() == Some(true),
        "the token must be active at first"
    );

    let stopped = Instant::now();
    fixture.node(leader).pause()?;
    let others: Vec<usize> = fixture.other_nodes(leader).map(|node| node.index).collect();
    let after = {
        let node = fixture.node(survivor);
        let client = &fixture.client;
        let check = async || node.https.revoke(client, &tokens[0]).await.ok().filter(|response| response.status == 200);
        eventually("a revocation is acknowledged without the leader", Duration::from_secs(10), check).await?.1
    };
    for (index, token) in tokens.iter().enumerate().skip(1) {
        let node = fixture.node(others[index % 2]);
        node.https.revoke(&fixture.client, token).await?.expect_status(200)?;
    }
    tokio::time::sleep(PAUSE.saturating_sub(stopped.elapsed())).await;

    let mut readers = JoinSet::new();
    let until = Instant::now() + READ_DURATION;
    for _ in 0..READERS {
        readers.spawn(introspect_repeatedly(resumed.clone(), fixture.client.clone(), tokens.clone(), until));
    }
    tokio::time::sleep(Duration::from_millis(50)).await;
    fixture.node(leader).resume()?;
    let mut inactive = 0;
    let mut failed = 0;
    while let Some(counts) = readers.join_next().await {
        let counts = counts??;
        inactive += counts.0;
        failed += counts.1;
    }
    println!("first revocation {after:?} after the stop; at the resumed node {inactive} inactive, {failed} failed");
    ensure!(inactive > 0, "the resumed node never responded");
    fixture.cluster.nodes[leader].wait_until_ready().await?;
    fixture.cluster.finish().await
}
