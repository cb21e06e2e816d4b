use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::{BrowserPage, PASSWORD, TestUser, TokenSet, quick_or_full};

use crate::fixture::{Fixture, SCOPE};

/// Returns the number of rounds. Six rounds cover every combination of node and client type.
fn rounds() -> usize {
    quick_or_full(6, 12)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn password_change_revokes_existing_tokens_and_sessions() -> Result<()> {
    let fixture = Fixture::new().await?;
    let mut user = fixture.create_user(0, "alice").await?;
    for round in 0..rounds() {
        let mut browser = fixture.browser();
        let application = if round % 2 == 0 { &fixture.confidential_client } else { &fixture.public_client };
        let tokens = application.sign_in(&mut browser, fixture.https(round), &user, SCOPE).await?;
        let password = format!("{PASSWORD} {round}");
        fixture.cluster.register_secret(&password);
        fixture.scim_at(round).set_password(&user, &password).await?;
        fixture.assert_revoked_everywhere(application, &tokens).await?;
        // The session is terminated too, and the old password no longer works.
        let page = browser.open(&application.authorization_url(SCOPE, &[("prompt", "none")])).await?;
        ensure!(page.parameter("error") == "login_required", "the session is still valid: {page:?}");
        let page = browser.open(&application.authorization_url(SCOPE, &[])).await?;
        let page = browser.log_in(page, &user.user_name, &user.password).await?;
        ensure!(page.has_input("password"), "the old password still works: {page:?}");
        user.password = password;
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn removed_membership_is_gone_from_introspection_userinfo_and_refreshed_tokens() -> Result<()> {
    let fixture = Fixture::new().await?;
    let user = fixture.create_user(0, "alice").await?;
    let kept_group = fixture.scim_at(1).create_group("atlas").await?;
    let removed_group = fixture.scim_at(2).create_group("cms").await?;
    fixture.scim_at(0).add_member(&kept_group, &user).await?;
    let application = &fixture.confidential_client;
    for round in 0..rounds() {
        fixture.scim_at(round).add_member(&removed_group, &user).await?;
        let scope = "openid profile offline_access wlcg.groups";
        let tokens = application.sign_in(&mut fixture.browser(), fixture.https(round), &user, scope).await?;
        assert_groups(&fixture, &tokens, &["atlas", "cms"]).await?;
        fixture.scim_at(round + 1).remove_member(&removed_group, &user).await?;
        assert_groups(&fixture, &tokens, &["atlas"]).await?;
        let tokens =
            TokenSet::from_response(application.refresh(fixture.https(round + 2), &tokens.refresh_token).await?)?;
        assert_groups(&fixture, &tokens, &["atlas"]).await?;
    }
    fixture.cluster.finish().await
}

async fn assert_groups(fixture: &Fixture, tokens: &TokenSet, names: &[&str]) -> Result<()> {
    for index in 0..3 {
        let introspection = fixture.introspect(index, &tokens.access_token).await?;
        ensure!(introspection["groups"] == json!(names), "introspection at node {}: {introspection}", index + 1);
        let userinfo = fixture
            .https(index)
            .get_with_bearer("/userinfo", &tokens.access_token)
            .await?
            .expect_status(200)?
            .json()?;
        ensure!(userinfo["groups"] == json!(names), "userinfo at node {}: {userinfo}", index + 1);
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deleting_a_user_invalidates_their_tokens_session_and_password() -> Result<()> {
    let fixture = Fixture::new().await?;
    for round in 0..rounds() {
        let name = format!("user-{round}");
        let user = fixture.create_user(round, &name).await?;
        let mut browser = fixture.browser();
        let application = if round % 2 == 0 { &fixture.confidential_client } else { &fixture.public_client };
        let tokens = application.sign_in(&mut browser, fixture.https(round), &user, SCOPE).await?;
        fixture.scim_at(round + 1).delete_user(&user).await?;
        fixture.assert_revoked_everywhere(application, &tokens).await?;
        let page = browser.open(&application.authorization_url(SCOPE, &[])).await?;
        ensure!(page.has_input("password"), "the session is still valid: {page:?}");
        let page: BrowserPage = browser.log_in(page, &user.user_name, &user.password).await?;
        ensure!(page.has_input("password"), "the password still works: {page:?}");
        for index in 0..3 {
            let path = format!("/scim/v2/Users/{}", user.id);
            let response = fixture.https(index).get_with_bearer(&path, fixture.scim_at(0).token()).await?;
            ensure!(response.status == 404, "node {}: {} {}", index + 1, response.status, response.body);
        }
        // The name is free again, and its next holder is a different user.
        let next: TestUser = fixture.scim_at(round + 2).create_user(&name).await?;
        ensure!(next.id != user.id, "a user ID was reused");
        fixture.assert_revoked_everywhere(application, &tokens).await?;
    }
    fixture.cluster.finish().await
}
