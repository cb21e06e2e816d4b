//! Tests second factors with Chromium, and how they appear in tokens and in `woadctl`.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};
use woad_tests::{
    Application, Browser, Endpoint, Foreign, Kind, Node, Tokens, artifacts, node_modules, not_exercised, program, tools,
};

use crate::chromium;
use crate::world::World;

const PATIENCE: Duration = Duration::from_secs(110);

fn claims(token: &str) -> Result<Value> {
    Ok(serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(token.split('.').nth(1).context("no JWT")?)?)?)
}

pub(crate) fn woadctl(node: &Node, words: &[&str]) -> Result<String> {
    let (program, socket) = (program("woadctl")?, node.data().join("woad.sock"));
    tools::run(&program.to_string_lossy(), &[&["--socket", &socket.to_string_lossy()], words].concat())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_app_and_a_passkey_are_added_used_and_lost_with_chromium() -> Result<()> {
    let (Some(modules), Some(chromium)) = (node_modules(), chromium::program()) else {
        return not_exercised("Chromium or the packages of tests/web are not installed");
    };
    let mut world = World::new().await?;
    let person = world.person.clone();
    let asked = json!({
        "chromium": chromium,
        "issuer": world.realm.issuer,
        "user": person.user_name,
        "password": person.password,
        "artifacts": artifacts("factors")?,
    });
    let saw = Foreign::node(&modules, "factors.mjs").converse(&asked, &world.gate, PATIENCE).await?;
    let secrets: Vec<String> = serde_json::from_value(saw["secrets"].clone())?;
    for secret in &secrets {
        world.cluster.secret(secret);
    }

    // A used recovery code stays used after a leader change.
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    world.cluster.node_mut(leader)?.kill().await?;
    let others: Vec<usize> = (0..3).filter(|place| *place != leader).collect();
    let node = &world.cluster.nodes[world.cluster.leader(&others).await?];
    let at = Endpoint::behind_proxy(node.https_address, world.cluster.authority.pem(), &world.realm.issuer)?;
    let portal = Application::register(&node.admin, &world.realm, "portal", Kind::Public).await?;
    let mut browser = Browser::at(&at, &world.realm.issuer);
    let page = portal.visit(&mut browser, &person, "openid").await?;
    let page = browser.submit(&page.form("recovery")?.with("recovery", &secrets[5])).await?;
    ensure!(page.answer()?.status == 403, "a recovery code counts twice");
    let page = browser.submit(&page.form("recovery")?.with("recovery", &secrets[1])).await?;
    let code = portal.code_in(&browser.approve(page).await?)?;
    let id = claims(&Tokens::of(portal.redeem(&at, &code).await?)?.id)?;
    ensure!(id["acr"] == "https://refeds.org/profile/mfa" && id["amr"] == json!(["pwd", "otp"]), "{id}");

    let listed = woadctl(node, &["user", "factors", &world.realm.id, &person.user_name])?;
    ensure!(listed.contains("Laptop") && listed.contains("8 recovery codes left"), "{listed}");
    woadctl(node, &["user", "factors", &world.realm.id, &person.user_name, "--reset", "--yes"])?;
    portal.code(&mut Browser::at(&at, &world.realm.issuer), &person, "openid").await?;
    world.cluster.node_mut(leader)?.start(None)?;
    world.cluster.node_mut(leader)?.ready().await?;
    world.finish().await
}
