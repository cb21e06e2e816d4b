//! Tests the data directory and the backup of a released node: all their data is still there, and the cluster level can
//! be raised.

use std::path::Path;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use tempfile::TempDir;
use woad_tests::{Cluster, Endpoint, FalseClock, Node, Site, not_exercised};

use crate::facts::Facts;
use crate::{RELEASES, folder, woadctl};

fn unpack(release: &str, archive: &str, to: &Path) -> Result<()> {
    let archive = folder(release).join(archive);
    let unpacked = Command::new("tar").arg("xzf").arg(&archive).arg("-C").arg(to).status()?;
    ensure!(unpacked.success(), "{} can't be unpacked", archive.display());
    Ok(())
}

fn applies_its_export(node: &Node, realm: &str, file: &Path) -> Result<()> {
    std::fs::write(file, woadctl(node, &["config", "export", realm])?)?;
    let done = woadctl(node, &["config", "apply", realm, "--file", &file.to_string_lossy()])?;
    ensure!(done == "nothing to change\n", "{done}");
    Ok(())
}

/// Returns an endpoint for the release's realm on the first node.
fn endpoint(cluster: &Cluster, facts: &Facts) -> Result<Endpoint> {
    Endpoint::behind_proxy(cluster.node(0)?.https_address, cluster.authority.pem(), &facts.text("/issuer")?)
}

/// Raises the cluster level, and checks that a feature which needs the second level works afterwards.
async fn rises(node: &Node, backups: &Path) -> Result<()> {
    std::fs::create_dir(backups)?;
    let plan = node.admin.show("/v1/cluster/upgrade").await?;
    ensure!(plan["possible"] == plan["newest"], "{plan}");
    let schedule = ["settings", "set", &format!("backup.to={}", backups.display())];
    if plan["level"] == 1 {
        ensure!(woadctl(node, &["upgrade", "plan"])?.contains("woadctl upgrade finalise"));
        let refused = woadctl(node, &schedule).err().context("settings of a newer level were written")?.to_string();
        ensure!(refused.contains("run `woadctl upgrade finalise`"), "{refused}");
    }
    let raised = format!("the cluster is at level {}\n", plan["newest"]);
    ensure!(woadctl(node, &["upgrade", "finalise", "--yes"])? == raised);
    ensure!(woadctl(node, &["upgrade", "finalise"])? == raised, "said again, it asks for nothing and changes nothing");
    ensure!(woadctl(node, &schedule)?.starts_with("version 1, "));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_released_data_folder_opens_whole_and_its_level_rises() -> Result<()> {
    for release in RELEASES {
        let copy = TempDir::with_prefix("woad-released-")?;
        unpack(release, "data.tar.gz", copy.path())?;
        let facts = Facts::of(release)?;
        let mut site = Site { data: Some(copy.path().join("data")), ..Site::loopback()? };
        let clock_offset = facts.its_day()?;
        if !site.behind_false_clock(&FalseClock::By(clock_offset)) {
            return not_exercised("libfaketime is missing");
        }
        let mut cluster = Cluster::asleep(site).await?;
        let at = endpoint(&cluster, &facts)?;
        cluster.node_mut(0)?.start(None)?;
        cluster.node_mut(0)?.ready().await?;
        facts.has_everything(cluster.node(0)?, &at, true).await.context(release)?;
        facts.serves(&at).await.context(release)?;
        facts.serves_what_ends(&at).await.context(release)?;
        facts.has_what_0_3_added(cluster.node(0)?, &at, clock_offset).await.context(release)?;
        rises(cluster.node(0)?, &copy.path().join("backups")).await.context(release)?;
        applies_its_export(cluster.node(0)?, &facts.text("/realm")?, &copy.path().join("realm.yaml"))
            .context(release)?;

        // Restart with the real clock: years may have passed since the recording.
        cluster.node_mut(0)?.terminate().await?;
        cluster.node_mut(0)?.site.behind_true_clock();
        cluster.node_mut(0)?.start(None)?;
        cluster.node_mut(0)?.ready().await?;
        facts.has_everything(cluster.node(0)?, &at, false).await.context(release)?;
        facts.serves(&at).await.context(release)?;
        cluster.finish().await?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_released_backup_comes_back_whole() -> Result<()> {
    for release in RELEASES.into_iter().filter(|release| folder(release).join("backup.tar.gz").exists()) {
        let copy = TempDir::with_prefix("woad-released-")?;
        unpack(release, "backup.tar.gz", copy.path())?;
        let facts = Facts::of(release)?;
        let mut site = Site { data: Some(copy.path().join("data")), ..Site::loopback()? };
        let clock_offset = facts.its_day()?;
        if !site.behind_false_clock(&FalseClock::By(clock_offset)) {
            return not_exercised("libfaketime is missing");
        }
        let mut cluster = Cluster::asleep(site).await?;
        let of = |name: &str| copy.path().join(name).display().to_string();
        let (from, bundle, new) = (of("backups"), of("bundle"), of("new-bundle"));
        let words = ["restore", "--yes", "--from", &from, "--bundle", &bundle, "--new-bundle", &new];
        let restored = cluster.node(0)?.run(&words)?;
        ensure!(restored.status.success(), "{}", String::from_utf8_lossy(&restored.stderr));
        let at = endpoint(&cluster, &facts)?;
        cluster.node_mut(0)?.start(None)?;
        cluster.node_mut(0)?.ready().await?;

        let (node, realm) = (cluster.node(0)?, facts.text("/realm")?);
        // Only bob has end dates. He also has a role, so they stay in force and must be in the export.
        let held: Value = serde_json::from_str(&woadctl(node, &["-o", "json", "user", "held-end-dates", &realm])?)?;
        ensure!(held["held"].as_array().is_some_and(Vec::is_empty), "end dates of a user with a role are held: {held}");
        facts.has_everything(node, &at, true).await.context(release)?;
        facts.serves(&at).await.context(release)?;
        facts.serves_what_ends(&at).await.context(release)?;
        facts.has_what_0_3_added(node, &at, clock_offset).await.context(release)?;
        cluster.finish().await?;
    }
    Ok(())
}
