//! Backup faults: a backup under load, corrupted backups, a leader that is killed during a backup, and a temporary
//! outage of the backup target.

mod outage;

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use tempfile::TempDir;
use woad_tests::{Node, content_of, eventually, program, state_of};

use super::damaged::{copy, flip};
use crate::act::Act;
use crate::cli::Profile;
use crate::scenario::Row;
use crate::verdict::{Must as _, Violation};
use crate::world::Stage;
use woad_tests::tools::run;

/// The state is small, and the leader checks the schedule twice a second. After a failure it may wait for half a
/// minute.
const SAVED: Duration = Duration::from_secs(45);
/// The interval between checks for a backup that has just started.
const LOOK: Duration = Duration::from_micros(200);
/// A small backup takes a few milliseconds, and may finish before the leader is killed.
const TRIES: usize = 6;

pub(super) const ROWS: &[Row] = &[
    Row {
        ids: &["F45"],
        name: "a backup under load is restored into a new cluster",
        profile: Profile::Full,
        stage: Stage::Alone,
        play: Ok(|act| Box::pin(restored(act))),
    },
    Row {
        ids: &["F46"],
        name: "a backup is truncated, tampered with, or opened with the wrong key",
        profile: Profile::Full,
        stage: Stage::Alone,
        play: Ok(|act| Box::pin(damaged(act))),
    },
    Row {
        ids: &["F02", "F45"],
        name: "the leader is killed during a backup",
        profile: Profile::Full,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(killed(act))),
    },
    Row {
        ids: &["F45"],
        name: "the leader changes while the backup target is unavailable",
        profile: Profile::Full,
        // The scenario's restores use the cluster's initial recovery bundle.
        stage: Stage::Alone,
        play: Ok(|act| Box::pin(outage::outage(act))),
    },
];

impl Act {
    /// Runs a `woadctl` command against a node and returns its JSON output.
    fn operate(&self, place: usize, words: &[&str]) -> Result<Value> {
        let socket = self.node(place)?.data().join("woad.sock");
        let socket = socket.to_str().context("the path is not UTF-8")?;
        let words = [&["--socket", socket, "-o", "json"], words].concat();
        let program = program("woadctl")?;
        let said = tokio::task::block_in_place(|| run(&program.to_string_lossy(), &words))?;
        Ok(serde_json::from_str(&said).unwrap_or_default())
    }

    /// Creates a temporary directory for a scenario, which is deleted when dropped.
    fn new_folder(&self) -> Result<TempDir> {
        Ok(TempDir::with_prefix_in("backups-", self.field.folder())?)
    }

    /// Makes this empty directory the target of scheduled backups.
    fn schedule(&self, place: usize, folder: &Path) -> Result<()> {
        // The marker file tells the nodes that the right disk is mounted.
        fs::write(folder.join("woad-backups.json"), "{\"id\":\"made-by-the-lab\"}")?;
        let to = format!("backup.to={}", folder.display());
        self.operate(place, &["settings", "set", &to, "backup.ship_log=1s"]).map(drop)
    }

    /// Waits until the directory holds a backup, and returns the listing of its backups.
    async fn backups(&self, place: usize, folder: &Path) -> Result<Value> {
        let from = folder.to_str().context("the path is not UTF-8")?;
        let look = async || {
            let listed = self.operate(place, &["backup", "list", "--from", from]).ok()?;
            listed.pointer("/cluster/backups/0").is_some().then_some(listed)
        };
        Ok(eventually("a backup exists", SAVED, look).await.must("I19", "scheduled backup")?.0)
    }

    /// Waits until every log entry that the node has applied so far is shipped to the directory.
    async fn all_saved(&self, place: usize, folder: &Path) -> Result<()> {
        let applied = self.node(place)?.figure("applied").await?;
        let look = async || {
            let listed = self.backups(place, folder).await.ok()?;
            saved(&listed).filter(|index| *index >= applied)
        };
        eventually("the log is shipped", SAVED, look).await.must("I19", "log shipping").map(drop)
    }
}

/// Reads a node's state through the admin API, without the records that a restore terminates or writes itself.
async fn records(node: &Node) -> Result<BTreeMap<String, Value>> {
    let mut state = state_of(node).await?;
    state.retain(|path, _| !path.ends_with("/sessions") && !path.contains("/audit"));
    Ok(state)
}

/// Returns the index of the last shipped log entry in a backup listing.
fn saved(listed: &Value) -> Option<u64> {
    let segments = listed.pointer("/cluster/segments")?.as_array()?;
    segments.iter().filter_map(|segment| segment.get("last_index")?.as_u64()).max()
}

async fn restored(act: &mut Act) -> Result<()> {
    let asked = act.world.follower().await?;
    let all = act.new_folder()?;
    let (folder, bundle) = (all.path().join("place"), all.path().join("bundle.json"));
    fs::create_dir(&folder)?;
    act.schedule(asked, &folder)?;
    act.backups(asked, &folder).await?;
    act.flows().await.must("I14", "while backups are scheduled")?;
    act.pause_traffic().await;
    act.all_saved(asked, &folder).await?;
    let before = records(act.node(asked)?).await?;

    let places = act.world.running();
    let (first, rest) = places.split_first().context("no node is running")?;
    for place in &places {
        act.node_mut(*place)?.kill().await?;
    }
    let old = *rest.first().context("no other node")?;
    act.wipe(*first)?;
    fs::write(&bundle, &act.world.cluster.bundle)?;
    let began = Instant::now();
    let done = restore(act.node(*first)?, None, &folder, &bundle, &[])?;
    ensure!(done.status.success(), "restore: {}: {}", done.status, String::from_utf8_lossy(&done.stderr));
    act.world.monitor.forget();
    act.activated(1);
    act.restart(*first).await?;
    act.note(format!("restored and ready after {:.2?}", began.elapsed()));
    let after = records(act.node(*first)?).await?;
    let paths = before.keys().chain(after.keys());
    let differs: Vec<&String> = paths.filter(|path| before.get(*path) != after.get(*path)).take(3).collect();
    if !differs.is_empty() {
        act.found.push(Violation::new("I19", format!("the restored state differs from the original: {differs:?}")));
    }
    act.stays_alone(*first, old).await?;
    for place in rest {
        act.wipe(*place)?;
        act.world.cluster.join(*place).await.must("I14", "joining the restored cluster")?;
    }
    act.world.monitor.forget();
    Ok(())
}

/// Runs `woad restore` with a node's configuration, into its own data directory or into `data`.
fn restore(node: &Node, data: Option<&Path>, from: &Path, bundle: &Path, further: &[&OsStr]) -> Result<Output> {
    let mut command = Command::new(program("woad")?);
    command.arg("--config").arg(node.config()).env_clear();
    if let Some(data) = data {
        command.env("WOAD_NODE_DATA_DIR", data);
    }
    command.args(["restore", "--yes", "--from"]).arg(from).arg("--bundle").arg(bundle).args(further);
    Ok(tokio::task::block_in_place(|| command.stdin(Stdio::null()).output())?)
}

/// Creates a recovery bundle with the cluster ID of the valid bundle but the key of another cluster, which is restored
/// for this purpose.
fn wrong_bundle(node: &Node, folder: &Path, from: &Path, good: &Path) -> Result<PathBuf> {
    let (other, wrong) = (folder.join("other"), folder.join("wrong.json"));
    let whole = restore(node, Some(&other), from, good, &["--new-bundle".as_ref(), wrong.as_ref()])?;
    ensure!(whole.status.success(), "cannot restore the intact backup: {}", String::from_utf8_lossy(&whole.stderr));
    let read = |path: &Path| anyhow::Ok(serde_json::from_slice::<Value>(&fs::read(path)?)?);
    let (mut bundle, good) = (read(&wrong)?, read(good)?);
    let fields = bundle.as_object_mut().context("the recovery bundle is not a JSON object")?;
    fields.remove("earlier_cluster_keys");
    fields.insert("cluster_id".to_owned(), good.get("cluster_id").context("no cluster ID")?.clone());
    fs::write(&wrong, bundle.to_string())?;
    Ok(wrong)
}

async fn damaged(act: &mut Act) -> Result<()> {
    let asked = act.world.follower().await?;
    let all = act.new_folder()?;
    let [folder, scratch, bundle] = ["place", "scratch", "bundle.json"].map(|name| all.path().join(name));
    fs::write(&bundle, &act.world.cluster.bundle)?;
    let to = folder.to_str().context("the path is not UTF-8")?.to_owned();
    act.operate(asked, &["backup", "create", "--new", "--to", &to])?;
    // This restores the intact backup, which shows that the later rejections are due to the corruption.
    let wrong = wrong_bundle(act.node(asked)?, all.path(), &folder, &bundle)?;

    // Copy the data directory of a node that has been in use.
    act.node_mut(asked)?.terminate().await?;
    copy(&act.node(asked)?.data(), &scratch)?;
    act.restart(asked).await?;
    let before = content_of(&scratch)?;
    let mut rows = Vec::new();
    let objects = content_of(&folder)?.into_iter().filter(|(path, _)| path.parent() != Some(&folder));
    for (path, good) in objects.filter(|(_, good)| !good.is_empty()) {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        let node = act.node(asked)?;
        fs::write(&path, good.get(..good.len() / 2).unwrap_or_default())?;
        rows.push((format!("{name}, truncated"), name.clone(), restore(node, Some(&scratch), &folder, &bundle, &[])?));
        fs::write(&path, &good)?;
        flip(&path, 1, 2)?;
        rows.push((format!("{name}, tampered"), name, restore(node, Some(&scratch), &folder, &bundle, &[])?));
        fs::write(&path, &good)?;
    }
    let wrong = restore(act.node(asked)?, Some(&scratch), &folder, &wrong, &[])?;
    rows.push(("another cluster's key".to_owned(), "was sealed with key".to_owned(), wrong));
    act.activated(rows.len());
    for (row, word, output) in &rows {
        let said = String::from_utf8_lossy(&output.stderr);
        if output.status.success() || !said.contains(word.as_str()) {
            act.found.push(Violation::new("refusal", format!("{row}: {}: {said}", output.status)));
        }
    }
    if content_of(&scratch)? != before {
        act.found.push(Violation::new("refusal", "a rejected restore changed the data directory"));
    }
    act.note(format!("{} corrupted or wrongly keyed backups rejected", rows.len()));
    Ok(())
}

/// Returns whether the directory holds a backup that has a part but no manifest.
fn is_unfinished(folder: &Path) -> bool {
    let inside = |folder: &Path| {
        let entries = fs::read_dir(folder).into_iter().flatten();
        entries.filter_map(|entry| Some(entry.ok()?.path())).collect::<Vec<_>>()
    };
    let begun = inside(folder).into_iter().flat_map(|cluster| inside(&cluster.join("full")));
    begun.into_iter().any(|backup| backup.join("state-0001").exists() && !backup.join("manifest").exists())
}

async fn killed(act: &mut Act) -> Result<()> {
    for _ in 0..TRIES {
        let leader = act.world.leader().await?;
        let asked = *act.others(leader).first().context("no other node")?;
        let new = act.new_folder()?;
        let folder = new.path();
        act.schedule(asked, folder)?;
        let began = Instant::now();
        tokio::task::block_in_place(|| {
            while !is_unfinished(folder) && began.elapsed() < SAVED {
                std::thread::sleep(LOOK);
            }
            act.node(leader)?.kill_now()
        })?;
        act.node_mut(leader)?.exited().await?;
        let hit = is_unfinished(folder);
        act.activated(usize::from(hit));
        let survivors = act.world.running();
        let next = act.world.cluster.leader(&survivors).await.must("I14", "electing a new leader")?;
        if hit {
            // The new leader starts again, and ignores the unfinished backup of the killed one.
            let listed = act.backups(next, folder).await?;
            let from = folder.to_str().context("the path is not UTF-8")?;
            act.operate(next, &["backup", "verify", "--from", from]).must("I19", "verifying the new leader's backup")?;
            let maker = listed.pointer("/cluster/backups/0/node").and_then(Value::as_u64);
            let unfinished = listed.pointer("/cluster/incomplete").and_then(Value::as_array).map_or(0, Vec::len);
            act.note(format!("node {maker:?} created the next backup; {unfinished} unfinished backups remain"));
        }
        act.restart(leader).await?;
        act.operate(next, &["settings", "unset", "backup", "--yes"])?;
        if hit {
            break;
        }
    }
    Ok(())
}
