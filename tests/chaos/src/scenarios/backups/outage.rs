//! The leader changes while the backup target is unavailable. All nodes must keep the log entries that have not been
//! shipped yet.

use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use serde_json::Value;
use woad_tests::eventually;

use super::{BACKUP_TIMEOUT, run_restore};
use crate::invariant;
use crate::scenario_run::ScenarioRun;
use crate::verdict::{OrViolation as _, Violation};

impl ScenarioRun {
    /// Waits until the node has the snapshots it needs to purge its log up to the current index, unless something else
    /// retains the log.
    async fn wait_for_compaction(&self, target: usize) -> Result<()> {
        let node = self.node(target)?;
        // The log is purged shortly after a snapshot, so the purge precedes the second snapshot.
        for _ in 0..2 {
            let applied = node.status_number("applied").await?;
            let poll = async || node.status_number("snapshot").await.ok().filter(|snapshot| *snapshot > applied);
            eventually("another snapshot is built", BACKUP_TIMEOUT, poll).await?;
        }
        Ok(())
    }

    /// Waits until a field of the node's backup status satisfies the predicate.
    async fn wait_for_backup_status(
        &self,
        target: usize,
        description: &str,
        field: &str,
        predicate: fn(&Value) -> bool,
    ) -> Result<()> {
        let node = self.node(target)?;
        let poll = async || node.status().await.ok()?.get("backups")?.get(field).is_some_and(predicate).then_some(());
        eventually(description, BACKUP_TIMEOUT, poll).await.map(drop)
    }

    /// Restores a backup into a separate directory while the cluster keeps running. Returns the restore report.
    fn restore_to_scratch_dir(
        &self,
        target: usize,
        scratch_dir: &Path,
        from: &Path,
        bundle: &Path,
        options: &[&str],
    ) -> Result<Value> {
        let report = scratch_dir.with_extension("json");
        let mut args: Vec<&OsStr> = vec!["--report".as_ref(), report.as_os_str()];
        args.extend(options.iter().map(OsStr::new));
        let output = run_restore(self.node(target)?, Some(scratch_dir), from, bundle, &args)?;
        if !output.status.success() {
            let stderr = String::from_utf8_lossy(&output.stderr);
            return Err(Violation::new(
                invariant::BACKUP_RESTORABLE,
                format!("restore {}: {stderr}", options.join(" ")),
            )
            .into());
        }
        Ok(serde_json::from_slice(&fs::read(report)?)?)
    }
}

pub(super) async fn target_outage(ctx: &mut ScenarioRun) -> Result<()> {
    let temp_dir = ctx.create_temp_dir()?;
    let [dir, moved_dir, partial_dir, full_dir, bundle] =
        ["place", "away", "between", "end", "bundle"].map(|name| -> PathBuf { temp_dir.path().join(name) });
    fs::write(&bundle, &ctx.fixture.cluster.recovery_bundle)?;
    fs::create_dir(&dir)?;
    let leader = ctx.fixture.leader().await?;
    let follower = *ctx.other_nodes(leader).first().context("no other node")?;
    ctx.schedule_backups(follower, &dir)?;
    let listing = ctx.wait_for_backup(follower, &dir).await?;
    let first_backup = listing.pointer("/cluster/backups/0/name").cloned();
    ctx.wait_for_backup_status(follower, "the backup is verified", "verified_ms", Value::is_u64).await?;

    fs::rename(&dir, &moved_dir)?;
    ctx.wait_for_backup_status(follower, "log shipping fails", "log_fault", |error| error != "").await?;
    let outage_index = ctx.node(follower)?.status_number("applied").await?;
    ctx.wait_for_compaction(follower).await?;
    ctx.node_mut(leader)?.kill().await?;
    let survivors = ctx.fixture.running_nodes();
    let new_leader = ctx
        .fixture
        .cluster
        .wait_for_leader(&survivors)
        .await
        .or_violation(invariant::RECOVERY_IN_TIME, "electing a new leader")?;
    let until_index = ctx.node(new_leader)?.status_number("applied").await?;
    ctx.wait_for_compaction(new_leader).await?;
    ctx.restart_node(leader).await?;
    fs::rename(&moved_dir, &dir)?;
    ctx.record_activations(1);

    let to = dir.to_str().context("the path is not UTF-8")?;
    ctx.run_woadctl(new_leader, &["backup", "create", "--to", to])?;
    ctx.wait_until_log_shipped(new_leader, &dir).await?;
    let state =
        ctx.restore_to_scratch_dir(new_leader, &partial_dir, &dir, &bundle, &["--until", &until_index.to_string()])?;
    let reached = state.get("index").and_then(Value::as_u64);
    if reached.is_none_or(|index| index <= outage_index) {
        ctx.violations.push(Violation::new(
            invariant::BACKUP_RESTORABLE,
            format!("restored to index {reached:?} instead of {until_index}"),
        ));
    }
    // From the first backup to the last one, the log leads to the very same state.
    let proof = ctx.restore_to_scratch_dir(new_leader, &full_dir, &dir, &bundle, &["--prove"])?;
    let from = proof.pointer("/proven/from");
    if from != first_backup.as_ref() {
        ctx.violations.push(Violation::new(
            invariant::BACKUP_RESTORABLE,
            format!("the shipped log has a gap: it is only continuous from {from:?}"),
        ));
    }
    ctx.run_woadctl(new_leader, &["settings", "unset", "backup", "--yes"]).map(drop)
}
