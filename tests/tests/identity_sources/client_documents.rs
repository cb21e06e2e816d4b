//! Tests clients whose metadata documents the nodes fetch over HTTPS.

use anyhow::{Result, ensure};
use reqwest::Url;
use serde_json::{Value, json};
use tempfile::NamedTempFile;
use woad_tests::{DocumentServer, PASSWORD, TestCa, TestUser, TokenSet, eventually};

use crate::fixture::{Fixture, TIMEOUT, page_contains};

const REDIRECT_URI: &str = "http://localhost:58135/callback";
/// The PKCE example of RFC 7636 appendix B.
const VERIFIER: &str = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
const CHALLENGE: &str = "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM";

fn authorize_url(client_id: &str) -> Result<String> {
    let parameters = [
        ("client_id", client_id),
        ("response_type", "code"),
        ("redirect_uri", REDIRECT_URI),
        ("scope", "openid offline_access"),
        ("code_challenge", CHALLENGE),
        ("code_challenge_method", "S256"),
    ];
    Ok(format!("/authorize?{}", Url::parse_with_params(REDIRECT_URI, parameters)?.query().unwrap_or_default()))
}

/// Checks the export of the fetched client at `path`, and the plans that remove the sources or a client stored by hand.
async fn check_configuration(fixture: &Fixture, path: &str, listed_id: &str) -> Result<()> {
    let claim = fixture.call("PUT", &format!("{path}/claims/team"), &json!({"expression": "'blue'"})).await?;
    ensure!(claim.status < 300, "{}", claim.body);
    let exported = fixture.call("GET", "/configuration/sections/client_claims", &Value::Null).await?;
    ensure!(exported.status == 200 && !exported.body.contains("blue"), "{}", exported.body);

    let client = json!({"client_name": "Stored", "grant_types": ["client_credentials"]});
    fixture.call("POST", "/clients", &json!({"client_id": listed_id, "client": client})).await?.expect_status(201)?;
    let items = json!({"items": [
        {"section": "settings", "name": "", "fields": {"client_document_sources": ""}},
        {"section": "clients", "name": listed_id, "fields": null},
    ]});
    let plan = fixture.call("POST", "/configuration/plan", &items).await?;
    for effect in ["only these sources allow", "returns unrestricted"] {
        ensure!(plan.body.contains(effect), "no {effect}: {}", plan.body);
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn any_node_serves_any_step_for_a_client_with_a_metadata_document() -> Result<()> {
    let ca = TestCa::with_name("Documents")?;
    let ca_file = NamedTempFile::new()?;
    std::fs::write(&ca_file, ca.pem())?;
    let fixture = Fixture::with_outgoing(3, &format!("authorities = '{}'\n", ca_file.path().display())).await?;
    TestUser::create(fixture.admin(), &fixture.realm, "alice").await?;
    let server = DocumentServer::start(&ca).await?;
    let id = server.put("/client", String::new());
    let document = json!({"client_id": id, "client_name": "Assistant", "redirect_uris": ["http://localhost/callback"]});
    server.put("/client", document.to_string());
    let copy = server.put("/copy", document.to_string());
    let missing = format!("{id}/missing");
    fixture.update_realm_settings(&json!({"client_document_sources": format!("{id} {copy} {missing}")})).await?;
    for node in fixture.cluster.endpoints() {
        let push = async || {
            let response = node.post_form("/par", &[("client_id", id.as_str())]).await.ok()?;
            response.body.contains("need a stored client").then_some(())
        };
        eventually("the node knows the sources", TIMEOUT, push).await?;
    }
    for (client_id, reason) in [
        (copy, "exactly the URL"),
        (missing, "status 404"),
        (format!("{id}/b"), "do not allow"),
        (format!("{id}/{}", "x".repeat(256)), "at most 256 characters"),
    ] {
        let page = fixture.browser().open(&authorize_url(&client_id)?).await?;
        ensure!(page.response()?.status == 400 && page_contains(&page, reason), "{page:?}");
    }

    // The browser sends each request to the next node.
    let mut browser = fixture.browser();
    let page = browser.open(&authorize_url(&id)?).await?;
    let page = browser.log_in(page, "alice", PASSWORD).await?;
    for text in ["Assistant", "is published by", "localhost", "on your own device"] {
        ensure!(page_contains(&page, text), "no {text}: {page:?}");
    }
    ensure!(!fixture.call("GET", "/clients", &Value::Null).await?.body.contains(&id));
    let code = browser.approve_consent(page).await?.parameter("code");
    let form = [
        ("grant_type", "authorization_code"),
        ("client_id", id.as_str()),
        ("code", code.as_str()),
        ("redirect_uri", REDIRECT_URI),
        ("code_verifier", VERIFIER),
    ];
    let tokens = TokenSet::from_response(fixture.endpoint().post_form("/token", &form).await?)?;
    ensure!(fixture.is_active_anywhere(&tokens).await?);
    let page = browser.open("/account/applications").await?;
    ensure!(page_contains(&page, "is published by"), "{page:?}");
    let path = format!("/clients/{}", id.replace('/', "%2F"));
    check_configuration(&fixture, &path, &format!("{id}/missing")).await?;
    fixture.update_realm_settings(&json!({"client_document_sources": ""})).await?;
    ensure!(!fixture.is_active_anywhere(&tokens).await?);
    let explained = fixture.call("POST", "/explain-token", &json!({"client": id, "user": "alice"})).await?;
    ensure!(explained.body.contains("no longer allow"), "{}", explained.body);
    let shown = fixture.call("GET", &path, &Value::Null).await?;
    ensure!(shown.body.contains("no longer allow"), "{}", shown.body);
    fixture.cluster.finish().await
}
