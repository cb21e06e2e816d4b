use std::collections::BTreeSet;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use woad_tests::{HttpResponse, PrivateKeyJwtClient, TestApplication, TokenSet, eventually};

use crate::fixture::{Fixture, SCOPE};

/// The number of concurrent requests that present the same credential.
const CONCURRENCY: usize = 50;
/// How long to wait for the end of the grace period, in which a confidential client may repeat a refresh. The period is
/// 10 s.
const GRACE_TIMEOUT: Duration = Duration::from_secs(20);

/// Returns the tokens of the successful responses. Every other response must be `invalid_grant`.
fn collect_winners(responses: Vec<HttpResponse>) -> Result<Vec<TokenSet>> {
    let (winners, lost): (Vec<_>, Vec<_>) = responses.into_iter().partition(|response| response.status == 200);
    for response in lost {
        let is_rejected = response.status == 400 && response.error() == "invalid_grant";
        ensure!(is_rejected, "neither tokens nor invalid_grant: {} {}", response.status, response.body);
    }
    winners.into_iter().map(TokenSet::from_response).collect()
}

async fn refresh_concurrently(fixture: &Fixture, application: &TestApplication, token: &str) -> Result<Vec<TokenSet>> {
    let responses = fixture.send_concurrently(CONCURRENCY, |endpoint| {
        let application = application.clone();
        let token = token.to_owned();
        async move { application.refresh(&endpoint, &token).await }
    });
    collect_winners(responses.await?)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn code_presented_50_times_on_three_nodes_is_redeemed_once_and_its_tokens_are_revoked() -> Result<()> {
    let fixture = Fixture::new().await?;
    let user = fixture.create_user(1, "alice").await?;
    for application in [&fixture.confidential_client, &fixture.public_client] {
        let code = application.obtain_code(&mut fixture.browser(), &user, SCOPE).await?;
        let responses = fixture.send_concurrently(CONCURRENCY, |endpoint| {
            let application = application.clone();
            let code = code.clone();
            async move { application.redeem_code(&endpoint, &code).await }
        });
        let winners = collect_winners(responses.await?)?;
        ensure!(winners.len() == 1, "{} of {CONCURRENCY} redeemed the code", winners.len());
        fixture.assert_revoked_everywhere(application, &winners[0]).await?;
    }
    assertion_presented_on_three_nodes_yields_one_token(&fixture).await?;
    fixture.cluster.finish().await
}

/// Shares the cluster of the authorization code test.
async fn assertion_presented_on_three_nodes_yields_one_token(fixture: &Fixture) -> Result<()> {
    let service = PrivateKeyJwtClient::create(&fixture.cluster.nodes[1].admin, &fixture.realm, "transfers").await?;
    let assertion = service.sign_assertion("one")?;
    let responses = fixture.send_concurrently(CONCURRENCY, |endpoint| {
        let service = service.clone();
        let assertion = assertion.clone();
        async move { service.request_token(&endpoint, &assertion).await }
    });
    let (winners, lost): (Vec<_>, Vec<_>) = responses.await?.into_iter().partition(|response| response.status == 200);
    ensure!(winners.len() == 1, "{} of {CONCURRENCY} were given a token", winners.len());
    for response in lost {
        let is_rejected = response.status == 401 && response.body.contains("was used before");
        ensure!(is_rejected, "{} {}", response.status, response.body);
    }
    service.request_token(fixture.https(2), &service.sign_assertion("two")?).await?.expect_status(200)?;
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn late_code_reuse_revokes_the_tokens_issued_for_it() -> Result<()> {
    let fixture = Fixture::new().await?;
    let user = fixture.create_user(1, "alice").await?;
    let application = &fixture.confidential_client;
    let code = application.obtain_code(&mut fixture.browser(), &user, SCOPE).await?;
    let first = TokenSet::from_response(application.redeem_code(fixture.https(0), &code).await?)?;
    let second = TokenSet::from_response(application.refresh(fixture.https(1), &first.refresh_token).await?)?;
    fixture.assert_active(2, &user, &second).await?;
    let reuse_response = application.redeem_code(fixture.https(2), &code).await?;
    ensure!(
        reuse_response.status == 400 && reuse_response.error() == "invalid_grant",
        "{} {}",
        reuse_response.status,
        reuse_response.body
    );
    fixture.assert_revoked_everywhere(application, &first).await?;
    fixture.assert_revoked_everywhere(application, &second).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_clients_can_neither_redeem_nor_consume_a_code() -> Result<()> {
    let fixture = Fixture::new().await?;
    let user = fixture.create_user(1, "alice").await?;
    let code = fixture.confidential_client.obtain_code(&mut fixture.browser(), &user, SCOPE).await?;
    for index in 0..3 {
        let response = fixture.public_client.redeem_code(fixture.https(index), &code).await?;
        ensure!(response.status == 400 && response.error() == "invalid_grant", "{} {}", response.status, response.body);
    }
    let tokens = TokenSet::from_response(fixture.confidential_client.redeem_code(fixture.https(1), &code).await?)?;
    fixture.assert_active(2, &user, &tokens).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn public_refresh_token_presented_50_times_rotates_once_and_revokes_its_family() -> Result<()> {
    let fixture = Fixture::new().await?;
    let user = fixture.create_user(1, "alice").await?;
    let application = &fixture.public_client;
    let tokens = application.sign_in(&mut fixture.browser(), fixture.https(2), &user, SCOPE).await?;
    let winners = refresh_concurrently(&fixture, application, &tokens.refresh_token).await?;
    ensure!(winners.len() == 1, "{} of {CONCURRENCY} were given tokens", winners.len());
    ensure!(winners[0].refresh_token != tokens.refresh_token, "the refresh token was not rotated");
    fixture.assert_revoked_everywhere(application, &winners[0]).await?;
    fixture.assert_revoked_everywhere(application, &tokens).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn confidential_refresh_token_has_one_successor_in_its_grace_period_and_none_after() -> Result<()> {
    let fixture = Fixture::new().await?;
    let user = fixture.create_user(1, "alice").await?;
    let application = &fixture.confidential_client;
    let tokens = application.sign_in(&mut fixture.browser(), fixture.https(2), &user, SCOPE).await?;
    let winners = refresh_concurrently(&fixture, application, &tokens.refresh_token).await?;
    ensure!(winners.len() == CONCURRENCY, "{} of {CONCURRENCY} were given tokens", winners.len());
    let successors: BTreeSet<&str> = winners.iter().map(|tokens| tokens.refresh_token.as_str()).collect();
    ensure!(
        successors.len() == 1 && !successors.contains(tokens.refresh_token.as_str()),
        "{} successors",
        successors.len()
    );
    let last = winners.first().context("no tokens")?;
    fixture.assert_active(0, &user, last).await?;

    let is_refresh_rejected = async || {
        Some(application.refresh(fixture.https(1), &tokens.refresh_token).await.ok()?.status)
            .filter(|status| *status != 200)
    };
    eventually("the grace is over", GRACE_TIMEOUT, is_refresh_rejected).await?;
    fixture.assert_revoked_everywhere(application, last).await?;
    fixture.cluster.finish().await
}
