//! Tests of the external step of a sign-in hook.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use woad_tests::{Browser, BrowserPage, WebhookServer};

use crate::extension_fixture::{ExtensionFixture, SCOPE, expect_page, has_session, last_request};

/// Signs Mira in until she is sent to the external step. Returns her browser, and the path to which it must return.
async fn leave_for_step(fixture: &ExtensionFixture, hook: &WebhookServer) -> Result<(Browser, String)> {
    hook.respond_with(200, &json!({ "decision": "redirect" }));
    let (browser, page) = fixture.visit(&fixture.mira).await?;
    let step = &last_request(hook)?["data"]["external_step"];
    let state = step["state"].as_str().context("no state")?;
    assert_eq!(page.response()?.header("refresh"), format!("0; url=https://card.example/start?state={state}"));
    let path =
        step["return_url"].as_str().and_then(|url| url.strip_prefix(&fixture.realm.issuer)).context("no return URL")?;
    Ok((browser, path.to_owned()))
}

async fn start() -> Result<(ExtensionFixture, WebhookServer)> {
    let fixture = ExtensionFixture::new().await?;
    fixture.sign_in().await?;
    let options = "--point sign-in --redirect-url https://card.example/start";
    let hook = fixture.start_hook("card", options, Duration::ZERO).await?;
    Ok((fixture, hook))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn abandoned_step_leaves_no_session_for_prompt_none() -> Result<()> {
    let (fixture, hook) = start().await?;
    let (mut browser, _) = leave_for_step(&fixture, &hook).await?;
    let page = browser.open(&fixture.wiki.authorization_url(SCOPE, &[("prompt", "none")])).await?;
    ensure!(page.parameter("code").is_empty() && page.parameter("error") == "login_required", "{page:?}");
    ensure!(!has_session(&browser));
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_the_answer_after_the_return_of_the_same_browser_counts() -> Result<()> {
    let (fixture, hook) = start().await?;
    let (mut browser, path) = leave_for_step(&fixture, &hook).await?;
    expect_page(&browser.open(&path).await?, 403, "Access denied")?;

    let (mut other, _) = leave_for_step(&fixture, &hook).await?;
    let (mut browser, path) = leave_for_step(&fixture, &hook).await?;
    other.open(&path).await?;
    ensure!(last_request(&hook)?["data"]["external_step"]["returned"] == false && !has_session(&other));

    hook.respond_with(200, &json!({ "decision": "allow" }));
    let page = browser.open(&path).await?;
    let step = &last_request(&hook)?["data"]["external_step"];
    ensure!(step["returned"] == true && path.ends_with(step["state"].as_str().context("no state")?), "{step}");
    let code = fixture.wiki.extract_code(&browser.approve_consent(page).await?)?;
    fixture.wiki.redeem_code(fixture.endpoint(), &code).await?.expect_status(200)?;
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn password_grant_cannot_skip_the_step() -> Result<()> {
    let (fixture, hook) = start().await?;
    let body = json!({ "client_id": "tool", "client": { "client_name": "Tool", "grant_types": ["password"], "scope": "openid" } });
    let tool = fixture.realm.create_client_from(&fixture.cluster.nodes[0].admin, &body).await?;
    hook.respond_with(200, &json!({ "decision": "redirect" }));
    let form = [("grant_type", "password"), ("username", "mira"), ("password", &fixture.mira.password)];
    ensure!(
        fixture
            .endpoint()
            .post_as_client("/token", &tool, &form)
            .await?
            .expect_status(400)?
            .body
            .contains("in a browser")
    );
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_hook_is_asked_again_after_it_changes_or_the_step_is_repeated() -> Result<()> {
    let (fixture, hook) = start().await?;
    let hr = fixture.start_hook("hr", "--point sign-in", Duration::ZERO).await?;
    for is_changed in [true, false] {
        hr.respond_with(200, &json!({ "decision": "allow" }));
        let (mut browser, mut path) = leave_for_step(&fixture, &hook).await?;
        if is_changed {
            fixture.woadctl("hook set main hr --attribute site")?;
        } else {
            browser.open("/login/check").await?;
            path = format!(
                "/login/check?state={}",
                last_request(&hook)?["data"]["external_step"]["state"].as_str().context("no state")?
            );
        }
        hr.respond_with(200, &json!({ "decision": "deny", "message": "You have left" }));
        hook.respond_with(200, &json!({ "decision": "allow" }));
        expect_page(&browser.open(&path).await?, 403, "You have left")?;
    }
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn first_factor_can_be_added_only_after_the_step() -> Result<()> {
    let (fixture, hook) = start().await?;
    fixture.woadctl("sign-in-rule set main strong --if true --action require-mfa")?;
    let is_enrolment = |page| matches!(page, BrowserPage::Rendered { path, .. } if path == "/login/factor/new");
    let (mut browser, path) = leave_for_step(&fixture, &hook).await?;
    hook.respond_with(200, &json!({ "decision": "allow" }));
    ensure!(is_enrolment(browser.open(&path).await?) && !has_session(&browser));

    let (mut browser, _) = leave_for_step(&fixture, &hook).await?;
    ensure!(!is_enrolment(browser.open("/login/factor/new").await?));
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn temporary_password_can_be_replaced_only_after_the_step() -> Result<()> {
    let (fixture, hook) = start().await?;
    let body = json!({ "password": fixture.mira.password, "temporary": true });
    ensure!(fixture.admin_request("PUT", "/users/name:mira/password", &body).await?.status < 300);
    let (mut browser, _) = leave_for_step(&fixture, &hook).await?;
    ensure!(!browser.open("/login/password").await?.has_input("again"));

    let (mut browser, path) = leave_for_step(&fixture, &hook).await?;
    hook.respond_with(200, &json!({ "decision": "allow" }));
    let form = browser.open(&path).await?.form("again")?;
    let (password, requests) = (format!("{} renewed", fixture.mira.password), hook.requests().len());
    browser.submit(&form.with("password", &password).with("again", &password)).await?;
    ensure!(has_session(&browser) && hook.requests().len() == requests);
    fixture.base.cluster.finish().await
}
