use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};
use woad_tests::{
    CHALLENGE, ExternalProgram, create_artifacts_dir, find_chromium, find_node_modules, free_address, skip_test,
};

use crate::fixture::Fixture;

/// The time limit for ten pages, each inspected three times, which takes about half a minute.
const TIMEOUT: Duration = Duration::from_secs(110);
const PASSWORD: &str = "first light over the river 9";
const TEMPORARY_PASSWORD: &str = "replace this immediately";

/// The logo of the demo's realm.
const LOGO: &[u8] = include_bytes!("../../../cluster-tools/src/demo/logo.png");

/// Returns the display name and logo that these tests give a realm.
pub(crate) fn realm_branding() -> Value {
    json!({"display_name": "Blue River Collaboration", "logo_png": BASE64_STANDARD.encode(LOGO)})
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn first_administrator_signs_in_consents_and_signs_out_with_chromium() -> Result<()> {
    let Some(modules) = find_node_modules() else {
        return skip_test("WOAD_NODE_MODULES names no packages of tests/web");
    };
    let Some(chromium) = find_chromium() else {
        return skip_test("Chromium is not installed");
    };
    let fixture = Fixture::new().await?;
    fixture.cluster.register_secret(PASSWORD);
    let application_url = format!("https://127.0.0.1:{}", free_address()?.port());
    let redirect_uri = format!("{application_url}/callback");
    let client = fixture.register_client("application", &redirect_uri, &format!("{application_url}/goodbye")).await?;
    fixture.cluster.ca.issue(&["127.0.0.1"], fixture.dir.path())?;

    let path = format!("/v1/realms/{}", fixture.realm.id);
    fixture.cluster.nodes[2]
        .admin
        .send("PATCH", &path, "application/json", realm_branding().to_string().into())
        .await?
        .expect_status(200)?;

    let administrator = json!({"user_name": "root", "email": "root@example.org", "given": "Rut", "family": "Okoye"});
    let administrators = format!("{path}/administrators");
    let created =
        fixture.cluster.nodes[1].admin.post(&administrators, &administrator).await?.expect_status(201)?.json()?;
    let link = created.get("url").and_then(Value::as_str).context("no link")?;

    let path = format!("{path}/users/{}/password", fixture.user.id);
    let temporary = json!({"password": TEMPORARY_PASSWORD, "temporary": true}).to_string();
    fixture.cluster.nodes[0]
        .admin
        .send("PUT", &path, "application/json", temporary.into())
        .await?
        .expect_status(204)?;
    fixture.cluster.register_secret(TEMPORARY_PASSWORD);

    let input = json!({
        "new_user": fixture.user.user_name,
        "temporary": TEMPORARY_PASSWORD,
        "chromium": chromium,
        "issuer": fixture.realm.issuer,
        "application": application_url,
        "server": fixture.dir.path(),
        "client_id": client.id,
        "redirect_uri": redirect_uri,
        "scope": "openid profile email offline_access",
        "challenge": CHALLENGE,
        "link": link,
        "user": "root",
        "password": PASSWORD,
        "artifacts": create_artifacts_dir("chromium")?,
    });
    let output = ExternalProgram::node(&modules, "chromium.mjs")
        .run_interactive(&input, &fixture.load_balancer, TIMEOUT)
        .await?;
    let screenshots = output["screenshots"].as_array().context("no screenshots")?;
    ensure!(screenshots.len() >= woad_tests::quick_or_full(9, 27), "{} screenshots", screenshots.len());
    println!("screenshots: {}", create_artifacts_dir("chromium")?.display());
    fixture.finish().await
}
