//! Tests an identity source's own SCIM endpoint.

use anyhow::{Result, ensure};
use http::Method;
use serde_json::{Value, json};
use tempfile::NamedTempFile;
use woad_tests::{ExternalProgram, HttpResponse, ScimClient, TestUser, find_python, skip_test};

use crate::fixture::{Fixture, TIMEOUT, as_text, decode_claims};
use crate::mock_oidc_provider::MockProvider;
use crate::oidc_provider::has_session;

/// Creates a SCIM key for the identity source `hr`.
fn create_key(fixture: &Fixture) -> Result<Value> {
    let created: Value = fixture.woadctl("source key create hr -o json")?.parse()?;
    fixture.cluster.register_secret(as_text(&created["key"]));
    Ok(created)
}

async fn send(fixture: &Fixture, key: &Value, (method, path): (Method, &str), body: &Value) -> Result<HttpResponse> {
    let request =
        fixture.endpoint().request(method, &format!("/scim/v2/idm/hr{path}")).bearer_auth(as_text(&key["key"]));
    fixture.endpoint().send(request.header("content-type", "application/scim+json").body(body.to_string())).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn scim2_test_passes_at_a_source_endpoint_and_sees_no_other_users() -> Result<()> {
    let Some(python) = find_python() else { return skip_test("WOAD_PYTHON names no Python with scim2-cli") };
    let fixture = Fixture::new(1).await?;
    TestUser::create(fixture.admin(), &fixture.realm, "local-alice").await?;
    fixture.woadctl("group create local-atlas")?;
    fixture.woadctl("source create hr --preset scim")?;
    let (key, ca_file) = (create_key(&fixture)?, NamedTempFile::new()?);
    std::fs::write(&ca_file, fixture.cluster.ca.pem())?;
    let scim2 = ExternalProgram::new(&python.with_file_name("scim2"))
        .env("SSL_CERT_FILE", ca_file.path())
        .env("NO_COLOR", "1")
        .env("SCIM_CLI_HEADERS", format!("Authorization: Bearer {}", as_text(&key["key"])))
        .args(["--url", as_text(&key["scim_url"]), "test", "--verbose"]);
    // Its exit status says that every check passed and none was skipped.
    let output = scim2.output(TIMEOUT).await?;
    let passed = output.lines().filter(|line| line.starts_with("SUCCESS")).count();
    ensure!(passed >= 80 && !output.contains("local-alice") && !output.contains("local-atlas"), "{output}");
    println!("scim2 test: {passed} checks passed");
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn user_deactivated_by_scim_in_any_syntax_has_no_active_token_on_any_node() -> Result<()> {
    let fixture = Fixture::new(3).await?;
    let provider = MockProvider::start_as_source(&fixture, "hr", "okta", &json!({ "scim": "true" })).await?;
    let (key, grace) = (create_key(&fixture)?, json!({ "sub": "00u1", "preferred_username": "chosen" }));
    ensure!(
        !has_session(&provider.log_in(&fixture, "hr", &grace).await?.0),
        "a user who was not provisioned by SCIM signed in"
    );
    let mut body = ScimClient::user_body("grace");
    body["externalId"] = "00u1".into();
    let id = send(&fixture, &key, (Method::POST, "/Users"), &body).await?.expect_status(201)?.json()?["id"].clone();
    let patch = async |operation: Value| {
        let body = json!({ "schemas": ["urn:ietf:params:scim:api:messages:2.0:PatchOp"], "Operations": [operation] });
        send(&fixture, &key, (Method::PATCH, &format!("/Users/{}", as_text(&id))), &body).await
    };
    for operation in [
        json!({ "op": "Replace", "path": "active", "value": "False" }),
        json!({ "op": "replace", "value": { "active": false } }),
    ] {
        let tokens = provider.sign_in(&fixture, "hr", &grace).await?;
        ensure!(decode_claims(&tokens.access_token)?["sub"] == id && fixture.is_active_anywhere(&tokens).await?);
        patch(operation).await?.expect_status(200)?;
        ensure!(!fixture.is_active_anywhere(&tokens).await?);
        patch(json!({ "op": "replace", "path": "active", "value": true })).await?.expect_status(200)?;
    }
    patch(json!({ "op": "replace", "path": "active", "value": "perhaps" })).await?.expect_status(400)?;
    ensure!(
        fixture.failed_login_status("grace", woad_tests::PASSWORD).await? == 403,
        "a password that the provider made up counts"
    );

    fixture.woadctl(&format!("source key delete hr {} --yes", as_text(&key["id"])))?;
    patch(json!({ "op": "replace", "path": "active", "value": true })).await?.expect_status(401)?;
    fixture.cluster.finish().await
}
