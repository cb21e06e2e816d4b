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
use woad_tests::{Node, eventually, find_program, read_dir_contents, read_replicated_state};

use super::corruption::{copy_dir, flip_byte};
use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::verdict::{OrViolation as _, Violation};
use woad_tests::tools::run;

/// The state is small, and the leader checks the schedule twice a second. After a failure it may wait for half a
/// minute.
const BACKUP_TIMEOUT: Duration = Duration::from_secs(45);
/// The interval between checks for a backup that has just started.
const POLL_INTERVAL: Duration = Duration::from_micros(200);
/// A small backup takes a few milliseconds, and may finish before the leader is killed.
const MAX_ATTEMPTS: usize = 6;

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        fault_ids: &["F45"],
        name: "a backup under load is restored into a new cluster",
        profile: Profile::Full,
        setup: ClusterSetup::Dedicated,
        run: Ok(|ctx| Box::pin(restore_under_load(ctx))),
    },
    Scenario {
        fault_ids: &["F46"],
        name: "a backup is truncated, tampered with, or opened with the wrong key",
        profile: Profile::Full,
        setup: ClusterSetup::Dedicated,
        run: Ok(|ctx| Box::pin(corrupted_backup(ctx))),
    },
    Scenario {
        fault_ids: &["F02", "F45"],
        name: "the leader is killed during a backup",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(kill_leader_during_backup(ctx))),
    },
    Scenario {
        fault_ids: &["F45"],
        name: "the leader changes while the backup target is unavailable",
        profile: Profile::Full,
        // The scenario's restores use the cluster's initial recovery bundle.
        setup: ClusterSetup::Dedicated,
        run: Ok(|ctx| Box::pin(outage::target_outage(ctx))),
    },
];

impl ScenarioRun {
    /// Runs a `woadctl` command against a node and returns its JSON output.
    fn run_woadctl(&self, node_index: usize, args: &[&str]) -> Result<Value> {
        let socket = self.node(node_index)?.data_dir().join("woad.sock");
        let socket = socket.to_str().context("the path is not UTF-8")?;
        let args = [&["--socket", socket, "-o", "json"], args].concat();
        let program = find_program("woadctl")?;
        let text = tokio::task::block_in_place(|| run(&program.to_string_lossy(), &args))?;
        Ok(serde_json::from_str(&text).unwrap_or_default())
    }

    /// Creates a temporary directory for a scenario, which is deleted when dropped.
    fn create_temp_dir(&self) -> Result<TempDir> {
        Ok(TempDir::with_prefix_in("backups-", self.testbed.dir())?)
    }

    /// Makes this empty directory the target of scheduled backups.
    fn schedule_backups(&self, node_index: usize, dir: &Path) -> Result<()> {
        // The marker file tells the nodes that the right disk is mounted.
        fs::write(dir.join("woad-backups.json"), "{\"id\":\"made-by-the-lab\"}")?;
        let to = format!("backup.to={}", dir.display());
        self.run_woadctl(node_index, &["settings", "update", &to, "backup.ship_log=1s"]).map(drop)
    }

    /// Waits until the directory holds a backup, and returns the listing of its backups.
    async fn wait_for_backup(&self, node_index: usize, dir: &Path) -> Result<Value> {
        let from = dir.to_str().context("the path is not UTF-8")?;
        let poll = async || {
            let listing = self.run_woadctl(node_index, &["backup", "list", "--from", from]).ok()?;
            listing.pointer("/cluster/backups/0").is_some().then_some(listing)
        };
        Ok(eventually("a backup exists", BACKUP_TIMEOUT, poll)
            .await
            .or_violation(invariant::BACKUP_RESTORABLE, "scheduled backup")?
            .0)
    }

    /// Waits until every log entry that the node has applied so far is shipped to the directory.
    async fn wait_until_log_shipped(&self, node_index: usize, dir: &Path) -> Result<()> {
        let applied = self.node(node_index)?.status_number("applied").await?;
        let poll = async || {
            let listing = self.wait_for_backup(node_index, dir).await.ok()?;
            last_shipped_index(&listing).filter(|index| *index >= applied)
        };
        eventually("the log is shipped", BACKUP_TIMEOUT, poll)
            .await
            .or_violation(invariant::BACKUP_RESTORABLE, "log shipping")
            .map(drop)
    }
}

/// Reads a node's state through the admin API, without the records that a restore terminates or writes itself.
async fn read_restorable_state(node: &Node) -> Result<BTreeMap<String, Value>> {
    let mut state = read_replicated_state(node).await?;
    state.retain(|path, _| !path.ends_with("/sessions") && !path.contains("/audit"));
    Ok(state)
}

/// Returns the index of the last shipped log entry in a backup listing.
fn last_shipped_index(listing: &Value) -> Option<u64> {
    let segments = listing.pointer("/cluster/segments")?.as_array()?;
    segments.iter().filter_map(|segment| segment.get("last_index")?.as_u64()).max()
}

async fn restore_under_load(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    let temp_dir = ctx.create_temp_dir()?;
    let dir = temp_dir.path().join("place");
    let bundle = temp_dir.path().join("bundle.json");
    fs::create_dir(&dir)?;
    ctx.schedule_backups(follower, &dir)?;
    ctx.wait_for_backup(follower, &dir).await?;
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "while backups are scheduled")?;
    ctx.stop_traffic().await;
    ctx.wait_until_log_shipped(follower, &dir).await?;
    let before = read_restorable_state(ctx.node(follower)?).await?;

    let running = ctx.fixture.running_nodes();
    let (first, rest) = running.split_first().context("no node is running")?;
    for node_index in &running {
        ctx.node_mut(*node_index)?.kill().await?;
    }
    let old = *rest.first().context("no other node")?;
    ctx.wipe_data_dir(*first)?;
    fs::write(&bundle, &ctx.fixture.cluster.recovery_bundle)?;
    let start = Instant::now();
    let output = run_restore(ctx.node(*first)?, None, &dir, &bundle, &[])?;
    ensure!(output.status.success(), "restore: {}: {}", output.status, String::from_utf8_lossy(&output.stderr));
    ctx.fixture.monitor.reset();
    ctx.record_activations(1);
    ctx.restart_node(*first).await?;
    ctx.add_note(format!("restored and ready after {:.2?}", start.elapsed()));
    let after = read_restorable_state(ctx.node(*first)?).await?;
    let paths = before.keys().chain(after.keys());
    let differences: Vec<&String> = paths.filter(|path| before.get(*path) != after.get(*path)).take(3).collect();
    if !differences.is_empty() {
        ctx.violations.push(Violation::new(
            invariant::BACKUP_RESTORABLE,
            format!("the restored state differs from the original: {differences:?}"),
        ));
    }
    ctx.check_old_member_excluded(*first, old).await?;
    for node_index in rest {
        ctx.wipe_data_dir(*node_index)?;
        ctx.fixture
            .cluster
            .join(*node_index)
            .await
            .or_violation(invariant::RECOVERY_IN_TIME, "joining the restored cluster")?;
    }
    ctx.fixture.monitor.reset();
    Ok(())
}

/// Runs `woad restore` with a node's configuration, into its own data directory or into `data`.
fn run_restore(node: &Node, data: Option<&Path>, from: &Path, bundle: &Path, extra_args: &[&OsStr]) -> Result<Output> {
    let mut command = Command::new(find_program("woad")?);
    command.arg("--config").arg(node.config_path()).env_clear();
    if let Some(data) = data {
        command.env("WOAD_NODE_DATA_DIR", data);
    }
    command.args(["restore", "--yes", "--from"]).arg(from).arg("--bundle").arg(bundle).args(extra_args);
    Ok(tokio::task::block_in_place(|| command.stdin(Stdio::null()).output())?)
}

/// Creates a recovery bundle with the cluster ID of the valid bundle but the key of another cluster, which is restored
/// for this purpose.
fn create_bundle_with_wrong_key(node: &Node, dir: &Path, from: &Path, original: &Path) -> Result<PathBuf> {
    let other = dir.join("other");
    let wrong_bundle = dir.join("wrong.json");
    let output = run_restore(node, Some(&other), from, original, &["--new-bundle".as_ref(), wrong_bundle.as_ref()])?;
    ensure!(output.status.success(), "cannot restore the intact backup: {}", String::from_utf8_lossy(&output.stderr));
    let read = |path: &Path| anyhow::Ok(serde_json::from_slice::<Value>(&fs::read(path)?)?);
    let mut bundle = read(&wrong_bundle)?;
    let original = read(original)?;
    let fields = bundle.as_object_mut().context("the recovery bundle is not a JSON object")?;
    fields.remove("earlier_cluster_keys");
    fields.insert("cluster_id".to_owned(), original.get("cluster_id").context("no cluster ID")?.clone());
    fs::write(&wrong_bundle, bundle.to_string())?;
    Ok(wrong_bundle)
}

async fn corrupted_backup(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    let temp_dir = ctx.create_temp_dir()?;
    let [dir, scratch, bundle] = ["place", "scratch", "bundle.json"].map(|name| temp_dir.path().join(name));
    fs::write(&bundle, &ctx.fixture.cluster.recovery_bundle)?;
    let to = dir.to_str().context("the path is not UTF-8")?.to_owned();
    ctx.run_woadctl(follower, &["backup", "create", "--new", "--to", &to])?;
    // This restores the intact backup, which shows that the later rejections are due to the corruption.
    let wrong_bundle = create_bundle_with_wrong_key(ctx.node(follower)?, temp_dir.path(), &dir, &bundle)?;

    // Copy the data directory of a node that has been in use.
    ctx.node_mut(follower)?.terminate().await?;
    copy_dir(&ctx.node(follower)?.data_dir(), &scratch)?;
    ctx.restart_node(follower).await?;
    let before = read_dir_contents(&scratch)?;
    let mut cases = Vec::new();
    let objects = read_dir_contents(&dir)?.into_iter().filter(|(path, _)| path.parent() != Some(&dir));
    for (path, original) in objects.filter(|(_, original)| !original.is_empty()) {
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        let node = ctx.node(follower)?;
        fs::write(&path, original.get(..original.len() / 2).unwrap_or_default())?;
        cases.push((
            format!("{name}, truncated"),
            name.clone(),
            run_restore(node, Some(&scratch), &dir, &bundle, &[])?,
        ));
        fs::write(&path, &original)?;
        flip_byte(&path, 1, 2)?;
        cases.push((format!("{name}, tampered"), name, run_restore(node, Some(&scratch), &dir, &bundle, &[])?));
        fs::write(&path, &original)?;
    }
    let wrong_key_output = run_restore(ctx.node(follower)?, Some(&scratch), &dir, &wrong_bundle, &[])?;
    cases.push(("another cluster's key".to_owned(), "was sealed with key".to_owned(), wrong_key_output));
    ctx.record_activations(cases.len());
    for (case, expected, output) in &cases {
        let text = String::from_utf8_lossy(&output.stderr);
        if output.status.success() || !text.contains(expected.as_str()) {
            ctx.violations
                .push(Violation::new(invariant::MISSING_REJECTION, format!("{case}: {}: {text}", output.status)));
        }
    }
    if read_dir_contents(&scratch)? != before {
        ctx.violations
            .push(Violation::new(invariant::MISSING_REJECTION, "a rejected restore changed the data directory"));
    }
    ctx.add_note(format!("{} corrupted or wrongly keyed backups rejected", cases.len()));
    Ok(())
}

/// Returns whether the directory holds a backup that has a part but no manifest.
fn has_unfinished_backup(dir: &Path) -> bool {
    let list_dir = |dir: &Path| {
        let entries = fs::read_dir(dir).into_iter().flatten();
        entries.filter_map(|entry| Some(entry.ok()?.path())).collect::<Vec<_>>()
    };
    let backups = list_dir(dir).into_iter().flat_map(|cluster| list_dir(&cluster.join("full")));
    backups.into_iter().any(|backup| backup.join("state-0001").exists() && !backup.join("manifest").exists())
}

async fn kill_leader_during_backup(ctx: &mut ScenarioRun) -> Result<()> {
    for _ in 0..MAX_ATTEMPTS {
        let leader = ctx.fixture.leader().await?;
        let follower = *ctx.other_nodes(leader).first().context("no other node")?;
        let temp_dir = ctx.create_temp_dir()?;
        let dir = temp_dir.path();
        ctx.schedule_backups(follower, dir)?;
        let start = Instant::now();
        tokio::task::block_in_place(|| {
            while !has_unfinished_backup(dir) && start.elapsed() < BACKUP_TIMEOUT {
                std::thread::sleep(POLL_INTERVAL);
            }
            ctx.node(leader)?.send_sigkill()
        })?;
        ctx.node_mut(leader)?.wait_for_exit().await?;
        let was_interrupted = has_unfinished_backup(dir);
        ctx.record_activations(usize::from(was_interrupted));
        let survivors = ctx.fixture.running_nodes();
        let new_leader = ctx
            .fixture
            .cluster
            .wait_for_leader(&survivors)
            .await
            .or_violation(invariant::RECOVERY_IN_TIME, "electing a new leader")?;
        if was_interrupted {
            // The new leader starts again, and ignores the unfinished backup of the killed one.
            let listing = ctx.wait_for_backup(new_leader, dir).await?;
            let from = dir.to_str().context("the path is not UTF-8")?;
            ctx.run_woadctl(new_leader, &["backup", "verify", "--from", from])
                .or_violation(invariant::BACKUP_RESTORABLE, "verifying the new leader's backup")?;
            let creator = listing.pointer("/cluster/backups/0/node").and_then(Value::as_u64);
            let unfinished = listing.pointer("/cluster/incomplete").and_then(Value::as_array).map_or(0, Vec::len);
            ctx.add_note(format!("node {creator:?} created the next backup; {unfinished} unfinished backups remain"));
        }
        ctx.restart_node(leader).await?;
        ctx.run_woadctl(new_leader, &["settings", "unset", "backup", "--yes"])?;
        if was_interrupted {
            break;
        }
    }
    Ok(())
}
