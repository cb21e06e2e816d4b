//! An administrator and members of a new realm perform their everyday tasks in Chromium, by visible labels only.

use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{
    Cluster, ClusterSetup, ExternalProgram, PASSWORD, Slapd, SmtpSink, TestCa, WebhookServer, create_artifacts_dir,
    find_chromium, find_node_modules, free_address,
};

use crate::gallery::{TIMEOUT, create_administrator_link};

const INBOX_INTERVAL: Duration = Duration::from_millis(250);

/// Keeps writing the received emails and webhook requests to a file for the script. Returns only if that fails.
async fn publish_inbox(path: &Path, sink: &SmtpSink, receiver: &WebhookServer) -> Result<()> {
    let draft = path.with_extension("new");
    loop {
        let emails: Vec<Value> =
            sink.emails().iter().map(|email| json!({"to": email.to, "body": email.body()})).collect();
        fs::write(&draft, json!({"emails": emails, "requests": receiver.requests()}).to_string())?;
        fs::rename(&draft, path)?;
        tokio::time::sleep(INBOX_INTERVAL).await;
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
#[ignore = "takes several minutes; `make test-console` runs it"]
async fn everyday_tasks_are_done_on_a_new_realm_with_chromium() -> Result<()> {
    let modules = find_node_modules().context("WOAD_NODE_MODULES names no packages of tests/web")?;
    let chromium = find_chromium().context("Chromium is not installed")?;
    let dir = TempDir::new()?;
    let ca = TestCa::with_name("Other servers")?;
    let smtp_address = free_address()?;
    let sink = SmtpSink::start(smtp_address, Duration::ZERO).await?;
    let receiver_address = free_address()?;
    let receiver = WebhookServer::start(receiver_address, &ca, dir.path(), Duration::ZERO).await?;
    let entries = [
        Slapd::user_entry("jonas"),
        Slapd::user_entry("keiko"),
        Slapd::group_entry("optics", [Slapd::user_dn("keiko")]),
    ];
    let slapd = Slapd::start(&entries.concat(), &ca).await?;

    let sections = SmtpSink::config_section(smtp_address) + &ca.outgoing_section(&dir.path().join("ca.pem"))?;
    let cluster = Cluster::start_with_config(ClusterSetup { nodes: 1, ..ClusterSetup::default() }, &sections).await?;
    cluster.register_secret(PASSWORD);
    cluster.register_secret(Slapd::BIND_PASSWORD);
    let load_balancer = cluster.start_load_balancer().await?;
    let realm = cluster.create_realm_behind(&load_balancer, 0, json!({})).await?;

    let inbox = dir.path().join("inbox.json");
    let input = json!({
        "chromium": chromium,
        "artifacts": create_artifacts_dir("gallery/tasks")?,
        "issuer": realm.issuer,
        "administrator_link": create_administrator_link(&cluster, &realm).await?,
        "password": PASSWORD,
        "directory": slapd.source_settings(),
        "webhook_url": format!("https://{receiver_address}/events"),
        "inbox": inbox,
    });
    let script = ExternalProgram::node(&modules, "everyday_tasks.mjs").env("WOAD_FULL", "1");
    tokio::select! {
        result = script.run_interactive(&input, &load_balancer, TIMEOUT) => result.map(drop)?,
        result = publish_inbox(&inbox, &sink, &receiver) => result?,
    }
    cluster.finish().await
}
