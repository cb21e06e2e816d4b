use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::{Result, ensure};
use woad_tests::{Browser, HttpResponse, TokenSet, eventually};

use crate::fixture::{Fixture, SCOPE};

/// The number of concurrent polls.
const CONCURRENCY: usize = 12;

fn assert_pending(response: &HttpResponse) -> Result<()> {
    let is_retryable = ["authorization_pending", "slow_down"].contains(&response.error().as_str());
    ensure!(response.status == 400 && is_retryable, "a device would give up: {} {}", response.status, response.body);
    Ok(())
}

/// The device code is requested on one node, approved on another and redeemed on all of them. The flow also works while
/// the leader is paused.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn device_flow_spans_nodes_and_issues_one_token_family() -> Result<()> {
    let fixture = Fixture::new().await?;
    let user = fixture.create_user(1, "alice").await?;
    for application in [&fixture.public_client, &fixture.confidential_client] {
        let codes = application.request_device_codes(fixture.https(0), SCOPE).await?;
        assert_pending(&application.poll_device_token(fixture.https(2), &codes).await?)?;
        let mut browser = Browser::for_node(fixture.https(1), &fixture.realm.issuer);
        application.approve_device(&mut browser, &user, &codes).await?;
        let responses = fixture.send_concurrently(CONCURRENCY, |endpoint| {
            let application = application.clone();
            let codes = codes.clone();
            async move { application.poll_device_token(&endpoint, &codes).await }
        });
        let tokens = responses.await?.into_iter().map(TokenSet::from_response).collect::<Result<Vec<_>>>()?;
        let families: BTreeSet<&str> = tokens.iter().map(|tokens| tokens.refresh_token.as_str()).collect();
        ensure!(families.len() == 1, "{} refresh tokens for one code", families.len());
        fixture.assert_active(1, &user, &tokens[0]).await?;
        TokenSet::from_response(application.refresh(fixture.https(2), &tokens[0].refresh_token).await?)?;
    }

    let codes = fixture.public_client.request_device_codes(fixture.https(0), SCOPE).await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    fixture.cluster.nodes[leader].pause()?;
    let mut browser = Browser::for_node(fixture.https(leader + 1), &fixture.realm.issuer);
    let mut polls = 0;
    let poll = async || {
        // The response may be lost; all that matters is that the device gets its tokens.
        let _ = fixture.public_client.approve_device(&mut browser, &user, &codes).await;
        polls += 1;
        let response = fixture.public_client.poll_device_token(fixture.https(leader + 1 + polls % 2), &codes).await;
        Some(response).filter(|response| response.as_ref().is_ok_and(|response| assert_pending(response).is_err()))
    };
    let (response, _) =
        eventually("a device gets its tokens without the leader", Duration::from_secs(20), poll).await?;
    TokenSet::from_response(response?)?;
    fixture.cluster.nodes[leader].resume()?;
    fixture.cluster.finish().await
}
