//! Tests of hooks against a server that also misbehaves. `voms/access_methods.rs` tests them with every grant.

use std::time::Duration;

use anyhow::{Result, ensure};
use http::Method;
use serde_json::{Value, json};
use woad_tests::{PASSWORD, TokenSet};

use crate::extension_fixture::{ExtensionFixture, SCOPE, expect_page, has_session, last_request};
use crate::fixture::decode_claims;

const PROMPT: Duration = Duration::ZERO;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn denying_hook_that_times_out_yields_no_token_and_consumes_no_code() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    let code = fixture.wiki.obtain_code(&mut fixture.browser(), &fixture.mira, SCOPE).await?;
    let hook = fixture.start_hook("slow", "--point token --client wiki", Duration::from_secs(60)).await?;
    hook.respond_with(200, &json!({ "decision": "deny" }));
    let failed = fixture.wiki.redeem_code(fixture.endpoint(), &code).await?.expect_status(503)?;
    assert_eq!(failed.json()?["error"], "temporarily_unavailable");
    fixture.endpoint().obtain_token(&fixture.todo_client).await?;
    assert_eq!(hook.requests().len(), 1);
    fixture.woadctl("hook disable main slow")?;
    fixture.wiki.redeem_code(fixture.endpoint(), &code).await?.expect_status(200)?;
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn answer_204_at_a_refresh_keeps_the_configured_claims() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    fixture.woadctl("claim set main login --client wiki --destination access-token --expression user.username")?;
    let tokens = fixture.sign_in().await?;
    let hook = fixture.start_hook("billing", "--point token --client wiki", PROMPT).await?;
    let tokens = TokenSet::from_response(fixture.refresh(&tokens).await?)?;
    assert_eq!(decode_claims(&tokens.access_token)?["login"], "mira");
    let request = last_request(&hook)?;
    assert_eq!([&request["type"], &request["data"]["grant_type"]], ["token", "refresh_token"]);

    hook.respond_with(200, &json!({ "decision": "allow", "claims": { "plan": "gold" } }));
    let claims = decode_claims(&TokenSet::from_response(fixture.refresh(&tokens).await?)?.access_token)?;
    assert_eq!([&claims["login"], &claims["plan"]], ["mira", "gold"]);
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invalid_response_fails_closed_unless_the_hook_only_adds_data() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    let hook = fixture.start_hook("billing", "--point token --client todo", PROMPT).await?;
    let request_token = async || {
        fixture.endpoint().post_as_client("/token", &fixture.todo_client, &[("grant_type", "client_credentials")]).await
    };
    for (status, body, reason) in [
        (500, json!({ "decision": "allow" }), "status 500"),
        (302, json!({ "decision": "allow" }), "status 302"),
        (200, json!({}), "missing field `decision`"),
        (200, json!({ "decision": true }), "invalid"),
        (200, json!({ "decision": { "allow": null } }), "string member decision"),
        (200, json!(["allow", null, null, null]), "string member decision"),
        (200, json!({ "decision": "allow", "claim": {} }), "unknown field `claim`"),
        (200, json!({ "decision": "allow", "claims": { "sub": "root" } }), "sub"),
        (200, json!({ "decision": "allow", "claims": { "groups": ["admins"] } }), "groups"),
        (200, json!({ "decision": "allow", "attributes": { "a": "b" } }), "attribute a"),
        (200, json!({ "decision": "redirect" }), "no redirect_url"),
        (200, json!({ "decision": "allow", "claims": { "a": "x".repeat(17_000) } }), "large"),
    ] {
        hook.respond_with(status, &body);
        request_token().await?.expect_status(503)?;
        let tested = fixture.admin_request("POST", "/hooks/billing/test", &json!({ "user": "mira" })).await?.json()?;
        ensure!(tested["decision"] == "failed" && tested["message"].to_string().contains(reason), "{reason}: {tested}");
    }
    fixture.assert_woadctl_fails("hook test main billing --user mira", "no valid answer")?;
    fixture.woadctl("hook set main billing --on-failure continue")?;
    request_token().await?.expect_status(200)?;
    hook.respond_with(200, &json!({ "decision": "deny", "message": "Unpaid" }));
    let denied = request_token().await?.expect_status(400)?.json()?;
    assert_eq!([&denied["error"], &denied["error_description"]], ["access_denied", "Unpaid"]);
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn sign_in_hook_is_asked_only_after_the_password_and_sets_attributes_for_rules() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    let hook = fixture.start_hook("hr", "--point sign-in --attribute training", PROMPT).await?;
    let condition = "'passed' not in attributes.training";
    fixture.woadctl_with("sign-in-rule set main untrained --action deny --message Untrained --if", &[condition])?;
    let mut browser = fixture.browser();
    let page = browser.open("/login").await?;
    browser.log_in(page, "mira", "a wrong password").await?;
    ensure!(hook.requests().is_empty());

    expect_page(&fixture.visit(&fixture.mira).await?.1, 403, "Untrained")?;
    hook.respond_with(500, &Value::Null);
    let (mut browser, page) = fixture.visit(&fixture.mira).await?;
    ensure!(page.response()?.status == 503 && !has_session(&browser), "{page:?}");
    hook.respond_with(200, &json!({ "decision": "allow", "attributes": { "training": "passed" } }));
    browser.open("/login/check").await?;
    ensure!(has_session(&browser), "the user cannot retry after a failure");
    ensure!(hook.requests().iter().all(|request| !request.contains(PASSWORD)));
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn registration_hook_denies_or_adds_attributes_to_the_account() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    fixture.woadctl("realm update main --registration approval")?;
    let hook = fixture.start_hook("desk", "--point registration --attribute site", PROMPT).await?;
    let body = json!({ "givenname": "Una", "familyname": "Berg", "email": "una@example.org", "username": "una", "notes": "-" });
    let register = async || {
        let request = fixture.endpoint().request(Method::POST, "/registration/create");
        fixture.endpoint().send(request.header("content-type", "application/json").body(body.to_string())).await
    };
    hook.respond_with(200, &json!({ "decision": "deny", "message": "Unknown institute" }));
    ensure!(register().await?.expect_status(403)?.body.contains("Unknown institute"));
    ensure!(!fixture.woadctl("registration list main")?.contains("una"));
    hook.respond_with(200, &json!({ "decision": "allow", "attributes": { "site": "DESY" } }));
    register().await?.expect_status(200)?;
    assert_eq!(last_request(&hook)?["data"]["user"]["email"], "una@example.org");
    fixture.woadctl("registration approve main una")?;
    ensure!(fixture.woadctl("user show main una -o json")?.contains("DESY"));
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn replaced_key_still_signs_and_files_keep_secrets_out_of_exports() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    let hook = fixture.start_hook("hr", "--point sign-in --disabled", PROMPT).await?;
    fixture.woadctl("hook test main hr --user mira")?;
    let key = "whsec_AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=";
    fixture.cluster.register_secret(key);
    fixture.write_file("key", key)?;
    let url = fixture.admin_request("GET", "/hooks", &Value::Null).await?.json()?["hooks"][0]["url"].clone();
    fixture.apply_config(
        &json!({ "hooks": { "hr": { "point": "sign_in", "url": url, "secret": { "file": "key" } } } }).to_string(),
    )?;
    ensure!(!fixture.woadctl("config export main")?.contains("whsec_"));
    fixture.sign_in().await?;
    let signatures = hook.header_values("webhook-signature")?;
    assert_eq!(signatures.iter().map(|header| header.split(' ').count()).collect::<Vec<_>>(), [1, 2]);
    fixture.apply_config("hooks: {}")?;
    fixture.assert_woadctl_fails("hook show main hr", "there is no hook hr")?;
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn denied_user_of_a_saml_application_sees_the_message_and_gets_no_assertion() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    fixture.woadctl("client create main --id crm --name CRM --approved-for-all-users --saml-entity-id urn:crm --saml-acs-url https://crm.example/in")?;
    let hook = fixture.start_hook("billing", "--point token --client crm", PROMPT).await?;
    hook.respond_with(200, &json!({ "decision": "deny", "message": "Pay your bill" }));
    let mut browser = fixture.browser();
    let page = browser.open("/saml/idp/start/crm").await?;
    let page = browser.log_in(page, "mira", PASSWORD).await?;
    expect_page(&page, 403, "Pay your bill")?;
    ensure!(!page.has_input("SAMLResponse") && last_request(&hook)?["data"]["grant_type"] == "saml");
    hook.respond_with(200, &json!({ "decision": "allow" }));
    ensure!(browser.open("/saml/idp/start/crm").await?.has_input("SAMLResponse"));
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn token_of_a_decision_service_is_not_sent_to_a_new_endpoint() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    let secret = fixture.write_file("secret", "s3cret")?;
    let options = "--point sign-in --disabled --format authzen --token-url https://idp.example/token --client-id gate";
    fixture.woadctl(&format!(
        "hook set main gate {options} --endpoint https://pdp.example --secret-file {}",
        secret.display()
    ))?;
    fixture.assert_woadctl_fails("hook set main gate --endpoint https://other.example", "specify it again")?;
    fixture.base.cluster.finish().await
}
