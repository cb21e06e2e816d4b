//! Tests that Woad passes on what an OpenID provider asserted and no more, and passes a client's requirements to it.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::{BrowserPage, HtmlForm, eventually, skip_test};

use crate::fixture::{SCOPE, TIMEOUT, decode_claims, merge, page_contains};
use crate::npm_provider::{NpmProvider, find_link};
use crate::oidc_provider::{has_session, mira_claims, start_with_provider};

const REFEDS_MFA: &str = "https://refeds.org/profile/mfa";
const TWENTY_DAYS: u64 = 20 * 86_400;

fn login_age(claims: &Value) -> Option<u64> {
    Some(claims["iat"].as_u64()?.saturating_sub(claims["auth_time"].as_u64()?))
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn old_sign_in_keeps_its_time_and_class_and_is_repeated_for_max_age() -> Result<()> {
    let Some(mut uni) = NpmProvider::start(&json!({ "client_id": "with-auth-time" }), "").await? else {
        return skip_test("no Node");
    };
    uni.control(&format!("age={TWENTY_DAYS}")).await?;
    let claims = uni.sign_in().await?;
    ensure!(login_age(&claims) >= Some(TWENTY_DAYS - 60) && claims["acr"] == "urn:example:password", "{claims}");
    ensure!(page_contains(&uni.browser.open("/account/factors/add").await?, "sign in again"));
    ensure!(uni.authorize(&[("max_age", "300"), ("prompt", "none")]).await?.parameter("error") == "login_required");

    uni.control("age=0").await?;
    for _ in 0..2 {
        uni.browser = uni.fixture.browser();
        let redirect = uni.authorize(&[("max_age", "300"), ("login_hint", "una")]).await?;
        ensure!(["max_age", "login_hint", "prompt"].map(|name| redirect.parameter(name)) == ["300", "una", ""]);
        ensure!(login_age(&uni.finish(redirect).await?).is_some_and(|age| age < 300));
        ensure!(uni.control("").await?["logins"] == 2);
    }
    uni.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn provider_that_sends_no_time_unasked_is_asked_before_a_factor_is_added() -> Result<()> {
    let Some(mut uni) = NpmProvider::start(&json!({}), "").await? else { return skip_test("no Node") };
    ensure!(uni.sign_in().await?["auth_time"].is_null());
    let page = uni.browser.open("/account/factors/add").await?;
    let page = uni.click(&page, "/login/with/uni").await?;
    ensure!(matches!(&page, BrowserPage::Rendered { path, .. } if path == "/login/factor/new"), "{page:?}");
    ensure!(uni.control("").await?["logins"] == 2);
    uni.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn provider_that_never_sends_a_time_cannot_satisfy_max_age_unless_configured() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({})).await?;
    let url = fixture.portal.authorization_url(SCOPE, &[("aarc_idp_hint", &provider.origin), ("max_age", "0")]);
    let mut browser = fixture.browser();
    let redirect = browser.open(&url).await?;
    let page = browser.open(&provider.callback_url(&redirect, &mira_claims())?).await?;
    ensure!(page.parameter("error") == "login_required", "{page:?}");
    let page = browser.open("/account/factors/add").await?;
    ensure!(matches!(&page, BrowserPage::Rendered { path, .. } if path == "/login/factor/new"), "{page:?}");

    fixture.update_source("op", &json!({ "auth_time_absent": "now" })).await?;
    let redirect = browser.open(&url).await?;
    let page =
        browser.open(&provider.callback_url(&redirect, &merge(&mira_claims(), &json!({ "acr": REFEDS_MFA })))?).await?;
    let claims = decode_claims(&fixture.finish_sign_in(&mut browser, page).await?.id_token)?;
    ensure!(login_age(&claims).is_some() && claims["acr"].is_null(), "an MFA class that is not trusted: {claims}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn demand_for_mfa_reaches_the_provider_from_a_session_a_pushed_request_and_a_rule() -> Result<()> {
    let Some(mut uni) = NpmProvider::start(&json!({ "second_factor": "mfa urn:example:mfa" }), "").await? else {
        return skip_test("no Node");
    };
    ensure!(uni.sign_in().await?["acr"] != REFEDS_MFA);
    let page = uni.authorize(&[("acr_values", REFEDS_MFA)]).await?;
    let redirect = uni.browser.open(&find_link(&page, "/login/with/uni")?).await?;
    ensure!(redirect.parameter("acr_values") == "urn:example:mfa", "{redirect:?}");
    ensure!(uni.finish(redirect).await?["acr"] == REFEDS_MFA);

    let portal = &uni.fixture.portal;
    let secret = ("client_secret", portal.client.secret.as_str());
    let pushed = [secret, ("acr_values", REFEDS_MFA), ("aarc_idp_hint", &uni.origin), ("prompt", "login")];
    let redirect = uni
        .fixture
        .browser()
        .open(&portal.push_authorization_request(uni.fixture.endpoint(), SCOPE, &pushed).await?)
        .await?;
    ensure!(["acr_values", "prompt"].map(|name| redirect.parameter(name)) == ["urn:example:mfa", "login"]);
    let url = portal.push_authorization_request(uni.fixture.endpoint(), SCOPE, &[secret]).await?;
    ensure!(uni.fixture.browser().open(&format!("{url}&aarc_idp_hint={}", uni.origin)).await?.has_input("password"));

    uni.fixture.update_realm_settings(&json!({ "second_factor_for": "everybody" })).await?;
    ensure!(uni.sign_in().await?["acr"] == REFEDS_MFA);
    uni.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failing_userinfo_changes_nothing_and_blocks_only_if_access_depends_on_it() -> Result<()> {
    let Some(mut uni) = NpmProvider::start(&json!({}), "").await? else { return skip_test("no Node") };
    uni.sign_in().await?;
    let before = uni.fixture.get_user("una").await?;
    uni.control("userinfo_status=403").await?;
    ensure!(uni.sign_in().await.is_err() && !has_session(&uni.browser));
    ensure!(uni.fixture.woadctl("member list main uni/cms")?.contains("una"));
    uni.fixture.update_source("uni", &json!({ "groups_from": "" })).await?;
    for status in [403, 429, 503] {
        uni.control(&format!("userinfo_status={status}")).await?;
        uni.sign_in().await?;
        let after = uni.fixture.get_user("una").await?;
        ensure!(after["emails"][0]["value"] == "una@uni.example" && after["display_name"] == before["display_name"]);
    }
    uni.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn signed_userinfo_is_verified_and_used() -> Result<()> {
    let Some(mut uni) = NpmProvider::start(&json!({ "client_id": "signed-userinfo" }), "").await? else {
        return skip_test("no Node");
    };
    ensure!(uni.sign_in().await?["sub"] == uni.fixture.get_user("una").await?["id"]);
    uni.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn new_subject_finds_the_account_by_a_permanent_id_but_not_by_a_name() -> Result<()> {
    for (id_from, is_found) in [("oid", true), ("preferred_username", false)] {
        let Some(mut uni) = NpmProvider::start(&json!({ "id_from": id_from }), "").await? else {
            return skip_test("no Node");
        };
        let first = uni.sign_in().await?;
        uni.fixture.update_source("uni", &json!({ "client_id": "other-subject" })).await?;
        let second = uni.sign_in().await.ok().map(|claims| claims["sub"] == first["sub"]);
        ensure!(second == is_found.then_some(true), "{id_from}: {second:?}");
        uni.fixture.cluster.finish().await?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn signing_out_also_ends_the_session_at_the_provider() -> Result<()> {
    let Some(mut uni) = NpmProvider::start(&json!({ "provider_logout": "true" }), "").await? else {
        return skip_test("no Node");
    };
    uni.sign_in().await?;
    let page = uni.browser.open("/logout").await?;
    let page = uni.browser.submit(&page.form("csrf")?).await?;
    let redirect = BrowserPage::ExternalRedirect(find_link(&page, &uni.origin)?);
    ensure!(!has_session(&uni.browser) && decode_claims(&redirect.parameter("id_token_hint"))?["sub"] == "una");
    uni.fixture.cluster.register_secret(&redirect.parameter("id_token_hint"));
    let confirmation: HtmlForm = uni.follow(redirect).await?.form("xsrf")?;
    let redirect = uni.upstream.submit(&confirmation.with("logout", "yes")).await?;
    ensure!(page_contains(&uni.follow(redirect).await?, "signed out"));
    uni.sign_in().await?;
    ensure!(uni.control("").await?["logins"] == 2);
    uni.fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn expiry_of_a_sign_in_at_a_provider_is_an_event() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({ "vouches_for": "10s" })).await?;
    fixture.woadctl(&format!("subscription create main crm --to {}/hook --event group.", provider.origin))?;
    provider.log_in(&fixture, "op", &mira_claims()).await?;
    let is_recorded = async || {
        fixture
            .admin()
            .get_json("/v1/realms/main/audit")
            .await
            .ok()?
            .to_string()
            .contains("user.expire_login")
            .then_some(())
    };
    eventually("the expiry is recorded", TIMEOUT, is_recorded).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn required_factor_is_not_enrolled_from_an_old_sign_in() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({})).await?;
    fixture.update_realm_settings(&json!({ "second_factor_for": "everybody" })).await?;
    let now = std::time::UNIX_EPOCH.elapsed()?.as_secs();
    let signed_in_at = |time: u64| merge(&mira_claims(), &json!({ "auth_time": time }));
    let (mut browser, redirect) = provider.log_in(&fixture, "op", &signed_in_at(now - TWENTY_DAYS)).await?;
    ensure!(
        redirect.parameter("prompt") == "login" && browser.cookie("__Host-woad-sign-in").is_empty(),
        "{redirect:?}"
    );
    let page = browser.open(&provider.callback_url(&redirect, &signed_in_at(now))?).await?;
    ensure!(matches!(&page, BrowserPage::Rendered { path, .. } if path == "/login/factor/new"), "{page:?}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn home_organization_follows_the_provider_and_needs_its_scope() -> Result<()> {
    const CLAIM: &str = "schac_home_organization";
    let (fixture, provider) = start_with_provider(&json!({ "home_organization_from": "home" })).await?;
    let scope = format!("{SCOPE} {CLAIM}");
    fixture.call("PATCH", "/clients/portal", &json!({ "scope": scope })).await?.expect_status(200)?;
    fixture.update_realm_settings(&json!({ "include_authn_info": true })).await?;
    let mira = woad_tests::TestUser { id: String::new(), user_name: "mira".to_owned(), password: String::new() };
    for (sent, scope, expected) in [
        (json!("Lab.Example"), scope.as_str(), json!("lab.example")),
        (json!("lab.example"), SCOPE, Value::Null),
        (Value::Null, &scope, Value::Null),
    ] {
        let (mut browser, _) =
            provider.log_in(&fixture, "op", &merge(&mira_claims(), &json!({ "home": sent }))).await?;
        let token = fixture.portal.sign_in(&mut browser, fixture.endpoint(), &mira, scope).await?.access_token;
        let userinfo = fixture.endpoint().get_with_bearer("/userinfo", &token).await?.json()?;
        let introspection = fixture.endpoint().introspect(&fixture.introspection_client, &token).await?.json()?;
        for claims in [userinfo, introspection, decode_claims(&token)?] {
            ensure!(claims[CLAIM] == expected, "{sent} with {scope}: {claims}");
        }
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn class_from_a_provider_survives_a_token_exchange_and_its_refresh() -> Result<()> {
    const EXCHANGE: &str = "urn:ietf:params:oauth:grant-type:token-exchange";
    const CLASS: &str = "urn:example:card";
    let (fixture, provider) = start_with_provider(&json!({})).await?;
    let client =
        json!({ "client_name": "Tool", "grant_types": [EXCHANGE, "refresh_token"], "scope": "openid offline_access" });
    let body = json!({ "client_id": "tool", "client": client });
    let tool = fixture.realm.create_client_from(fixture.admin(), &body).await?;
    fixture.call("POST", "/exchange-policies", &json!({ "rule": "PERMIT" })).await?.expect_status(201)?;
    fixture.woadctl(&format!("sign-in-rule set main card --client tool --action deny --if acr!='{CLASS}'"))?;

    let tokens = provider.sign_in(&fixture, "op", &merge(&mira_claims(), &json!({ "acr": CLASS }))).await?;
    let form = [
        ("grant_type", EXCHANGE),
        ("subject_token", &tokens.access_token),
        ("subject_token_type", "urn:ietf:params:oauth:token-type:access_token"),
        ("scope", "openid offline_access"),
    ];
    let exchanged = fixture.endpoint().post_as_client("/token", &tool, &form).await?.expect_status(200)?.json()?;
    let form =
        [("grant_type", "refresh_token"), ("refresh_token", exchanged["refresh_token"].as_str().unwrap_or_default())];
    let refreshed = fixture.endpoint().post_as_client("/token", &tool, &form).await?.expect_status(200)?.json()?;
    for response in [&exchanged, &refreshed] {
        assert_eq!(decode_claims(response["access_token"].as_str().unwrap_or_default())?["acr"], CLASS);
    }
    fixture.cluster.finish().await
}
