//! Tests sign-in at an OpenID provider: which responses are accepted, and which account they sign in to.

use anyhow::{Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_tests::{Browser, BrowserPage, HtmlForm, PASSWORD, TestUser, eventually};

use crate::fixture::{Fixture, SCOPE, TIMEOUT, decode_claims, merge, page_contains, token_groups};
use crate::mock_oidc_provider::{MockProvider, SECRET, generate_key, sign_jwt, start_login};

pub(crate) fn mira_claims() -> Value {
    json!({ "sub": "1001", "preferred_username": "mira", "email": "mira@op.example", "email_verified": true, "given_name": "Mira" })
}

/// Starts a cluster with the provider `op`, whose users get an account at their first sign-in.
pub(crate) async fn start_with_provider(settings: &Value) -> Result<(Fixture, MockProvider)> {
    let fixture = Fixture::new(1).await?;
    fixture.cluster.register_secret(SECRET);
    let provider = MockProvider::start_as_source(&fixture, "op", "keycloak", settings).await?;
    Ok((fixture, provider))
}

pub(crate) fn has_session(browser: &Browser) -> bool {
    !browser.cookie("__Host-woad").is_empty()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn known_email_with_another_sub_is_linked_only_after_signing_in() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({})).await?;
    let first = decode_claims(&provider.sign_in(&fixture, "op", &mira_claims()).await?.access_token)?;
    ensure!(first["sub"] == fixture.get_user("mira").await?["id"]);
    let (browser, page) = provider
        .log_in(&fixture, "op", &merge(&mira_claims(), &json!({ "sub": "2002", "preferred_username": "new" })))
        .await?;
    ensure!(!has_session(&browser) && page_contains(&page, "No account here is linked"), "{page:?}");
    ensure!(fixture.woadctl("source list main")?.contains("their email address is taken"));

    let alice = TestUser::create(fixture.admin(), &fixture.realm, "alice").await?;
    let upstream_claims =
        json!({ "sub": "3003", "email": "alice@example.org", "email_verified": true, "groups": ["cms"] });
    let (mut browser, _) = provider.log_in(&fixture, "op", &upstream_claims).await?;
    let page = browser.open("/account/logins/link").await?;
    ensure!(!has_session(&browser) && page.has_input("password"));
    let page = browser.log_in(page, "alice", PASSWORD).await?;
    ensure!(page_contains(&browser.submit(&page.form("sure")?).await?, "You can now sign in with"));
    let tokens = provider.sign_in(&fixture, "op", &upstream_claims).await?;
    ensure!(decode_claims(&tokens.access_token)?["sub"] == alice.id && token_groups(&tokens)?.is_empty());

    // From the account page, try to link an upstream identity that belongs to another local user.
    let redirect = browser.open("/login/with/op?link=true").await?;
    let page = browser.open(&provider.callback_url(&redirect, &mira_claims())?).await?;
    ensure!(page_contains(&browser.submit(&page.form("sure")?).await?, "was not linked"));
    fixture.woadctl("user suspend alice")?;
    let (browser, page) = provider.log_in(&fixture, "op", &upstream_claims).await?;
    ensure!(!has_session(&browser) && page_contains(&page, "is not active"), "{page:?}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unverified_email_cannot_take_over_an_account() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({})).await?;
    let alice = TestUser::create(fixture.admin(), &fixture.realm, "alice").await?;
    let attacker =
        json!({ "sub": "666", "preferred_username": "alice", "email": "alice@example.org", "email_verified": false });
    let tokens = provider.sign_in(&fixture, "op", &attacker).await?;
    let other = fixture.get_user("alice@op").await?;
    ensure!(
        decode_claims(&tokens.access_token)?["sub"] == other["id"]
            && other["id"] != alice.id
            && other["emails"] == json!([])
    );
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn response_from_another_provider_reaches_no_token_endpoint() -> Result<()> {
    let (fixture, first) = start_with_provider(&json!({})).await?;
    let second = MockProvider::start_as_source(&fixture, "other", "keycloak", &json!({})).await?;
    for (path, issuer) in [
        ("/login/with/op/back", &second.origin),
        ("/login/with/other/back", &first.origin),
        ("/openid_connect_login", &first.origin),
    ] {
        let mut browser = fixture.browser();
        let redirect = start_login(&fixture, &mut browser, "op").await?;
        let callback = second.callback_url(&redirect, &mira_claims())?.replace("/login/with/op/back", path);
        let page = browser.open(&format!("{callback}&iss={issuer}")).await?;
        ensure!(!has_session(&browser) && page_contains(&page, "could not be accepted"), "{page:?}");
    }
    ensure!(first.requests_to("/token").is_empty() && second.requests_to("/token").is_empty());
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn id_token_needs_valid_issuer_audience_expiry_nonce_and_signature() -> Result<()> {
    let (fixture, mut provider) = start_with_provider(&json!({})).await?;
    provider.sign_in(&fixture, "op", &mira_claims()).await?;
    let invalid_claims = [
        json!({ "iss": "https://other.example" }),
        json!({ "aud": "another" }),
        json!({ "aud": ["woad", "another"], "azp": "another" }),
        json!({ "exp": 1_700_000_000 }),
        json!({ "nonce": "another" }),
        json!({ "sub": "" }),
    ];
    for claims in invalid_claims {
        ensure!(!has_session(&provider.log_in(&fixture, "op", &merge(&mira_claims(), &claims)).await?.0), "{claims}");
    }
    let unsigned_jwt = |claims: &Value| {
        [r#"{"alg":"none"}"#, &claims.to_string(), ""].map(|part| BASE64_URL_SAFE_NO_PAD.encode(part)).join(".")
    };
    for is_signed in [true, false] {
        let mut browser = fixture.browser();
        let redirect = start_login(&fixture, &mut browser, "op").await?;
        let claims = provider.build_claims(&redirect, &mira_claims())?;
        let token = if is_signed { sign_jwt(&generate_key()?, &claims)? } else { unsigned_jwt(&claims) };
        browser.open(&provider.callback_url_with_token(&redirect, &token)?).await?;
        ensure!(!has_session(&browser));
    }
    provider.key = generate_key()?;
    provider.publish_key();
    provider.sign_in(&fixture, "op", &mira_claims()).await?;
    fixture.update_source("op", &json!({ "algorithms": "RS256" })).await?;
    ensure!(!has_session(&provider.log_in(&fixture, "op", &mira_claims()).await?.0));
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn form_post_response_is_accepted_only_in_the_requesting_browser() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({ "form_post": "true" })).await?;
    let mut requesting_browser = fixture.browser();
    let mut other = fixture.browser();
    let redirect = start_login(&fixture, &mut requesting_browser, "op").await?;
    start_login(&fixture, &mut other, "op").await?;
    let callback =
        BrowserPage::ExternalRedirect(format!("https://x{}", provider.callback_url(&redirect, &mira_claims())?));
    let fields = ["code", "state"].map(|name| (name.to_owned(), callback.parameter(name))).into();
    let form = HtmlForm { action: "/login/with/op/back".to_owned(), fields };
    for browser in [&mut other, &mut fixture.browser()] {
        browser.submit(&form).await?;
        ensure!(!has_session(browser));
    }
    ensure!(redirect.parameter("response_mode") == "form_post" && provider.requests_to("/token").is_empty());
    let page = requesting_browser.submit(&form).await?;
    fixture.finish_sign_in(&mut requesting_browser, page).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn previously_linked_identities_sign_in_at_the_indigo_callback_url() -> Result<()> {
    let (fixture, provider) =
        start_with_provider(&json!({ "callback": "indigo-without-iss", "newcomers": "refuse" })).await?;
    let alice = TestUser::create(fixture.admin(), &fixture.realm, "alice").await?;
    fixture
        .woadctl(&format!("user linked-account add alice --kind oidc --issuer {} --subject 1001", provider.origin))?;
    ensure!(fixture.endpoint().get("/iam/config/oidc/providers").await?.json()?[0]["issuer"] == provider.origin);
    let mut browser = fixture.browser();
    let redirect = browser.open(&format!("/openid_connect_login?iss={}", provider.origin)).await?;
    ensure!(redirect.parameter("redirect_uri") == format!("{}/openid_connect_login", fixture.realm.issuer));
    browser.open(&provider.callback_url(&redirect, &mira_claims())?).await?;
    ensure!(has_session(&browser));

    let mut browser = fixture.browser();
    let redirect = browser
        .open(&fixture.portal.authorization_url(SCOPE, &[("aarc_idp_hint", &provider.origin), ("prompt", "login")]))
        .await?;
    ensure!(redirect.parameter("prompt") == "login", "{redirect:?}");
    let claims = merge(&mira_claims(), &json!({ "auth_time": std::time::UNIX_EPOCH.elapsed()?.as_secs() }));
    let page = browser.open(&provider.callback_url(&redirect, &claims)?).await?;
    let id = decode_claims(&fixture.finish_sign_in(&mut browser, page).await?.id_token)?;
    ensure!(id["sub"] == alice.id && id["amr"] == json!(["ext"]), "{id}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nodes_start_while_a_provider_is_down_and_its_button_reports_the_outage() -> Result<()> {
    let (mut fixture, provider) = start_with_provider(&json!({ "name": "University" })).await?;
    TestUser::create(fixture.admin(), &fixture.realm, "alice").await?;
    fixture.cluster.node_mut(0)?.terminate().await?;
    provider.state().is_down = true;
    fixture.cluster.node_mut(0)?.start(None)?;
    fixture.cluster.node_mut(0)?.wait_until_ready().await?;
    fixture.sign_in("alice").await?;
    let shows_warning = async || {
        page_contains(&fixture.browser().open("/login").await.ok()?, "University can't be reached").then_some(())
    };
    eventually("the button says it", TIMEOUT, shows_warning).await?;
    ensure!(start_login(&fixture, &mut fixture.browser(), "op").await?.has_input("password"));
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn provider_sign_in_must_satisfy_the_rule_and_is_trusted_for_a_limited_time() -> Result<()> {
    let rule = json!({ "require": r#"matches(hd, "op.example")"#, "require_message": "Staff only." });
    let (fixture, provider) = start_with_provider(&rule).await?;
    let (browser, page) = provider.log_in(&fixture, "op", &mira_claims()).await?;
    ensure!(!has_session(&browser) && page_contains(&page, "Staff only.") && fixture.get_user("mira").await.is_err());
    let staff = merge(&mira_claims(), &json!({ "hd": "op.example" }));
    let tokens = provider.sign_in(&fixture, "op", &staff).await?;
    fixture.update_source("op", &json!({ "vouches_for": "1ms" })).await?;
    let response = fixture.portal.refresh(fixture.endpoint(), &tokens.refresh_token).await?;
    ensure!(response.body.contains("sign in again at their identity provider"), "{}", response.body);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn upstream_mfa_is_trusted_only_if_configured() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({})).await?;
    fixture.update_realm_settings(&json!({ "second_factor_for": "everybody" })).await?;
    let with_mfa = merge(&mira_claims(), &json!({ "acr": "https://refeds.org/profile/mfa" }));
    ensure!(!has_session(&provider.log_in(&fixture, "op", &with_mfa).await?.0));
    fixture.update_source("op", &json!({ "second_factor": "https://refeds.org/profile/mfa" })).await?;
    ensure!(!has_session(&provider.log_in(&fixture, "op", &mira_claims()).await?.0));
    ensure!(decode_claims(&provider.sign_in(&fixture, "op", &with_mfa).await?.id_token)?["acr"] == with_mfa["acr"]);
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn passwords_can_be_restricted_to_administrators_and_their_form_hidden() -> Result<()> {
    let (fixture, _provider) = start_with_provider(&json!({})).await?;
    for name in ["alice", "root"] {
        TestUser::create(fixture.admin(), &fixture.realm, name).await?;
    }
    fixture.woadctl("user grant root administrator")?;
    fixture.update_realm_settings(&json!({ "passwords_for_administrators_only": true })).await?;
    ensure!(fixture.failed_login_status("alice", PASSWORD).await? == 403);
    fixture.update_realm_settings(&json!({ "hide_password_form": true })).await?;
    let mut browser = fixture.browser();
    ensure!(!browser.open("/login").await?.has_input("password"));
    let page = browser.open("/login?sll=y").await?;
    browser.log_in(page, "root", PASSWORD).await?;
    ensure!(has_session(&browser));
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn introspection_forwards_to_a_trusted_provider_only_its_own_tokens() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({})).await?;
    let token = sign_jwt(&provider.key, &json!({ "iss": provider.origin }))?;
    let introspect = async |token: &str| fixture.endpoint().introspect(&fixture.introspection_client, token).await;
    provider.set_response("/introspect", 200, json!({ "active": true, "sub": "1001", "iss": fixture.realm.issuer }));
    ensure!(introspect(&token).await?.active() == Some(false));
    fixture.update_source("op", &json!({ "introspection": "true" })).await?;
    ensure!(
        introspect(&sign_jwt(&provider.key, &json!({ "iss": "https://other.example" }))?).await?.active()
            == Some(false)
    );
    ensure!(provider.requests_to("/introspect").is_empty());
    ensure!(introspect(&token).await?.json()? == json!({ "active": true, "sub": "1001", "iss": provider.origin }));
    ensure!(provider.requests_to("/introspect")[0].authorization.starts_with("Basic "));
    fixture.endpoint().get_with_bearer("/userinfo", &token).await?.expect_status(401)?;
    provider.state().is_down = true;
    introspect(&token).await?.expect_status(503)?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn accounts_outlive_their_organisation() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({})).await?;
    fixture.call("POST", "/groups", &json!({ "full_name": "acme" })).await?.expect_status(201)?;
    let acme = json!({ "name": "Acme", "domains": ["OP.example"], "identity_manager": "op" });
    fixture.call("PUT", "/organisations?group=acme", &acme).await?.expect_status(204)?;
    let page = fixture.browser().open("/login?organisation=op.example").await?;
    ensure!(page_contains(&page, "Acme"), "{page:?}");
    let mut ids = Vec::new();
    for name in ["mira", "ben", "zoe"] {
        let upstream_claims = merge(
            &mira_claims(),
            &json!({ "sub": name, "preferred_username": name, "email": format!("{name}@op.example") }),
        );
        let tokens = provider.sign_in(&fixture, "op", &upstream_claims).await?;
        ensure!(token_groups(&tokens)? == "/acme");
        ids.push((name, decode_claims(&tokens.access_token)?["sub"].take()));
    }
    let stranded = fixture.call("GET", "/reports/stranded?group=acme", &Value::Null).await?.json()?;
    ensure!(stranded["rows"].as_array().is_some_and(|rows| rows.len() == 3), "{stranded}");
    fixture.woadctl("organisation delete main acme --yes")?;
    for (name, id) in ids {
        ensure!(fixture.get_user(name).await?["id"] == id);
    }
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn user_who_arrives_through_a_provider_is_denied_a_restricted_client() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({})).await?;
    fixture.woadctl("group create main staff")?;
    fixture.woadctl("client update main portal --restrict-access --access-group staff")?;
    let (browser, page) = provider.log_in(&fixture, "op", &mira_claims()).await?;
    ensure!(has_session(&browser) && page_contains(&page, "You do not have access"), "{page:?}");
    fixture.woadctl("member add main staff mira")?;
    provider.sign_in(&fixture, "op", &mira_claims()).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn first_sign_in_through_a_provider_passes_the_hooks_and_rules() -> Result<()> {
    let (ca, ca_file) = (woad_tests::TestCa::with_name("Hooks")?, tempfile::NamedTempFile::new()?);
    std::fs::write(&ca_file, ca.pem())?;
    let fixture = Fixture::with_outgoing(1, &format!("authorities = '{}'\n", ca_file.path().display())).await?;
    let provider = MockProvider::start_as_source(&fixture, "op", "keycloak", &json!({})).await?;
    let mut hooks = Vec::new();
    for point in ["registration", "sign-in"] {
        let (address, dir) = (woad_tests::free_address()?, tempfile::tempdir()?);
        let hook = woad_tests::WebhookServer::start(address, &ca, dir.path(), std::time::Duration::ZERO).await?;
        hook.respond_with(200, &json!({ "decision": "deny", "message": format!("Stopped at {point}") }));
        fixture.woadctl(&format!("hook set main {point} --point {point} --endpoint https://{address}/"))?;
        hooks.push((point, hook));
    }
    for (point, hook) in hooks {
        let (browser, page) = provider.log_in(&fixture, "op", &mira_claims()).await?;
        ensure!(!has_session(&browser) && page_contains(&page, &format!("Stopped at {point}")), "{page:?}");
        ensure!(fixture.woadctl("user list main")?.contains("mira") == (point == "sign-in"));
        hook.respond_with(200, &json!({ "decision": "allow" }));
    }
    provider.sign_in(&fixture, "op", &mira_claims()).await?;
    fixture.woadctl("sign-in-rule set main closed --if true --action deny --message Closed")?;
    let (browser, page) = provider.log_in(&fixture, "op", &mira_claims()).await?;
    ensure!(!has_session(&browser) && page_contains(&page, "Closed"), "{page:?}");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn too_many_attributes_from_registration_hooks_are_a_failure_and_leave_no_account() -> Result<()> {
    let (ca, ca_file) = (woad_tests::TestCa::with_name("Hooks")?, tempfile::NamedTempFile::new()?);
    std::fs::write(&ca_file, ca.pem())?;
    let fixture = Fixture::with_outgoing(1, &format!("authorities = '{}'\n", ca_file.path().display())).await?;
    let provider = MockProvider::start_as_source(&fixture, "op", "keycloak", &json!({})).await?;
    let mut hooks = Vec::new();
    // Each answer is valid, but a user can have only 100 attributes.
    for number in 0..4 {
        let (address, dir) = (woad_tests::free_address()?, tempfile::tempdir()?);
        let hook = woad_tests::WebhookServer::start(address, &ca, dir.path(), std::time::Duration::ZERO).await?;
        let names: Vec<String> = (0..26).map(|index| format!("a{number}_{index}")).collect();
        let attributes: serde_json::Map<_, _> = names.iter().map(|name| (name.clone(), json!("x"))).collect();
        hook.respond_with(200, &json!({ "decision": "allow", "attributes": attributes }));
        let settings = json!({ "point": "registration", "url": format!("https://{address}/"), "attributes": names });
        fixture.call("PUT", &format!("/hooks/desk{number}"), &settings).await?.expect_status(200)?;
        hooks.push(hook);
    }
    let (_, page) = provider.log_in(&fixture, "op", &mira_claims()).await?;
    ensure!(page.response()?.status == 503 && !fixture.woadctl("user list main")?.contains("mira"), "{page:?}");
    fixture.woadctl("hook disable main desk0")?;
    provider.sign_in(&fixture, "op", &mira_claims()).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn attribute_from_a_provider_counts_for_rules_even_if_the_user_entered_it_first() -> Result<()> {
    let (fixture, provider) = start_with_provider(&json!({ "attributes": "status=st" })).await?;
    fixture.woadctl("realm update main --editable-fields attribute:status")?;
    let rules = json!({ "rules": [{ "name": "left", "condition": "'left' in attributes.status", "action": "deny" }] });
    fixture.call("PUT", "/sign-in-rules", &rules).await?.expect_status(200)?;
    let (mut browser, _) = provider.log_in(&fixture, "op", &mira_claims()).await?;
    let form = browser.open("/account/profile").await?.form("attribute:status")?;
    browser.submit(&form.with("attribute:status", "left")).await?;
    ensure!(fixture.get_user("mira").await?["attributes"][0]["self_entered"] == true);
    let (browser, page) = provider.log_in(&fixture, "op", &merge(&mira_claims(), &json!({ "st": "left" }))).await?;
    ensure!(!has_session(&browser) && page_contains(&page, "Access denied"), "{page:?}");
    fixture.cluster.finish().await
}
