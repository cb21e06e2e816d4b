use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};

use anyhow::{Result, ensure};
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use woad_tests::quick_or_full;

use crate::fixture::Fixture;

/// These readers keep a `ReadIndex` in flight at all times. A read that starts later must not share it.
const BACKGROUND_READERS: usize = 16;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn read_after_a_revocation_never_shares_an_earlier_read_index() -> Result<()> {
    let fixture = Fixture::new().await?;
    let rounds = quick_or_full(40, 300);
    let stop = CancellationToken::new();
    let request_count = Arc::new(AtomicUsize::new(0));
    let background_token = fixture.node(0).https.obtain_token(&fixture.client).await?;
    let mut background = JoinSet::new();
    for number in 0..BACKGROUND_READERS {
        let https = fixture.node(number % 3).https.clone();
        let client = fixture.client.clone();
        let token = background_token.clone();
        let stop = stop.clone();
        let request_count = Arc::clone(&request_count);
        background.spawn(async move {
            while !stop.is_cancelled() {
                if https.introspect(&client, &token).await.is_ok_and(|response| response.active() == Some(true)) {
                    request_count.fetch_add(1, Ordering::Relaxed);
                }
            }
        });
    }
    for round in 0..rounds {
        let revoking_node = round % 3;
        let next = (round + 1) % 3;
        let last = (round + 2) % 3;
        let token = fixture.node(last).https.obtain_token(&fixture.client).await?;
        fixture.node(revoking_node).https.revoke(&fixture.client, &token).await?.expect_status(200)?;
        let (next_response, last_response) = tokio::join!(
            fixture.node(next).https.introspect(&fixture.client, &token),
            fixture.node(last).https.introspect(&fixture.client, &token),
        );
        for (node, response) in [(next, next_response?), (last, last_response?)] {
            ensure!(response.active() == Some(false), "round {round}, node {}: {}", node + 1, response.body);
        }
    }
    stop.cancel();
    while background.join_next().await.is_some() {}
    println!("{rounds} rounds beside {} introspections", request_count.load(Ordering::Relaxed));
    fixture.cluster.finish().await
}
