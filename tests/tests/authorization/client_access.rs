//! Tests of clients that admit only some groups and roles.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Browser, BrowserPage, ClientType, HttpsEndpoint, TestApplication, TestUser};

use crate::fixture::Fixture;

const SCOPE: &str = "openid offline_access";

/// A realm with the open client `portal` and the client `wiki`, which admits the group `cms` and its role `editor`.
/// Mira has neither, and is signed in to the portal.
struct AccessFixture {
    realm: Fixture,
    endpoint: HttpsEndpoint,
    portal: TestApplication,
    wiki: TestApplication,
    mira: TestUser,
    browser: Browser,
}

async fn setup() -> Result<AccessFixture> {
    let realm = Fixture::new(1).await?;
    let node = &realm.cluster.nodes[0];
    let endpoint = node.https.clone();
    let portal = TestApplication::register(&node.admin, &realm.realm, "portal", ClientType::Confidential).await?;
    let wiki = TestApplication::register(&node.admin, &realm.realm, "wiki", ClientType::Confidential).await?;
    realm.woadctl("group create main cms")?;
    realm.admin_request("PUT", "/application-roles?role=wiki/editor", &json!({})).await?.expect_status(204)?;
    realm.woadctl("client update main wiki --restrict-access --access-group cms --access-role editor")?;
    let mira = realm.create_user("mira").await?;
    let mut browser = Browser::new(&realm.cluster.endpoints(), &realm.realm.issuer);
    portal.sign_in(&mut browser, &endpoint, &mira, SCOPE).await?;
    Ok(AccessFixture { realm, endpoint, portal, wiki, mira, browser })
}

fn assert_denial_page(page: &BrowserPage) -> Result<()> {
    let response = page.response()?;
    ensure!(response.status == 403 && response.body.contains("/account/groups?group=cms"), "{page:?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn session_from_an_open_application_does_not_open_a_restricted_one() -> Result<()> {
    let AccessFixture { realm, endpoint, wiki, mira, mut browser, .. } = setup().await?;
    let silent = browser.open(&wiki.authorization_url(SCOPE, &[("prompt", "none")])).await?;
    ensure!(silent.parameter("error") == "access_denied", "{silent:?}");
    let page = browser.open(&wiki.authorization_url(SCOPE, &[])).await?;
    assert_denial_page(&page)?;
    assert_denial_page(&browser.submit(&page.consent_form()?.with("scope", SCOPE)).await?)?;
    ensure!(browser.submit(&page.form("abort")?).await?.parameter("error") == "access_denied");
    ensure!(browser.open("/account/groups?group=cms").await?.form("group")?.value("group") == "cms");

    realm.woadctl("member add main cms mira")?;
    wiki.sign_in(&mut browser, &endpoint, &mira, SCOPE).await?;
    realm.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn revoking_the_access_role_stops_refresh_codes_and_issued_tokens() -> Result<()> {
    let AccessFixture { realm, endpoint, wiki, mira, mut browser, .. } = setup().await?;
    realm.woadctl("app-role grant main wiki/editor --user mira")?;
    let tokens = wiki.sign_in(&mut browser, &endpoint, &mira, SCOPE).await?;
    let code = wiki.obtain_code(&mut browser, &mira, SCOPE).await?;
    let codes = wiki.request_device_codes(&endpoint, SCOPE).await?;
    wiki.approve_device(&mut browser, &mira, &codes).await?;

    realm.woadctl("app-role revoke main wiki/editor --user mira")?;
    for token in [&tokens.access_token, &tokens.refresh_token] {
        ensure!(endpoint.introspect(&realm.todo_client, token).await?.active() == Some(false));
    }
    for response in [
        wiki.refresh(&endpoint, &tokens.refresh_token).await?,
        wiki.redeem_code(&endpoint, &code).await?,
        wiki.poll_device_token(&endpoint, &codes).await?,
    ] {
        ensure!(response.error() == "invalid_grant", "{response:?}");
    }
    realm.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn access_report_of_a_client_lists_the_members_of_its_access_groups() -> Result<()> {
    let AccessFixture { realm, .. } = setup().await?;
    realm.woadctl("group create main atlas")?;
    realm.woadctl("member add main atlas mira")?;
    ensure!(!realm.woadctl("access main --client wiki")?.contains("mira"));

    realm.woadctl("member add main cms mira")?;
    let report = realm.woadctl("access main --client wiki --csv")?;
    ensure!(report.lines().count() == 2 && report.contains("mira") && report.contains("cms"), "{report}");
    ensure!(!realm.woadctl("access main --client portal")?.contains("mira"));
    realm.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn outsider_cannot_approve_a_device() -> Result<()> {
    let AccessFixture { realm, endpoint, wiki, mut browser, .. } = setup().await?;
    let codes = wiki.request_device_codes(&endpoint, SCOPE).await?;
    let page = browser.open(&format!("/device?user_code={}", codes.user_code)).await?;
    assert_denial_page(&page)?;
    assert_denial_page(&browser.submit(&page.consent_form()?.with("scope", SCOPE)).await?)?;
    browser.submit(&page.form("abort")?).await?;
    ensure!(wiki.poll_device_token(&endpoint, &codes).await?.error() == "access_denied");
    realm.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn open_client_gets_no_token_for_a_restricted_audience() -> Result<()> {
    let AccessFixture { realm, endpoint, portal, mira, mut browser, .. } = setup().await?;
    assert_denial_page(&browser.open(&portal.authorization_url(SCOPE, &[("audience", "wiki")])).await?)?;
    let tokens = portal.sign_in(&mut browser, &endpoint, &mira, SCOPE).await?;
    let form =
        [("grant_type", "refresh_token"), ("refresh_token", tokens.refresh_token.as_str()), ("audience", "wiki")];
    ensure!(portal.request_token(&endpoint, &form).await?.error() == "invalid_grant");
    let preview = json!({ "client": "portal", "user": "mira", "audience": ["wiki"] });
    ensure!(realm.admin_request("POST", "/explain-token", &preview).await?.json()?["verdict"] == "refused");

    realm.woadctl("member add main cms mira")?;
    portal.request_token(&endpoint, &form).await?.expect_status(200)?;
    realm.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn file_creates_a_restricted_client_with_its_group_and_role() -> Result<()> {
    let fixture = Fixture::new(1).await?;
    let run = |command: &str, group: &str, role: &str| {
        let wiki = json!({
            "client_name": "Wiki", "grant_types": ["authorization_code"], "redirect_uris": ["https://wiki.test/cb"],
            "restrict_access": true, "access_groups": [group, "atlas"], "access_roles": [role],
        });
        let file = json!({ "groups": { "cms": {}, "atlas": {} }, "clients": { "wiki": wiki }, "roles": { "wiki/editor": {} } });
        let path = fixture.write_file("realm.yaml", &file.to_string())?;
        fixture.woadctl(&format!("config {command} --file {}", path.display()))
    };
    fixture.woadctl("client delete main todo --yes")?;
    for (group, role, expected) in [("cmz", "editor", "cmz"), ("cms", "editer", "there is no role wiki/editer")] {
        let result = run("apply main", group, role);
        ensure!(result.as_ref().is_err_and(|error| error.to_string().contains(expected)), "{result:?}");
    }
    run("apply main", "cms", "wiki/editor")?;
    ensure!(run("plan main", "cms", "wiki/editor")? == "nothing to change\n");
    let wiki = fixture.admin_request("GET", "/clients/wiki", &Value::Null).await?.json()?;
    ensure!(wiki["access_groups"] == json!(["atlas", "cms"]) && wiki["access_roles"] == json!(["editor"]), "{wiki}");
    for role in ["editer", "portal/editor"] {
        let command = format!("client update main wiki --access-role editor --access-role {role}");
        fixture.assert_woadctl_fails(&command, &format!("has no role {role:?}"))?;
    }
    fixture.cluster.finish().await
}
