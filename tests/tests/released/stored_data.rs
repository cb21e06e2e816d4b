//! Tests the data directory and the backup of a released node: all their data is still there, and the cluster level can
//! be raised.

use std::path::Path;
use std::process::Command;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use tempfile::TempDir;
use woad_tests::{Cluster, FakeClock, HttpsEndpoint, Node, NodeSpec, skip_test};

use crate::facts::{NodeDate, ReleaseFacts};
use crate::{RELEASES, release_dir, woadctl};

fn unpack(release: &str, archive: &str, to: &Path) -> Result<()> {
    let archive = release_dir(release).join(archive);
    let unpacked = Command::new("tar").arg("xzf").arg(&archive).arg("-C").arg(to).status()?;
    ensure!(unpacked.success(), "cannot unpack {}", archive.display());
    Ok(())
}

fn assert_export_applies_cleanly(node: &Node, realm: &str, file: &Path) -> Result<()> {
    std::fs::write(file, woadctl(node, &["config", "export", realm])?)?;
    let output = woadctl(node, &["config", "apply", realm, "--file", &file.to_string_lossy()])?;
    ensure!(output == "nothing to change\n", "{output}");
    Ok(())
}

/// Returns an endpoint for the release's realm on the first node.
fn realm_endpoint(cluster: &Cluster, facts: &ReleaseFacts) -> Result<HttpsEndpoint> {
    HttpsEndpoint::behind_proxy(cluster.node(0)?.https_address, cluster.ca.pem(), &facts.get_string("/issuer")?)
}

/// Raises the cluster level, and checks that a feature which needs the second level works afterwards.
async fn raise_level(node: &Node, backups: &Path) -> Result<()> {
    std::fs::create_dir(backups)?;
    let plan = node.admin.get_json("/v1/cluster/upgrade").await?;
    ensure!(plan["possible"] == plan["newest"], "{plan}");
    let schedule = ["settings", "set", &format!("backup.to={}", backups.display())];
    if plan["level"] == 1 {
        ensure!(woadctl(node, &["upgrade", "plan"])?.contains("woadctl upgrade finalise"));
        let message = woadctl(node, &schedule).err().context("settings of a newer level were written")?.to_string();
        ensure!(message.contains("run `woadctl upgrade finalise`"), "{message}");
    }
    let raised = format!("the cluster is at level {}\n", plan["newest"]);
    ensure!(woadctl(node, &["upgrade", "finalise", "--yes"])? == raised);
    ensure!(
        woadctl(node, &["upgrade", "finalise"])? == raised,
        "repeating the command must not prompt or change anything"
    );
    ensure!(woadctl(node, &schedule)?.starts_with("version 1, "));
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn released_data_directory_opens_intact_and_its_level_can_be_raised() -> Result<()> {
    for release in RELEASES {
        let copy = TempDir::with_prefix("woad-released-")?;
        unpack(release, "data.tar.gz", copy.path())?;
        let facts = ReleaseFacts::load(release)?;
        let mut site = NodeSpec { data_dir: Some(copy.path().join("data")), ..NodeSpec::loopback()? };
        let clock_offset = facts.recording_day_offset()?;
        if !site.use_fake_clock(&FakeClock::OffsetSeconds(clock_offset)) {
            return skip_test("libfaketime is missing");
        }
        let mut cluster = Cluster::prepare_single_node(site).await?;
        let endpoint = realm_endpoint(&cluster, &facts)?;
        cluster.node_mut(0)?.start(None)?;
        cluster.node_mut(0)?.wait_until_ready().await?;
        facts.check_records(cluster.node(0)?, &endpoint, NodeDate::RecordingDay).await.context(release)?;
        facts.check_authentication(&endpoint).await.context(release)?;
        facts.check_expiring_credentials(&endpoint).await.context(release)?;
        facts.check_0_3_features(cluster.node(0)?, &endpoint, clock_offset).await.context(release)?;
        raise_level(cluster.node(0)?, &copy.path().join("backups")).await.context(release)?;
        assert_export_applies_cleanly(cluster.node(0)?, &facts.get_string("/realm")?, &copy.path().join("realm.yaml"))
            .context(release)?;

        // Restart with the real clock: years may have passed since the recording.
        cluster.node_mut(0)?.terminate().await?;
        cluster.node_mut(0)?.spec.use_real_clock();
        cluster.node_mut(0)?.start(None)?;
        cluster.node_mut(0)?.wait_until_ready().await?;
        facts.check_records(cluster.node(0)?, &endpoint, NodeDate::Today).await.context(release)?;
        facts.check_authentication(&endpoint).await.context(release)?;
        cluster.finish().await?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn released_backup_restores_intact() -> Result<()> {
    for release in RELEASES.into_iter().filter(|release| release_dir(release).join("backup.tar.gz").exists()) {
        let copy = TempDir::with_prefix("woad-released-")?;
        unpack(release, "backup.tar.gz", copy.path())?;
        let facts = ReleaseFacts::load(release)?;
        let mut site = NodeSpec { data_dir: Some(copy.path().join("data")), ..NodeSpec::loopback()? };
        let clock_offset = facts.recording_day_offset()?;
        if !site.use_fake_clock(&FakeClock::OffsetSeconds(clock_offset)) {
            return skip_test("libfaketime is missing");
        }
        let mut cluster = Cluster::prepare_single_node(site).await?;
        let path_to = |name: &str| copy.path().join(name).display().to_string();
        let from = path_to("backups");
        let bundle = path_to("bundle");
        let new = path_to("new-bundle");
        let args = ["restore", "--yes", "--from", &from, "--bundle", &bundle, "--new-bundle", &new];
        let restored = cluster.node(0)?.run_command(&args)?;
        ensure!(restored.status.success(), "{}", String::from_utf8_lossy(&restored.stderr));
        let endpoint = realm_endpoint(&cluster, &facts)?;
        cluster.node_mut(0)?.start(None)?;
        cluster.node_mut(0)?.wait_until_ready().await?;

        let node = cluster.node(0)?;
        let realm = facts.get_string("/realm")?;
        // Only bob has end times. He also has a role, so they stay in force and must be in the export.
        let held_end_times: Value =
            serde_json::from_str(&woadctl(node, &["-o", "json", "user", "held-end-dates", &realm])?)?;
        ensure!(
            held_end_times["held"].as_array().is_some_and(Vec::is_empty),
            "end times of a user with a role are held: {held_end_times}"
        );
        facts.check_records(node, &endpoint, NodeDate::RecordingDay).await.context(release)?;
        facts.check_authentication(&endpoint).await.context(release)?;
        facts.check_expiring_credentials(&endpoint).await.context(release)?;
        facts.check_0_3_features(node, &endpoint, clock_offset).await.context(release)?;
        cluster.finish().await?;
    }
    Ok(())
}
