use anyhow::{Result, ensure};
use woad_tests::{Browser, ClientType, TestApplication, TestUser, TokenSet};

use crate::fixture::Fixture;

const SCOPE: &str = "openid profile offline_access";

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn user_stays_signed_in_when_the_leader_that_signed_them_in_is_killed() -> Result<()> {
    let mut fixture = Fixture::new().await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let admin = &fixture.node(leader).admin;
    let user = TestUser::create(admin, &fixture.realm, "alice").await?;
    let application = TestApplication::register(admin, &fixture.realm, "portal", ClientType::Confidential).await?;
    let mut leader_browser = Browser::for_node(&fixture.node(leader).https, &fixture.realm.issuer);
    let tokens = application.sign_in(&mut leader_browser, &fixture.node(leader).https, &user, SCOPE).await?;
    let code = application.obtain_code(&mut leader_browser, &user, SCOPE).await?;

    fixture.cluster.node_mut(leader)?.kill().await?;
    let others: Vec<_> = fixture.other_nodes(leader).map(|node| node.https.clone()).collect();
    let other_indices: Vec<usize> = fixture.other_nodes(leader).map(|node| node.index).collect();
    fixture.cluster.wait_for_leader(&other_indices).await?;
    for (first_node, second_node) in [(&others[0], &others[1]), (&others[1], &others[0])] {
        let mut browser = Browser::for_node(first_node, &fixture.realm.issuer);
        browser.set_cookie("__Host-woad", leader_browser.cookie("__Host-woad"));
        let page = browser.open(&application.authorization_url(SCOPE, &[("prompt", "none")])).await?;
        ensure!(!page.parameter("code").is_empty(), "not signed in: {page:?}");
        let new_tokens = TokenSet::from_response(application.redeem_code(second_node, &page.parameter("code")).await?)?;
        second_node.get_with_bearer("/userinfo", &new_tokens.access_token).await?.expect_status(200)?;
    }
    // The code and refresh token that the killed node issued are valid, but only once.
    let redeemed = TokenSet::from_response(application.redeem_code(&others[0], &code).await?)?;
    let refreshed = TokenSet::from_response(application.refresh(&others[1], &tokens.refresh_token).await?)?;
    fixture.cluster.node_mut(leader)?.start(None)?;
    fixture.cluster.node_mut(leader)?.wait_until_ready().await?;
    let restarted = &fixture.node(leader).https;
    for token in [&redeemed.access_token, &refreshed.access_token] {
        let introspection = restarted.introspect(&fixture.client, token).await?;
        ensure!(
            introspection.active() == Some(true),
            "the token is not active at the restarted node: {}",
            introspection.body
        );
    }
    let used = application.redeem_code(restarted, &code).await?;
    ensure!(used.status == 400 && used.error() == "invalid_grant", "{} {}", used.status, used.body);
    fixture.cluster.finish().await
}
