use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::{Cluster, Node, eventually, find_program};

/// A member is considered unresponsive after three seconds; the rest is a margin for busy machines.
const DETECTION_TIMEOUT: Duration = Duration::from_secs(30);

/// Runs `woadctl` against a node and returns its standard output and exit code.
fn run_woadctl(node: &Node, args: &[&str]) -> Result<(String, Option<i32>)> {
    let output = Command::new(find_program("woadctl")?)
        .arg("--socket")
        .arg(node.data_dir().join("woad.sock"))
        .args(args)
        .output()?;
    Ok((String::from_utf8(output.stdout)?, output.status.code()))
}

/// Checks that `cluster status`, its JSON output and `cluster doctor` all start with this verdict on a node, and checks
/// their exit codes.
fn check_verdict(node: &Node, verdict: &str, exit_code: i32) -> Result<()> {
    let (text, code) = run_woadctl(node, &["cluster", "status"])?;
    ensure!(
        text.starts_with(verdict) && code == Some(exit_code),
        "cluster status printed {text}, exit status {code:?}"
    );
    let (json, _) = run_woadctl(node, &["--output", "json", "cluster", "status"])?;
    let status: Value = serde_json::from_str(&json)?;
    let summary = status["health"]["summary"].as_str().context("no summary")?;
    ensure!(summary.starts_with(verdict), "unexpected summary in JSON: {summary}");
    let (advice, code) = run_woadctl(node, &["cluster", "doctor"])?;
    ensure!(advice.starts_with(verdict) && code == Some(1), "cluster doctor printed {advice}, exit status {code:?}");
    Ok(())
}

/// Waits until each of these nodes reports this verdict in all three forms.
async fn wait_for_verdict(cluster: &Cluster, indices: &[usize], verdict: &str, exit_code: i32) -> Result<()> {
    for index in indices {
        let node = cluster.node(*index)?;
        let mut last_error = String::new();
        let wait = eventually(verdict, DETECTION_TIMEOUT, async || {
            check_verdict(node, verdict, exit_code).map_err(|error| last_error = format!("{error:#}")).ok()
        });
        wait.await.with_context(|| format!("node {}: {last_error}", index + 1))?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_node_reports_the_same_cluster_health() -> Result<()> {
    let mut cluster = Cluster::start_three_nodes().await?;
    // The doctor also asks about the custody of the recovery bundle, so its exit code is 1 even in a healthy cluster.
    wait_for_verdict(&cluster, &[0, 1, 2], "healthy: 3 voters", 0).await?;
    let leader = cluster.wait_for_leader(&[0, 1, 2]).await?;
    let first = (leader + 1) % 3;
    let second = (leader + 2) % 3;
    cluster.node_mut(first)?.kill().await?;
    wait_for_verdict(&cluster, &[leader, second], &format!("degraded: node {} has been silent for ", first + 1), 0)
        .await?;
    cluster.node_mut(leader)?.kill().await?;
    wait_for_verdict(&cluster, &[second], "NO QUORUM: 1 of 3 voters can be reached from here", 1).await?;
    for index in [first, leader] {
        cluster.node_mut(index)?.start(None)?;
    }
    for index in [first, leader] {
        cluster.node_mut(index)?.wait_until_ready().await?;
    }
    wait_for_verdict(&cluster, &[0, 1, 2], "healthy: 3 voters", 0).await?;
    cluster.finish().await
}
