//! Tests with hundreds of wrong credentials, while another caller at the same IP address has valid ones.

use std::time::Duration;

use anyhow::{Result, ensure};
use woad_tests::{Client, HttpsEndpoint, eventually};

use crate::fixture::Fixture;

async fn try_introspect(endpoint: &HttpsEndpoint, client: &Client) -> Result<(u16, u64)> {
    let response = endpoint.introspect(client, "no token").await?;
    Ok((response.status, response.header("retry-after").parse().unwrap_or_default()))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wrong_credentials_are_throttled_by_client_or_ip_without_affecting_others() -> Result<()> {
    let mut fixture = Fixture::new().await?;
    fixture.restart_with_limits("failures = 20\nfailures_per_minute = 6").await?;
    let endpoint = fixture.target().https.clone();
    let other = fixture.cluster.create_client(0, &fixture.realm, "other").await?;
    ensure!(try_introspect(&endpoint, &fixture.client).await?.0 == 200);
    let token = endpoint.obtain_token(&fixture.client).await?;

    let mut rejected_count = 0;
    let mut limited = 0;
    for number in 0..100 {
        let guess = Client { secret: format!("guess {number}"), ..fixture.client.clone() };
        match try_introspect(&endpoint, &guess).await? {
            (401, _) => rejected_count += 1,
            (429, retry_after) => {
                ensure!((1..=10).contains(&retry_after), "Retry-After: {retry_after}");
                limited += 1;
            }
            (status, _) => anyhow::bail!("{status}"),
        }
    }
    println!("{rejected_count} guesses were looked at, {limited} were not");
    ensure!((20..40).contains(&rejected_count), "{rejected_count}");
    let throttled = fixture.metric("woad_authentications_throttled_total", &[]).await?;
    ensure!(throttled >= 60.0, "{throttled}");
    // Only this client is throttled, because a whole institution may share the IP address.
    let response = endpoint.request_token(&other, "storage.read:/").await?;
    ensure!(response.status == 200, "a valid client at the same address was rejected: {}", response.status);

    // Unknown client IDs count against the IP address, and don't block existing clients.
    for number in 0..40 {
        let unknown_client = Client { id: format!("unknown-{number}"), secret: "guess".to_owned() };
        ensure!([401, 429].contains(&try_introspect(&endpoint, &unknown_client).await?.0));
    }
    let mut response = endpoint.get_with_bearer("/userinfo", "not.a.token").await?;
    if response.status == 401 {
        // The IP address regains one attempt every ten seconds, which may have just happened.
        response = endpoint.get_with_bearer("/userinfo", "not.a.token").await?;
    }
    ensure!(response.status == 429 && !response.header("retry-after").is_empty(), "{}", response.status);
    // This node learns of a new client shortly after the node that created it.
    let third = fixture.cluster.create_client(0, &fixture.realm, "third").await?;
    let is_issued =
        async || endpoint.request_token(&third, "storage.read:/").await.ok().filter(|response| response.status == 200);
    eventually("a client that there is gets its token", Duration::from_secs(10), is_issued).await?;

    // A caller with valid credentials at the same IP address is never throttled.
    for _ in 0..300 {
        ensure!(try_introspect(&endpoint, &fixture.client).await?.0 == 200);
    }
    ensure!(endpoint.introspect(&fixture.client, &token).await?.active() == Some(true));
    // Each node keeps its own counts.
    for node in fixture.cluster.nodes.iter().take(2) {
        node.https.obtain_token(&other).await?;
    }
    // A request without credentials does not count as a guess.
    ensure!(endpoint.get("/userinfo").await?.status == 401);
    fixture.cluster.finish().await
}
