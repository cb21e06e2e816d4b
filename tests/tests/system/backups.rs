//! Tests the backup schedule on real nodes: where it may write, and what operators see of it.

use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Cluster, Node, eventually};

const SETTINGS_PATH: &str = "/v1/cluster/settings";
/// Longer than the interval at which a node checks the schedule, or the other nodes' reports about it.
const TIMEOUT: Duration = Duration::from_secs(60);

async fn set_schedule(node: &Node, schedule: Value) -> Result<(u16, Value)> {
    let body = serde_json::to_vec(&json!({ "backup": schedule }))?;
    let response = node.admin.send("PATCH", SETTINGS_PATH, "application/json", body.into()).await?;
    Ok((response.status, response.json()?))
}

fn find_health_finding<'a>(status: &'a Value, code: &str) -> Option<&'a str> {
    let findings = status.pointer("/health/findings")?.as_array()?;
    findings
        .iter()
        .find(|finding| finding.get("code").is_some_and(|finding_code| finding_code == code))?
        .get("what")?
        .as_str()
}

fn count_files(dir: &Path) -> Result<usize> {
    Ok(fs::read_dir(dir)?.count())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn schedule_writes_only_to_a_target_that_all_nodes_share() -> Result<()> {
    let cluster = Cluster::start_three_nodes().await?;
    let nodes = [cluster.node(0)?, cluster.node(1)?, cluster.node(2)?];
    for node in nodes {
        // Under `/proc/self/cwd`, the same path is a different directory on each node.
        fs::create_dir(node.config_path().with_file_name("own"))?;
    }
    let (status, problem) = set_schedule(nodes[1], json!({ "to": "/proc/self/cwd/own" })).await?;
    ensure!(
        status == 422 && problem["detail"].to_string().contains("a different directory on node"),
        "{status}: {problem}"
    );
    let (status, problem) = set_schedule(nodes[1], json!({ "to": "/proc/self/cwd/missing" })).await?;
    ensure!(status == 422, "{status}: {problem}");
    ensure!(nodes[0].admin.get_json(SETTINGS_PATH).await?["settings"]["backup"].is_null());

    let shared = tempfile::tempdir()?;
    let target = shared.path().join("backups");
    let unmounted = shared.path().join("away");
    fs::create_dir(&target)?;
    let (status, updated) =
        set_schedule(nodes[1], json!({ "to": target, "every_seconds": 3600, "ship_log_seconds": 1 })).await?;
    ensure!(status == 200, "{status}: {updated}");
    // Every node reports the same status, whichever one creates the backups.
    let mut saved = 0;
    for node in nodes {
        let reported = eventually("a verified backup and log behind it", TIMEOUT, async || {
            let reported = node.status().await.ok()?["backups"].take();
            let is_done =
                reported["verified_ms"].is_u64() && reported["complete_ms"].is_u64() && reported["saved_ms"].is_u64();
            is_done.then_some(reported)
        });
        saved = saved.max(reported.await?.0["saved_index"].as_u64().unwrap_or_default());
    }
    ensure!(saved > 0);
    let has_metric = async |node: &woad_tests::Node, name: &str| {
        let metrics = node.admin.get("/metrics").await.ok()?.body;
        metrics.lines().find_map(|line| line.strip_prefix(name)).filter(|value| *value != " 0").map(drop)
    };
    let is_verified = async || has_metric(nodes[2], "woad_backup_verified_timestamp_seconds").await;
    eventually("the metric shows the verified backup", TIMEOUT, is_verified).await?;
    ensure!(
        nodes[0].admin.get_json(SETTINGS_PATH).await?["settings"]["backup"]["mark"] != "",
        "the backup target's marker was not recorded"
    );

    // An unmounted disk leaves an empty directory.
    fs::rename(&target, &unmounted)?;
    fs::create_dir(&target)?;
    for node in nodes {
        let find_finding = async || find_health_finding(&node.status().await.ok()?, "log-not-saved").map(str::to_owned);
        let (reported, _) = eventually("the missing disk is told", TIMEOUT, find_finding).await?;
        ensure!(reported.contains("woad-backups.json"), "{reported}");
    }
    ensure!(count_files(&target)? == 0, "something was written to another disk");
    let is_failing = async || has_metric(nodes[0], r#"woad_backup_failing{what="log"}"#).await;
    eventually("the metric shows the failure", TIMEOUT, is_failing).await?;
    fs::remove_dir(&target)?;
    fs::rename(&unmounted, &target)?;
    for node in nodes {
        let is_healthy = async || (node.status().await.ok()?["health"]["condition"] == "healthy").then_some(());
        eventually("the node is healthy again", TIMEOUT, is_healthy).await?;
    }
    cluster.finish().await
}
