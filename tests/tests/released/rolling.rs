//! Tests a complete rolling upgrade under load, as an operator performs it: upgrade, roll back to the previous version,
//! upgrade again, and finalise.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::json;
use tempfile::TempDir;
use woad_tests::{Cluster, Leader, Site, eventually, exchange, program};

use crate::load::Load;
use crate::{last_release, woadctl};

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the last release's program: make upgrade-check"]
async fn a_cluster_is_upgraded_and_put_back_and_upgraded_again_and_nobody_notices() -> Result<()> {
    let old = last_release()?;
    let sites = (0..3).map(|_| Ok(Site { program: Some(old.clone()), ..Site::loopback()? }));
    let folder = TempDir::with_prefix("woad-rolling-")?;
    let mut cluster = Cluster::at(sites.collect::<Result<_>>()?, 3, folder.path()).await?;
    let realm = cluster.realm(0, json!({})).await?;
    let client = cluster.client(0, &realm, "job").await?;
    let load = Load::start(&cluster, &realm, &client).await?;

    exchange(&mut cluster, None, Leader::First).await?;
    load.unharmed("after the upgrade that began with the leader")?;
    exchange(&mut cluster, Some(&old), Leader::Last).await?;
    load.unharmed("back at the version before")?;
    exchange(&mut cluster, None, Leader::Last).await?;
    load.unharmed("after the upgrade that ended with the leader")?;

    let raised = eventually("the upgrade is finalised", Duration::from_secs(20), async || {
        let answer = cluster.node(2).ok()?.admin.order("/v1/cluster/upgrade/finalise").await.ok()?;
        answer.expect(200).ok()?.json().ok()
    });
    let level = raised.await?.0["level"].clone();
    ensure!(level.as_u64() > Some(3), "{level}");
    let promised = load.stop().await?;
    println!("nothing of this was lost, and nothing failed twice: {promised}");
    cluster.finish().await
}

/// Replaces a binary with another one, as a package does.
fn install(program: &Path, place: &Path) -> Result<()> {
    let new = place.with_extension("new");
    std::fs::copy(program, &new).with_context(|| new.display().to_string())?;
    Ok(std::fs::rename(new, place)?)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the last release's program: make upgrade-check"]
async fn one_command_restarts_the_nodes_of_the_last_release_as_the_installed_program() -> Result<()> {
    let folder = TempDir::with_prefix("woad-installed-")?;
    let installed = folder.path().join("woad");
    install(&last_release()?, &installed)?;
    let sites = (0..3).map(|_| Ok(Site { program: Some(installed.clone()), ..Site::loopback()? }));
    let cluster = Cluster::at(sites.collect::<Result<_>>()?, 3, folder.path()).await?;
    let realm = cluster.realm(0, json!({})).await?;
    let client = cluster.client(0, &realm, "job").await?;
    let load = Load::start(&cluster, &realm, &client).await?;

    install(&program("woad")?, &installed)?;
    let today = env!("CARGO_PKG_VERSION");
    let status = woadctl(cluster.node(1)?, &["cluster", "status"])?;
    ensure!(
        status.contains("INSTALLED, BUT NOT RUNNING YET") && status.contains(&format!("node 1: {today}")),
        "{status}"
    );
    let said = tokio::task::block_in_place(|| woadctl(cluster.node(1)?, &["upgrade", "run", "--yes"]))?;
    ensure!(said.starts_with(&format!("all nodes run version {today}.")), "{said}");
    load.stop().await?;
    cluster.finish().await
}
