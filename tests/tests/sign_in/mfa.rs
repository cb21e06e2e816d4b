//! Tests second factors with Chromium, and how they appear in tokens and in `woadctl`.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_tests::{
    Browser, ClientType, ExternalProgram, HttpsEndpoint, Node, TestApplication, TokenSet, create_artifacts_dir,
    find_chromium, find_node_modules, find_program, skip_test, tools,
};

use crate::fixture::Fixture;

const TIMEOUT: Duration = Duration::from_secs(110);

fn decode_claims(token: &str) -> Result<Value> {
    Ok(serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(1).context("no JWT")?)?)?)
}

pub(crate) fn woadctl(node: &Node, args: &[&str]) -> Result<String> {
    let program = find_program("woadctl")?;
    let socket = node.data_dir().join("woad.sock");
    tools::run(&program.to_string_lossy(), &[&["--socket", &socket.to_string_lossy()], args].concat())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn totp_app_and_passkey_are_added_used_and_lost_with_chromium() -> Result<()> {
    let (Some(modules), Some(chromium)) = (find_node_modules(), find_chromium()) else {
        return skip_test("Chromium or the packages of tests/web are not installed");
    };
    let mut fixture = Fixture::new().await?;
    let user = fixture.user.clone();
    let node = &fixture.cluster.nodes[0];
    let portal = TestApplication::register(&node.admin, &fixture.realm, "portal", ClientType::Public).await?;
    woadctl(node, &["realm", "update", &fixture.realm.id, "--trusted-device-days", "7"])?;
    let link = woadctl(node, &["user", "password-link", "create", &fixture.realm.id, &user.user_name])?;
    let input = json!({
        "chromium": chromium,
        "issuer": fixture.realm.issuer,
        "user": user.user_name,
        "password": user.password,
        "password_link": link.split_whitespace().find(|word| word.contains("/link/")).context("no link")?,
        "mfa_request": portal.authorization_url("openid", &[("acr_values", "https://refeds.org/profile/mfa")]),
        "artifacts": create_artifacts_dir("factors")?,
    });
    let output =
        ExternalProgram::node(&modules, "factors.mjs").run_interactive(&input, &fixture.load_balancer, TIMEOUT).await?;
    let secrets: Vec<String> = serde_json::from_value(output["secrets"].clone())?;
    for secret in &secrets {
        fixture.cluster.register_secret(secret);
    }

    // A used recovery code stays used after a leader change.
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    fixture.cluster.node_mut(leader)?.kill().await?;
    let others: Vec<usize> = (0..3).filter(|index| *index != leader).collect();
    let node = &fixture.cluster.nodes[fixture.cluster.wait_for_leader(&others).await?];
    let endpoint = HttpsEndpoint::behind_proxy(node.https_address, fixture.cluster.ca.pem(), &fixture.realm.issuer)?;
    let mut browser = Browser::for_node(&endpoint, &fixture.realm.issuer);
    let page = portal.run_authorization_flow(&mut browser, &user, "openid").await?;
    let page = browser.submit(&page.form("recovery")?.with("recovery", &secrets[5])).await?;
    ensure!(page.response()?.status == 403, "a recovery code was accepted twice");
    let page = browser.submit(&page.form("recovery")?.with("recovery", &secrets[1])).await?;
    let code = portal.extract_code(&browser.approve_consent(page).await?)?;
    let id = decode_claims(&TokenSet::from_response(portal.redeem_code(&endpoint, &code).await?)?.id_token)?;
    ensure!(id["acr"] == "https://refeds.org/profile/mfa" && id["amr"] == json!(["pwd", "otp"]), "{id}");

    let listed = woadctl(node, &["user", "factor", "list", &fixture.realm.id, &user.user_name])?;
    ensure!(listed.contains("Laptop") && listed.contains("8 recovery codes left"), "{listed}");
    woadctl(node, &["user", "factor", "reset", &fixture.realm.id, &user.user_name, "--yes"])?;
    portal.obtain_code(&mut Browser::for_node(&endpoint, &fixture.realm.issuer), &user, "openid").await?;
    fixture.cluster.node_mut(leader)?.start(None)?;
    fixture.cluster.node_mut(leader)?.wait_until_ready().await?;
    fixture.finish().await
}
