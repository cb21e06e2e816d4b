//! The leader changes while the backup target is unavailable. All nodes must keep the log entries that have not been
//! shipped yet.

use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context as _, Result};
use serde_json::Value;
use woad_tests::eventually;

use super::{SAVED, restore};
use crate::act::Act;
use crate::verdict::{Must as _, Violation};

impl Act {
    /// Waits until the node has the snapshots it needs to purge its log up to the current index, unless something else
    /// retains the log.
    async fn compacts(&self, place: usize) -> Result<()> {
        let node = self.node(place)?;
        // The log is purged shortly after a snapshot, so the purge precedes the second snapshot.
        for _ in 0..2 {
            let applied = node.figure("applied").await?;
            let look = async || node.figure("snapshot").await.ok().filter(|snapshot| *snapshot > applied);
            eventually("another snapshot is built", SAVED, look).await?;
        }
        Ok(())
    }

    /// Waits until a field of the node's backup status satisfies the predicate.
    async fn hears(&self, place: usize, what: &str, field: &str, holds: fn(&Value) -> bool) -> Result<()> {
        let node = self.node(place)?;
        let look = async || node.status().await.ok()?.get("backups")?.get(field).is_some_and(holds).then_some(());
        eventually(what, SAVED, look).await.map(drop)
    }

    /// Restores a backup into a separate directory while the cluster keeps running. Returns the restore report.
    fn restored_beside(
        &self,
        place: usize,
        into: &Path,
        (from, bundle): (&Path, &Path),
        how: &[&str],
    ) -> Result<Value> {
        let report = into.with_extension("json");
        let mut words: Vec<&OsStr> = vec!["--report".as_ref(), report.as_os_str()];
        words.extend(how.iter().map(OsStr::new));
        let done = restore(self.node(place)?, Some(into), from, bundle, &words)?;
        if !done.status.success() {
            let said = String::from_utf8_lossy(&done.stderr);
            return Err(Violation::new("I19", format!("restore {}: {said}", how.join(" "))).into());
        }
        Ok(serde_json::from_slice(&fs::read(report)?)?)
    }
}

pub(super) async fn outage(act: &mut Act) -> Result<()> {
    let all = act.new_folder()?;
    let [folder, away, between, end, bundle] =
        ["place", "away", "between", "end", "bundle"].map(|name| -> PathBuf { all.path().join(name) });
    fs::write(&bundle, &act.world.cluster.bundle)?;
    fs::create_dir(&folder)?;
    let leader = act.world.leader().await?;
    let asked = *act.others(leader).first().context("no other node")?;
    act.schedule(asked, &folder)?;
    let listed = act.backups(asked, &folder).await?;
    let first = listed.pointer("/cluster/backups/0/name").cloned();
    act.hears(asked, "the backup is verified", "verified_ms", Value::is_u64).await?;

    fs::rename(&folder, &away)?;
    act.hears(asked, "log shipping fails", "log_fault", |fault| fault != "").await?;
    let begun = act.node(asked)?.figure("applied").await?;
    act.compacts(asked).await?;
    act.node_mut(leader)?.kill().await?;
    let survivors = act.world.running();
    let next = act.world.cluster.leader(&survivors).await.must("I14", "electing a new leader")?;
    let moment = act.node(next)?.figure("applied").await?;
    act.compacts(next).await?;
    act.restart(leader).await?;
    fs::rename(&away, &folder)?;
    act.activated(1);

    let to = folder.to_str().context("the path is not UTF-8")?;
    act.operate(next, &["backup", "create", "--to", to])?;
    act.all_saved(next, &folder).await?;
    let place = (folder.as_path(), bundle.as_path());
    let state = act.restored_beside(next, &between, place, &["--until", &moment.to_string()])?;
    let reached = state.get("index").and_then(Value::as_u64);
    if reached.is_none_or(|index| index <= begun) {
        act.found.push(Violation::new("I19", format!("restored to index {reached:?} instead of {moment}")));
    }
    // From the first backup to the last one, the log leads to the very same state.
    let whole = act.restored_beside(next, &end, place, &["--prove"])?;
    let from = whole.pointer("/proven/from");
    if from != first.as_ref() {
        act.found.push(Violation::new("I19", format!("the shipped log has a gap: it is only continuous from {from:?}")));
    }
    act.operate(next, &["settings", "unset", "backup", "--yes"]).map(drop)
}
