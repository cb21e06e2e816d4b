//! An administrator works in the console on three nodes using only the keyboard, while the leader is killed.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{
    Cluster, ClusterSetup, ExternalProgram, SmtpSink, create_artifacts_dir, eventually, find_chromium,
    find_node_modules, free_address, is_full_run, skip_test,
};

use crate::chromium::realm_branding;
use crate::sample_organisation::{Organisation, SSH_KEY, call_admin};

/// At full size, the test visits about two hundred pages.
const TIMEOUT: Duration = Duration::from_secs(800);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn administrator_works_by_keyboard_with_chromium_while_the_leader_is_killed() -> Result<()> {
    let Some(modules) = find_node_modules() else {
        return skip_test("WOAD_NODE_MODULES names no packages of tests/web");
    };
    let Some(chromium) = find_chromium() else {
        return skip_test("Chromium is not installed");
    };
    let smtp_address = free_address()?;
    let mut cluster =
        Cluster::start_with_config(ClusterSetup::default(), &SmtpSink::config_section(smtp_address)).await?;
    let sink = SmtpSink::start(smtp_address, Duration::ZERO).await?;
    let gate = cluster.start_load_balancer().await?;
    let realm = cluster.create_realm_behind(&gate, 0, json!({})).await?;
    let admin = cluster.node(0)?.admin.clone();
    let realm_path = format!("/v1/realms/{}", realm.id);
    call_admin(&admin, "PATCH", &realm_path, &realm_branding()).await?;
    call_admin(&admin, "PATCH", &realm_path, &json!({"settings": {"mail_language": "en"}})).await?;
    let administrator = Organisation::new(&cluster, &realm, &sink).await?.administrator;

    let input = json!({
        "chromium": chromium,
        "issuer": realm.issuer,
        "user": administrator.user_name,
        "password": administrator.password,
        "certificate": cluster.ca.pem(),
        "ssh_key": SSH_KEY,
        "whole": is_full_run(),
        "artifacts": create_artifacts_dir("console")?,
    });
    let conversation = ExternalProgram::node(&modules, "console.mjs").run_interactive(&input, &gate, TIMEOUT);
    // Kill the leader as soon as the administrator has created a group, when much of the work is still ahead.
    let kill_leader = async {
        let group = format!("{realm_path}/groups/name:reactor");
        let group_exists = async || call_admin(&admin, "GET", &group, &Value::Null).await.ok();
        eventually("the group is made", TIMEOUT, group_exists).await?;
        let leader = cluster.wait_for_leader(&[0, 1, 2]).await?;
        cluster.node_mut(leader)?.kill().await?;
        anyhow::Ok(leader)
    };
    let (_, leader) = tokio::try_join!(conversation, kill_leader)?;
    cluster.node_mut(leader)?.start(None)?;
    cluster.node_mut(leader)?.wait_until_ready().await?;

    let results = call_admin(&admin, "GET", &format!("{realm_path}/users?search=vogt"), &Value::Null).await?;
    let zoe = results.pointer("/users/0").context("no user was added")?;
    ensure!(zoe["active"] == true, "still suspended: {zoe}");
    let members = call_admin(&admin, "GET", &format!("{realm_path}/groups/name:reactor/members"), &Value::Null).await?;
    ensure!(members.to_string().contains(zoe["id"].as_str().context("no id")?), "not in the group: {members}");
    let group = call_admin(&admin, "GET", &format!("{realm_path}/groups/name:reactor"), &Value::Null).await?;
    ensure!(group["description"] == "Who measures neutrons", "{group}");
    let clients = call_admin(&admin, "GET", &format!("{realm_path}/clients"), &Value::Null).await?;
    ensure!(clients.to_string().contains("https://beam.example/callback"), "the client was not created: {clients}");
    ensure!(
        gate.connection_counts().iter().all(|count| *count > 0),
        "a node received no connections: {:?}",
        gate.connection_counts()
    );
    cluster.finish().await
}
