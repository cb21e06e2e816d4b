//! Tests that users join through a provider without a password, and return to the application that they came from.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::{BrowserPage, PASSWORD, SmtpSink, TestUser, eventually, free_address, skip_test};

use crate::fixture::{SCOPE, TIMEOUT, page_contains};
use crate::npm_provider::NpmProvider;

/// Starts a realm that sends email, with a provider whose unknown users must register.
async fn start() -> Result<Option<(NpmProvider, SmtpSink)>> {
    let address = free_address()?;
    let sink = SmtpSink::start(address, Duration::ZERO).await?;
    let Some(uni) = NpmProvider::start(&json!({ "newcomers": "register" }), &SmtpSink::config_section(address)).await?
    else {
        return Ok(None);
    };
    uni.fixture.update_realm_settings(&json!({ "mail_language": "en" })).await?;
    Ok(Some((uni, sink)))
}

/// Waits for an email with a link whose path starts with a text, and returns that path.
async fn emailed_path(sink: &SmtpSink, start: &str) -> Result<String> {
    let find = |body: String| Some(format!("{start}{}", body.split_once(start)?.1.lines().next()?));
    Ok(eventually("the email arrives", TIMEOUT, async || sink.emails().iter().find_map(|email| find(email.body())))
        .await?
        .0)
}

async fn submit_registration(uni: &mut NpmProvider, page: &BrowserPage) -> Result<BrowserPage> {
    ensure!(page_contains(page, "You will be able to sign in with"), "{page:?}");
    // A form that comes back faster is taken for a bot's.
    tokio::time::sleep(Duration::from_secs(5)).await;
    let page =
        uni.browser.submit(&page.form("username")?.with("username", "una").with("notes", "I work on CMS")).await?;
    ensure!(page.response()?.status == 200, "{page:?}");
    Ok(page)
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invited_user_joins_through_a_provider_where_passwords_are_not_allowed() -> Result<()> {
    let Some((mut uni, sink)) = start().await? else { return skip_test("no Node") };
    uni.fixture.update_realm_settings(&json!({ "passwords_for_administrators_only": true })).await?;
    uni.fixture.woadctl("invitation create main una@lab.example")?;
    let path = emailed_path(&sink, "/invitation/").await?;
    let page = uni.browser.open(&path).await?;
    ensure!(!page.has_input("username"), "the form leads to a password that would be denied");
    let page = uni.click(&page, "/login/with/uni").await?;
    let stale_form = page.form("username")?.with("username", "una");
    let page = uni.click(&page, &format!("{path}?discard")).await?;
    ensure!(page_contains(&uni.browser.submit(&stale_form).await?, "has expired"));
    let page = uni.click(&page, "/login/with/uni").await?;
    let page = submit_registration(&mut uni, &page).await?;
    uni.click(&page, "/login?").await?;
    let page = uni.browser.open("/account").await?;
    ensure!(page_contains(&page, "una@lab.example"), "{page:?}");
    uni.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn prompt_create_registers_through_a_provider_and_returns_to_the_application() -> Result<()> {
    let Some((mut uni, sink)) = start().await? else { return skip_test("no Node") };
    let url = uni.fixture.portal.authorization_url(SCOPE, &[("prompt", "create")]);
    ensure!(uni.browser.open(&url).await?.parameter("error") == "invalid_request");
    uni.fixture.update_realm_settings(&json!({ "registration": "open" })).await?;
    let discovery = uni.fixture.endpoint().get("/.well-known/openid-configuration").await?.json()?;
    ensure!(discovery["prompt_values_supported"][4] == "create");

    let page = uni.browser.open(&url).await?;
    ensure!(page.has_input("given_name"), "{page:?}");
    let page = uni.click(&page, "/login/with/uni").await?;
    let page = uni.click(&page, "/register").await?;
    submit_registration(&mut uni, &page).await?;
    let path = emailed_path(&sink, "/register/confirm/").await?;
    let page = uni.browser.open(&path).await?;
    let page = uni.browser.submit(&page.form("csrf")?).await?;
    ensure!(uni.browser.open(&path.replace("/register/confirm/", "/link/")).await?.response()?.status == 410);
    let page = uni.click(&page, "/login?").await?;
    ensure!(uni.finish(page).await?["sub"] == uni.fixture.get_user("una").await?["id"]);
    emailed_path(&sink, "You need no password").await?;
    uni.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn password_reset_and_linking_return_to_the_application() -> Result<()> {
    let Some((mut uni, sink)) = start().await? else { return skip_test("no Node") };
    let alice = TestUser::create(uni.fixture.admin(), &uni.fixture.realm, "alice").await?;
    let page = uni.browser.open(&uni.fixture.portal.authorization_url(SCOPE, &[])).await?;
    let page = uni.click(&page, "/forgotten").await?;
    uni.browser.submit(&page.form("username")?.with("username", "alice")).await?;
    let link = emailed_path(&sink, "/link/").await?;
    let mut form = uni.browser.open(&link).await?.form("csrf")?;
    for (_, value) in form.fields.iter_mut().filter(|(_, value)| value.is_empty()) {
        PASSWORD.clone_into(value);
    }
    let page = uni.browser.submit(&form).await?;
    ensure!(uni.finish(page).await?["sub"] == alice.id && uni.browser.cookie("__Host-woad-return").is_empty());
    ensure!(page_contains(&uni.browser.open(&link).await?, "password or email address of the account has changed"));

    uni.browser = uni.fixture.browser();
    let redirect = uni.authorize(&[]).await?;
    let page = uni.follow(redirect).await?;
    let page = uni.click(&page, "/account/logins/link").await?;
    let page = uni.browser.log_in(page, "alice", PASSWORD).await?;
    let page = uni.browser.submit(&page.form("sure")?).await?;
    let page = uni.click(&page, "/authorize").await?;
    ensure!(uni.finish(page).await?["sub"] == alice.id);
    uni.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn email_address_from_a_provider_cannot_be_changed_here() -> Result<()> {
    let Some((mut uni, _sink)) = start().await? else { return skip_test("no Node") };
    uni.fixture.update_source("uni", &json!({ "newcomers": "create", "client_id": "with-auth-time" })).await?;
    uni.sign_in().await?;
    ensure!(uni.browser.open("/account/email").await?.response()?.status == 403);
    uni.fixture.woadctl("source move main --user una --to local --yes")?;
    uni.sign_in().await?;
    ensure!(uni.browser.open("/account/email").await?.has_input("email"));
    uni.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn applicant_and_approver_see_the_provider_account_and_the_approval_leads_to_the_application() -> Result<()> {
    let Some((mut uni, sink)) = start().await? else { return skip_test("no Node") };
    uni.fixture.update_realm_settings(&json!({ "registration": "approval" })).await?;
    let redirect = uni.authorize(&[]).await?;
    let page = uni.follow(redirect).await?;
    let page = uni.click(&page, "/register").await?;
    submit_registration(&mut uni, &page).await?;
    let page = uni.browser.open(&emailed_path(&sink, "/register/confirm/").await?).await?;
    ensure!(page_contains(&page, &uni.origin));
    uni.browser.submit(&page.form("csrf")?).await?;
    ensure!(uni.fixture.woadctl("registration show main una")?.contains(&uni.origin));

    let redirect = uni.authorize(&[]).await?;
    let page = uni.follow(redirect).await?;
    ensure!(page.response()?.status == 200 && !page_contains(&page, "/register"), "asked to register again");
    uni.fixture.woadctl("registration approve main una")?;
    let page = uni.browser.open(&emailed_path(&sink, "/login?").await?).await?;
    let page = uni.click(&page, "/login/with/uni").await?;
    ensure!(uni.finish(page).await?["sub"] == uni.fixture.get_user("una").await?["id"]);
    uni.fixture.cluster.finish().await
}
