use std::process::Command;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::{Cluster, Node, eventually, program};

/// A member is considered unresponsive after three seconds; the rest is a margin for busy machines.
const NOTICED: Duration = Duration::from_secs(30);

/// Runs `woadctl` against a node and returns its standard output and exit code.
fn told(node: &Node, words: &[&str]) -> Result<(String, Option<i32>)> {
    let output =
        Command::new(program("woadctl")?).arg("--socket").arg(node.data().join("woad.sock")).args(words).output()?;
    Ok((String::from_utf8(output.stdout)?, output.status.code()))
}

/// Checks that `cluster status`, its JSON output and `cluster doctor` all start with this verdict on a node, and checks
/// their exit codes.
fn check_verdict(node: &Node, verdict: &str, exit: i32) -> Result<()> {
    let (text, code) = told(node, &["cluster", "status"])?;
    ensure!(text.starts_with(verdict) && code == Some(exit), "the status says {text}, exit status {code:?}");
    let (json, _) = told(node, &["--output", "json", "cluster", "status"])?;
    let status: Value = serde_json::from_str(&json)?;
    let summary = status["health"]["summary"].as_str().context("no summary")?;
    ensure!(summary.starts_with(verdict), "in JSON: {summary}");
    let (advice, code) = told(node, &["cluster", "doctor"])?;
    ensure!(advice.starts_with(verdict) && code == Some(1), "the doctor says {advice}, exit status {code:?}");
    Ok(())
}

/// Waits until each of these nodes reports this verdict in all three forms.
async fn all_say(cluster: &Cluster, places: &[usize], verdict: &str, exit: i32) -> Result<()> {
    for place in places {
        let node = cluster.node(*place)?;
        let mut last = String::new();
        let said = eventually(verdict, NOTICED, async || {
            check_verdict(node, verdict, exit).map_err(|error| last = format!("{error:#}")).ok()
        });
        said.await.with_context(|| format!("node {}: {last}", place + 1))?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn every_node_gives_the_same_verdict_on_the_cluster() -> Result<()> {
    let mut cluster = Cluster::three().await?;
    // The doctor also asks about the custody of the recovery bundle, so its exit code is 1 even in a healthy cluster.
    all_say(&cluster, &[0, 1, 2], "healthy: 3 voters", 0).await?;
    let leader = cluster.leader(&[0, 1, 2]).await?;
    let (first, second) = ((leader + 1) % 3, (leader + 2) % 3);
    cluster.node_mut(first)?.kill().await?;
    all_say(&cluster, &[leader, second], &format!("degraded: node {} has been silent for ", first + 1), 0).await?;
    cluster.node_mut(leader)?.kill().await?;
    all_say(&cluster, &[second], "NO QUORUM: 1 of 3 voters can be reached from here", 1).await?;
    for place in [first, leader] {
        cluster.node_mut(place)?.start(None)?;
    }
    for place in [first, leader] {
        cluster.node_mut(place)?.ready().await?;
    }
    all_say(&cluster, &[0, 1, 2], "healthy: 3 voters", 0).await?;
    cluster.finish().await
}
