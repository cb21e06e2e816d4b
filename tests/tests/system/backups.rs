//! Tests the backup schedule on real nodes: where it may write, and what operators see of it.

use std::fs;
use std::path::Path;
use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Cluster, Node, eventually};

const SETTINGS: &str = "/v1/cluster/settings";
/// Longer than the interval at which a node checks the schedule, or the other nodes' reports about it.
const PATIENCE: Duration = Duration::from_secs(60);

async fn set(node: &Node, schedule: Value) -> Result<(u16, Value)> {
    let body = serde_json::to_vec(&json!({ "backup": schedule }))?;
    let answer = node.admin.send("PATCH", SETTINGS, "application/json", body.into()).await?;
    Ok((answer.status, answer.json()?))
}

fn finding<'a>(status: &'a Value, code: &str) -> Option<&'a str> {
    let findings = status.pointer("/health/findings")?.as_array()?;
    findings.iter().find(|finding| finding.get("code").is_some_and(|found| found == code))?.get("what")?.as_str()
}

fn files(folder: &Path) -> Result<usize> {
    Ok(fs::read_dir(folder)?.count())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_schedule_writes_to_the_place_that_all_nodes_see_and_to_no_other() -> Result<()> {
    let cluster = Cluster::three().await?;
    let all = [cluster.node(0)?, cluster.node(1)?, cluster.node(2)?];
    for node in all {
        // Under `/proc/self/cwd`, the same path is a different directory on each node.
        fs::create_dir(node.config().with_file_name("own"))?;
    }
    let (status, refused) = set(all[1], json!({ "to": "/proc/self/cwd/own" })).await?;
    ensure!(status == 422 && refused["detail"].to_string().contains("another folder on node"), "{status}: {refused}");
    let (status, refused) = set(all[1], json!({ "to": "/proc/self/cwd/missing" })).await?;
    ensure!(status == 422, "{status}: {refused}");
    ensure!(all[0].admin.show(SETTINGS).await?["settings"]["backup"].is_null());

    let shared = tempfile::tempdir()?;
    let (place, away) = (shared.path().join("backups"), shared.path().join("away"));
    fs::create_dir(&place)?;
    let (status, set) = set(all[1], json!({ "to": place, "every_seconds": 3600, "ship_log_seconds": 1 })).await?;
    ensure!(status == 200, "{status}: {set}");
    // Every node reports the same status, whichever one creates the backups.
    let mut saved = 0;
    for node in all {
        let told = eventually("a verified backup and log behind it", PATIENCE, async || {
            let told = node.status().await.ok()?["backups"].take();
            let is_done = told["verified_ms"].is_u64() && told["complete_ms"].is_u64() && told["saved_ms"].is_u64();
            is_done.then_some(told)
        });
        saved = saved.max(told.await?.0["saved_index"].as_u64().unwrap_or_default());
    }
    ensure!(saved > 0);
    let has_metric = async |node: &woad_tests::Node, name: &str| {
        let metrics = node.admin.get("/metrics").await.ok()?.body;
        metrics.lines().find_map(|line| line.strip_prefix(name)).filter(|value| *value != " 0").map(drop)
    };
    let verified = async || has_metric(all[2], "woad_backup_verified_timestamp_seconds").await;
    eventually("the metric shows the verified backup", PATIENCE, verified).await?;
    ensure!(all[0].admin.show(SETTINGS).await?["settings"]["backup"]["mark"] != "", "the place is not known again");

    // An unmounted disk leaves an empty directory.
    fs::rename(&place, &away)?;
    fs::create_dir(&place)?;
    for node in all {
        let told = async || finding(&node.status().await.ok()?, "log-not-saved").map(str::to_owned);
        let (told, _) = eventually("the missing disk is told", PATIENCE, told).await?;
        ensure!(told.contains("woad-backups.json"), "{told}");
    }
    ensure!(files(&place)? == 0, "something was written to another disk");
    let failing = async || has_metric(all[0], r#"woad_backup_failing{what="log"}"#).await;
    eventually("the metric shows the failure", PATIENCE, failing).await?;
    fs::remove_dir(&place)?;
    fs::rename(&away, &place)?;
    for node in all {
        let is_over = async || (node.status().await.ok()?["health"]["condition"] == "healthy").then_some(());
        eventually("it is over", PATIENCE, is_over).await?;
    }
    cluster.finish().await
}
