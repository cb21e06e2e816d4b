//! Tests of hooks against a server that also misbehaves. `voms/access_methods.rs` tests them with every grant.

use std::time::Duration;

use anyhow::{Result, ensure};
use http::Method;
use serde_json::{Value, json};
use woad_tests::{PASSWORD, TokenSet, WebhookServer};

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
        (200, json!({ "decision": "allow", "claims": { "a": "x".repeat(15_000) } }), "claims have 15008 bytes"),
        (200, json!({ "decision": "allow", "claims": { "hook_claims": ["groups"] } }), "hook_claims"),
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

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn userinfo_and_introspection_repeat_the_claims_of_a_hook_without_asking_it() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    fixture.woadctl("claim set main plan --client wiki --expression 'free'")?;
    let hook = fixture.start_hook("billing", "--point token --client wiki", PROMPT).await?;
    let claims = json!({ "plan": "gold", "notes": "x".repeat(3_000) });
    hook.respond_with(200, &json!({ "decision": "allow", "claims": claims }));
    let token = fixture.sign_in().await?.access_token;
    hook.respond_with(500, &Value::Null);
    let userinfo = fixture.endpoint().get_with_bearer("/userinfo", &token).await?.expect_status(200)?.json()?;
    let introspection = fixture.endpoint().introspect(&fixture.todo_client, &token).await?.json()?;
    for response in [userinfo, introspection] {
        assert_eq!([&response["plan"], &response["notes"]], [&claims["plan"], &claims["notes"]]);
        ensure!(response.get("hook_claims").is_none());
    }
    assert_eq!(hook.requests().len(), 1);
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn timeout_of_a_decision_service_includes_the_request_for_its_token() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    let (address, delay) = (woad_tests::free_address()?, Duration::from_millis(1_100));
    let issuer = WebhookServer::start(address, &fixture.external_ca, fixture.dir.path(), delay).await?;
    issuer.respond_with(200, &json!({ "access_token": "t", "expires_in": 3600 }));
    let secret = fixture.write_file("secret", "s3cret")?;
    let credential = format!("--token-url https://{address}/ --client-id gate --secret-file {}", secret.display());
    let service = fixture.start_hook("gate", &format!("--point sign-in --format authzen {credential}"), delay).await?;
    service.respond_with(200, &json!({ "decision": true }));
    let tested = fixture.admin_request("POST", "/hooks/gate/test", &json!({ "user": "mira" })).await?.json()?;
    ensure!(tested["decision"] == "failed" && tested["message"].to_string().contains("in time"), "{tested}");
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deletion_of_a_client_names_the_hooks_that_lose_it() -> Result<()> {
    let fixture = ExtensionFixture::new().await?;
    let _hook = fixture.start_hook("billing", "--point token --client wiki --client todo", PROMPT).await?;
    fixture.assert_woadctl_fails("client delete main wiki", "removed from these hooks: billing")?;
    let output = std::process::Command::new(woad_tests::find_program("woadctl")?)
        .arg("--socket")
        .arg(fixture.cluster.nodes[0].data_dir().join("woad.sock"))
        .args(["client", "delete", "main", "wiki", "--yes"])
        .output()?;
    ensure!(output.status.success() && String::from_utf8_lossy(&output.stderr).contains("billing"), "{output:?}");
    let events: Value =
        serde_json::from_str(&fixture.woadctl("audit list --realm main --event client.delete -o json")?)?;
    assert_eq!(events["events"][0]["event"]["changes"], json!({ "removed_from_hooks": ["billing"] }));
    fixture.base.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn user_of_forward_authentication_sees_the_message_of_a_denial_but_no_forged_one() -> Result<()> {
    const ORIGIN: &str = "https://app.example";
    let fixture = ExtensionFixture::new().await?;
    fixture
        .woadctl(&format!("client create main --id app --name App --template proxy --forward-auth-origin {ORIGIN}"))?;
    let hook = fixture.start_hook("billing", "--point token --client app", PROMPT).await?;
    hook.respond_with(200, &json!({ "decision": "deny", "message": "Pay <now>" }));
    let endpoint = fixture.endpoint();
    let check = endpoint.request(Method::GET, "/forward-auth/nginx/app").header("accept", "text/html");
    let check = check.header("x-original-url", format!("{ORIGIN}/")).header("x-original-method", "GET");
    let check = endpoint.send(check).await?.expect_status(401)?;

    let mut browser = fixture.browser();
    let page = browser.open(check.header("location").trim_start_matches(&fixture.realm.issuer)).await?;
    let page = browser.log_in(page, "mira", PASSWORD).await?;
    let page = if page.consent_form().is_ok() { browser.approve_consent(page).await? } else { page };
    let callback = endpoint.request(Method::GET, page.redirect_url()?.trim_start_matches(ORIGIN));
    let verifier = check.header("set-cookie").split(';').next().unwrap_or_default();
    let denied = endpoint.send(callback.header("cookie", verifier)).await?.expect_status(303)?;
    ensure!(!denied.header("location").contains("Pay") && denied.header("set-cookie").is_empty());
    expect_page(
        &browser.open(denied.header("location").trim_start_matches(&fixture.realm.issuer)).await?,
        403,
        "Pay &#60;now&#62;",
    )?;

    let forged = browser.open("/forward-auth/error?reason=forbidden&message=Call-this-number").await?;
    ensure!(forged.response()?.status == 403 && !forged.response()?.body.contains("Call-this-number"), "{forged:?}");
    fixture.base.cluster.finish().await
}
