//! Tests a complete rolling upgrade under load, as an operator performs it: upgrade, roll back to the previous version,
//! upgrade again, and finalise.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use tempfile::TempDir;
use woad_tests::{Cluster, LeaderOrder, NodeSpec, eventually, find_program, run_rolling_upgrade};

use crate::load::LoadGenerator;
use crate::{last_release_binary, woadctl};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the last release's program: make upgrade-check"]
async fn cluster_is_upgraded_rolled_back_and_upgraded_again_without_failed_requests() -> Result<()> {
    let old = last_release_binary()?;
    let sites = (0..3).map(|_| Ok(NodeSpec { binary: Some(old.clone()), ..NodeSpec::loopback()? }));
    let dir = TempDir::with_prefix("woad-rolling-")?;
    let mut cluster = Cluster::start_from_specs(sites.collect::<Result<_>>()?, 3, dir.path()).await?;
    let realm = cluster.create_realm(0, json!({})).await?;
    let client = cluster.create_client(0, &realm, "job").await?;
    let load = LoadGenerator::start(&cluster, &realm, &client).await?;

    run_rolling_upgrade(&mut cluster, None, LeaderOrder::First).await?;
    load.assert_no_failures("after the upgrade that began with the leader")?;
    run_rolling_upgrade(&mut cluster, Some(&old), LeaderOrder::Last).await?;
    load.assert_no_failures("back at the version before")?;
    run_rolling_upgrade(&mut cluster, None, LeaderOrder::Last).await?;
    load.assert_no_failures("after the upgrade that ended with the leader")?;

    let raised = eventually("the upgrade is finalised", Duration::from_secs(20), async || {
        let response = cluster.node(2).ok()?.admin.post_empty("/v1/cluster/upgrade/finalise").await.ok()?;
        response.expect_status(200).ok()?.json().ok()
    });
    let level = raised.await?.0["level"].clone();
    ensure!(level.as_u64() > Some(3), "{level}");
    let acknowledged = load.stop().await?;
    println!("nothing of this was lost, and nothing failed twice: {acknowledged}");
    cluster.finish().await
}

/// Replaces a binary with another one, as a package does.
fn install(program: &Path, target: &Path) -> Result<()> {
    let new = target.with_extension("new");
    std::fs::copy(program, &new).with_context(|| new.display().to_string())?;
    Ok(std::fs::rename(new, target)?)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the last release's program: make upgrade-check"]
async fn one_command_restarts_nodes_of_the_last_release_with_the_installed_binary() -> Result<()> {
    let dir = TempDir::with_prefix("woad-installed-")?;
    let installed = dir.path().join("woad");
    install(&last_release_binary()?, &installed)?;
    let sites = (0..3).map(|_| Ok(NodeSpec { binary: Some(installed.clone()), ..NodeSpec::loopback()? }));
    let cluster = Cluster::start_from_specs(sites.collect::<Result<_>>()?, 3, dir.path()).await?;
    let realm = cluster.create_realm(0, json!({})).await?;
    let client = cluster.create_client(0, &realm, "job").await?;
    let load = LoadGenerator::start(&cluster, &realm, &client).await?;

    install(&find_program("woad")?, &installed)?;
    let current_version = env!("CARGO_PKG_VERSION");
    let status = woadctl(cluster.node(1)?, &["cluster", "status"])?;
    ensure!(
        status.contains("INSTALLED, BUT NOT RUNNING YET") && status.contains(&format!("node 1: {current_version}")),
        "{status}"
    );
    let output = tokio::task::block_in_place(|| woadctl(cluster.node(1)?, &["upgrade", "run", "--yes"]))?;
    ensure!(output.starts_with(&format!("all nodes run version {current_version}.")), "{output}");
    load.stop().await?;
    cluster.finish().await
}
