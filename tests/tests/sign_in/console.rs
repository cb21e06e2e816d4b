//! An administrator works in the console on three nodes using only the keyboard, while the leader is killed.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{
    Cluster, Foreign, MailSink, Setup, artifacts, eventually, free_address, node_modules, not_exercised, sized,
};

use crate::chromium::{described, program};
use crate::organisation::{Organisation, SSH_KEY, order};

/// At full size, the test visits about two hundred pages.
const PATIENCE: Duration = Duration::from_secs(400);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_administrator_works_by_keyboard_with_chromium_while_the_leader_is_killed() -> Result<()> {
    let Some(modules) = node_modules() else {
        return not_exercised("WOAD_NODE_MODULES names no packages of tests/web");
    };
    let Some(chromium) = program() else {
        return not_exercised("Chromium is not installed");
    };
    let mail_at = free_address()?;
    let mut cluster = Cluster::configured(Setup::default(), &MailSink::section(mail_at)).await?;
    let sink = MailSink::start(mail_at, Duration::ZERO).await?;
    let gate = cluster.gate().await?;
    let realm = cluster.realm_behind(&gate, 0, json!({})).await?;
    let (admin, at) = (cluster.node(0)?.admin.clone(), format!("/v1/realms/{}", realm.id));
    order(&admin, "PATCH", &at, &described()).await?;
    order(&admin, "PATCH", &at, &json!({"settings": {"mail_language": "en"}})).await?;
    let administrator = Organisation::new(&cluster, &realm, &sink).await?.administrator;

    let asked = json!({
        "chromium": chromium,
        "issuer": realm.issuer,
        "user": administrator.user_name,
        "password": administrator.password,
        "certificate": cluster.authority.pem(),
        "ssh_key": SSH_KEY,
        "whole": sized(false, true),
        "artifacts": artifacts("console")?,
    });
    let conversation = Foreign::node(&modules, "console.mjs").converse(&asked, &gate, PATIENCE);
    // Kill the leader as soon as the administrator has created a group, when much of the work is still ahead.
    let accident = async {
        let group = format!("{at}/groups/name:reactor");
        let there = async || order(&admin, "GET", &group, &Value::Null).await.ok();
        eventually("the group is made", PATIENCE, there).await?;
        let leader = cluster.leader(&[0, 1, 2]).await?;
        cluster.node_mut(leader)?.kill().await?;
        anyhow::Ok(leader)
    };
    let (_, leader) = tokio::try_join!(conversation, accident)?;
    cluster.node_mut(leader)?.start(None)?;
    cluster.node_mut(leader)?.ready().await?;

    let found = order(&admin, "GET", &format!("{at}/users?search=vogt"), &Value::Null).await?;
    let zoe = found.pointer("/users/0").context("nobody was added")?;
    ensure!(zoe["active"] == true, "still suspended: {zoe}");
    let members = order(&admin, "GET", &format!("{at}/groups/name:reactor/members"), &Value::Null).await?;
    ensure!(members.to_string().contains(zoe["id"].as_str().context("no id")?), "not in the group: {members}");
    let group = order(&admin, "GET", &format!("{at}/groups/name:reactor"), &Value::Null).await?;
    ensure!(group["description"] == "Who measures neutrons", "{group}");
    let clients = order(&admin, "GET", &format!("{at}/clients"), &Value::Null).await?;
    ensure!(clients.to_string().contains("https://beam.example/callback"), "no application: {clients}");
    ensure!(gate.carried().iter().all(|count| *count > 0), "a node had no part: {:?}", gate.carried());
    cluster.finish().await
}
