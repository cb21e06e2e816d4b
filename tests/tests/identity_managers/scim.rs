//! Tests an identity source's own SCIM endpoint.

use anyhow::{Result, ensure};
use http::Method;
use serde_json::{Value, json};
use tempfile::NamedTempFile;
use woad_tests::{Answer, Foreign, Person, Scim, not_exercised, python};

use crate::mock_provider::MockProvider;
use crate::provider::has_session;
use crate::world::{PATIENCE, World, claims, text};

/// Creates a SCIM key for the identity source `hr`.
fn key(world: &World) -> Result<Value> {
    let made: Value = world.woadctl("idm key create hr -o json")?.parse()?;
    world.cluster.secret(text(&made["key"]));
    Ok(made)
}

async fn send(world: &World, key: &Value, (method, path): (Method, &str), body: &Value) -> Result<Answer> {
    let request = world.at().request(method, &format!("/scim/v2/idm/hr{path}")).bearer_auth(text(&key["key"]));
    world.at().send(request.header("content-type", "application/scim+json").body(body.to_string())).await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn scim2_test_passes_at_a_managers_address_and_sees_nobody_else() -> Result<()> {
    let Some(python) = python() else { return not_exercised("WOAD_PYTHON names no Python with scim2-cli") };
    let world = World::new(1).await?;
    Person::create(world.admin(), &world.realm, "local-alice").await?;
    world.woadctl("group create local-atlas")?;
    world.woadctl("idm create hr --preset scim")?;
    let (key, authority) = (key(&world)?, NamedTempFile::new()?);
    std::fs::write(&authority, world.cluster.authority.pem())?;
    let scim2 = Foreign::new(&python.with_file_name("scim2"))
        .env("SSL_CERT_FILE", authority.path())
        .env("NO_COLOR", "1")
        .env("SCIM_CLI_HEADERS", format!("Authorization: Bearer {}", text(&key["key"])))
        .args(["--url", text(&key["scim_url"]), "test", "--verbose"]);
    // Its exit status says that every check passed and none was skipped.
    let said = scim2.output(PATIENCE).await?;
    let passed = said.lines().filter(|line| line.starts_with("SUCCESS")).count();
    ensure!(passed >= 80 && !said.contains("local-alice") && !said.contains("local-atlas"), "{said}");
    println!("scim2 test: {passed} checks passed");
    world.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn whom_scim_deactivates_in_any_spelling_has_no_token_at_any_node() -> Result<()> {
    let world = World::new(3).await?;
    let provider = MockProvider::connected(&world, "hr", "okta", &json!({ "scim": "true" })).await?;
    let (key, grace) = (key(&world)?, json!({ "sub": "00u1", "preferred_username": "chosen" }));
    ensure!(!has_session(&provider.visit(&world, "hr", &grace).await?.0), "somebody whom SCIM has not sent came in");
    let mut body = Scim::person_body("grace");
    body["externalId"] = "00u1".into();
    let id = send(&world, &key, (Method::POST, "/Users"), &body).await?.expect(201)?.json()?["id"].clone();
    let patch = async |operation: Value| {
        let body = json!({ "schemas": ["urn:ietf:params:scim:api:messages:2.0:PatchOp"], "Operations": [operation] });
        send(&world, &key, (Method::PATCH, &format!("/Users/{}", text(&id))), &body).await
    };
    for operation in [
        json!({ "op": "Replace", "path": "active", "value": "False" }),
        json!({ "op": "replace", "value": { "active": false } }),
    ] {
        let tokens = provider.sign_in(&world, "hr", &grace).await?;
        ensure!(claims(&tokens.access)?["sub"] == id && world.is_active_anywhere(&tokens).await?);
        patch(operation).await?.expect(200)?;
        ensure!(!world.is_active_anywhere(&tokens).await?);
        patch(json!({ "op": "replace", "path": "active", "value": true })).await?.expect(200)?;
    }
    patch(json!({ "op": "replace", "path": "active", "value": "perhaps" })).await?.expect(400)?;
    ensure!(world.refusal("grace", woad_tests::PASSWORD).await? == 403, "a password that the provider made up counts");

    world.woadctl(&format!("idm key delete hr {} --yes", text(&key["id"])))?;
    patch(json!({ "op": "replace", "path": "active", "value": true })).await?.expect(401)?;
    world.cluster.finish().await
}
