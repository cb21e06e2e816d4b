//! Disks that lose or corrupt data: torn writes, flipped bytes, and data directories that are swapped, rolled back or
//! lost.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use woad_tests::eventually;

use crate::agreement;
use crate::cli::Profile;
use crate::fixture::ClusterSetup;
use crate::invariant;
use crate::scenario::Scenario;
use crate::scenario_run::ScenarioRun;
use crate::verdict::{OrViolation as _, Violation};

/// The minimum WAL size for corruption. Damage near the end of a WAL is treated as a torn write and tolerated.
const MIN_WAL_BYTES: u64 = 48 * 1024;
const WAL_GROWTH_TIMEOUT: Duration = Duration::from_secs(20);
/// The time allowed for a node to detect that its store is unusable.
const DETECTION_TIMEOUT: Duration = Duration::from_secs(15);
/// The number of manifest positions to corrupt in the quick profile.
const QUICK_MANIFEST_POSITIONS: u64 = 5;
/// The number of manifest positions to corrupt in the full profile.
const FULL_MANIFEST_POSITIONS: u64 = 20;

pub(super) const SCENARIOS: &[Scenario] = &[
    Scenario {
        fault_ids: &["F27"],
        name: "the last record of a write-ahead log is torn",
        profile: Profile::Quick,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(torn_wal(ctx))),
    },
    Scenario {
        fault_ids: &["F28"],
        name: "a byte in the middle of a write-ahead log is flipped",
        profile: Profile::Quick,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(corrupted_wal(ctx))),
    },
    Scenario {
        fault_ids: &["F29"],
        name: "a byte in the middle of each table file is flipped",
        profile: Profile::Quick,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(corrupted_table_files(ctx))),
    },
    Scenario {
        fault_ids: &["F30"],
        name: "a byte of the manifest is flipped, at a few positions",
        profile: Profile::Quick,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(corrupted_manifest(ctx, QUICK_MANIFEST_POSITIONS))),
    },
    Scenario {
        fault_ids: &["F30"],
        name: "a byte of the manifest is flipped, at many positions",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(corrupted_manifest(ctx, FULL_MANIFEST_POSITIONS))),
    },
    Scenario {
        fault_ids: &["F32"],
        name: "the log of the node that would lead next is corrupted",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(corrupted_wal_at_next_leader(ctx))),
    },
    Scenario {
        fault_ids: &["F33"],
        name: "a data directory is already in use, or mixes two nodes",
        profile: Profile::Quick,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(mixed_data_dirs(ctx))),
    },
    Scenario {
        fault_ids: &["F34"],
        name: "a data directory is rolled back to an older copy",
        profile: Profile::Full,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(rolled_back_data_dir(ctx))),
    },
    Scenario {
        fault_ids: &["F34"],
        name: "only the database is rolled back to an older copy",
        profile: Profile::Quick,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(rolled_back_database(ctx))),
    },
    Scenario {
        fault_ids: &["F35"],
        name: "a node loses all its data",
        profile: Profile::Quick,
        setup: ClusterSetup::ThreeNodes,
        run: Ok(|ctx| Box::pin(lost_data_dir(ctx))),
    },
];

/// Copies a directory recursively.
pub(super) fn copy_dir(from: &Path, to: &Path) -> Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let kind = entry.file_type()?;
        let target = to.join(entry.file_name());
        if kind.is_dir() {
            copy_dir(&entry.path(), &target)?;
        } else if kind.is_file() {
            fs::copy(entry.path(), target)?;
        }
    }
    Ok(())
}

/// Corrupts one byte of a file, at the given fraction of its length.
pub(super) fn flip_byte(path: &Path, numerator: u64, denominator: u64) -> Result<()> {
    let mut bytes = fs::read(path)?;
    let offset = usize::try_from(bytes.len() as u64 * numerator / denominator)?.min(bytes.len().saturating_sub(1));
    let byte = bytes.get_mut(offset).context("the file is empty")?;
    *byte ^= 0x55;
    fs::write(path, bytes).context("cannot write the corrupted file")
}

/// Lists the database files whose names match, the newest last.
pub(super) fn list_db_files(data: &Path, name_matches: impl Fn(&str) -> bool) -> Result<Vec<PathBuf>> {
    let mut paths = Vec::new();
    for entry in fs::read_dir(data.join("db"))? {
        let path = entry?.path();
        if path.file_name().and_then(|name| name.to_str()).is_some_and(&name_matches) {
            paths.push(path);
        }
    }
    paths.sort();
    Ok(paths)
}

fn newest_wal(data: &Path) -> Result<PathBuf> {
    list_db_files(data, |name| name.ends_with(".log"))?.pop().context("no write-ahead log")
}

impl ScenarioRun {
    /// Waits until the node's newest WAL exceeds `MIN_WAL_BYTES`, then kills the node and returns the WAL's path.
    async fn kill_when_wal_has_grown(&mut self, index: usize) -> Result<PathBuf> {
        let data = self.node(index)?.data_dir();
        let poll = async || {
            let path = newest_wal(&data).ok()?;
            (fs::metadata(&path).ok()?.len() > MIN_WAL_BYTES).then_some(())
        };
        eventually("the write-ahead log is long enough to corrupt", WAL_GROWTH_TIMEOUT, poll).await?;
        self.node_mut(index)?.kill().await?;
        newest_wal(&data)
    }

    /// Starts a node that must exit on its own and log one of the given messages.
    pub(crate) async fn expect_startup_failure(&mut self, index: usize, expected_messages: &[&str]) -> Result<()> {
        self.node_mut(index)?.start(None)?;
        let exit = tokio::time::timeout(DETECTION_TIMEOUT, self.node_mut(index)?.wait_for_exit()).await;
        let status = exit
            .map_err(anyhow::Error::from)
            .and_then(|exit| exit)
            .or_violation(invariant::MISSING_REJECTION, "a node keeps running on corrupted data")?;
        let log = self.node(index)?.log();
        let output = log.rsplit("---- start").next().unwrap_or_default();
        if status.success() || !expected_messages.iter().any(|expected| output.contains(expected)) {
            let message =
                format!("node {} exited with {status} without logging any of {expected_messages:?}", index + 1);
            self.violations.push(Violation::new(invariant::MISSING_REJECTION, message));
        }
        self.record_activations(1);
        Ok(())
    }

    /// Replaces a stopped node: wipes its data, removes the old member, and joins a new one.
    pub(crate) async fn replace_node(&mut self, index: usize) -> Result<()> {
        let survivors = self.fixture.running_nodes();
        let first = *survivors.first().context("no node is running")?;
        let address = self.node(index)?.peer_address.to_string();
        let status = self.node(first)?.status().await?;
        let members =
            status.get("members").and_then(serde_json::Value::as_array).context("the status has no member list")?;
        let has_address =
            |member: &&serde_json::Value| member.get("peer_address").and_then(|value| value.as_str()) == Some(&address);
        let old = members
            .iter()
            .find(has_address)
            .and_then(|member| member.get("id")?.as_u64())
            .context("the old member is not in the cluster")?;
        self.wipe_data_dir(index)?;
        self.remove_member(first, old).await?;
        self.fixture.cluster.join(index).await.or_violation(invariant::RECOVERY_IN_TIME, "joining a replacement node")
    }

    /// Removes a member whose keys are known to be destroyed.
    pub(crate) async fn remove_member(&self, via_node: usize, member: u64) -> Result<()> {
        let path = format!("/v1/cluster/members/{member}?destroyed=true");
        let removed = self.node(via_node)?.admin.send("DELETE", &path, "", Vec::new().into()).await?;
        ensure!(removed.status < 300, "cannot remove the member: {} {}", removed.status, removed.body);
        Ok(())
    }

    /// Deletes a node's data directory.
    pub(crate) fn wipe_data_dir(&self, index: usize) -> Result<()> {
        fs::remove_dir_all(self.node(index)?.data_dir()).context("cannot delete the data directory")
    }
}

async fn torn_wal(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    let log = ctx.kill_when_wal_has_grown(follower).await?;
    // A header that announces 500 bytes, of which 40 were written. This record was never acknowledged as durable.
    let mut bytes = fs::read(&log)?;
    bytes.extend([0x12, 0x34, 0x56, 0x78, 0xf4, 0x01, 0x01]);
    bytes.extend([0xaa; 40]);
    fs::write(&log, bytes)?;
    ctx.record_activations(1);
    ctx.restart_node(follower).await
}

async fn corrupted_wal(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    let log = ctx.kill_when_wal_has_grown(follower).await?;
    flip_byte(&log, 1, 3)?;
    ctx.expect_startup_failure(follower, &["cannot be opened"]).await?;
    ctx.replace_node(follower).await
}

/// Corrupts every SST file. The node must fail rather than silently serve incomplete data.
async fn corrupted_table_files(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    let data = ctx.node(follower)?.data_dir();
    ctx.node_mut(follower)?.kill().await?;
    let tables = list_db_files(&data, |name| name.ends_with(".sst"))?;
    for table in &tables {
        flip_byte(table, 1, 2)?;
    }
    ctx.record_activations(tables.len());
    ctx.node_mut(follower)?.start(None)?;
    let via_node = *ctx.other_nodes(follower).first().context("no other node")?;
    let start = Instant::now();
    let mut compared = false;
    let outcome = loop {
        if !ctx.node_mut(follower)?.is_running()? {
            let status = ctx.node_mut(follower)?.wait_for_exit().await?;
            record_missing_rejection(ctx, status.success(), "a node with corrupted table files exited successfully");
            break format!("the node exited with {status}");
        }
        let ready = ctx.node(follower)?.admin.get("/readyz").await.is_ok_and(|response| response.status == 200);
        if ready && !compared {
            // The comparison reads all data once.
            compared = agreement::run_round(ctx.node(via_node)?).await.is_ok();
        } else if !ready && compared {
            break "the node left service".to_owned();
        }
        if start.elapsed() > DETECTION_TIMEOUT * 2 {
            ctx.violations
                .push(Violation::new(invariant::MISSING_REJECTION, "a node with corrupted table files is in service"));
            break "the node is in service".to_owned();
        }
        ctx.run_for(Duration::from_millis(100)).await;
    };
    ctx.add_note(format!("{} table files corrupted: {outcome}", tables.len()));
    if ctx.node_mut(follower)?.is_running()? {
        ctx.node_mut(follower)?.kill().await?;
    }
    ctx.replace_node(follower).await
}

fn record_missing_rejection(ctx: &mut ScenarioRun, is_violated: bool, message: &str) {
    if is_violated {
        ctx.violations.push(Violation::new(invariant::MISSING_REJECTION, message));
    }
}

async fn corrupted_wal_at_next_leader(ctx: &mut ScenarioRun) -> Result<()> {
    let leader = ctx.fixture.leader().await?;
    let successor = ctx.fixture.follower().await?;
    let log = ctx.kill_when_wal_has_grown(successor).await?;
    flip_byte(&log, 1, 3)?;
    ctx.node_mut(leader)?.kill().await?;
    ctx.expect_startup_failure(successor, &["cannot be opened"]).await?;
    ctx.restart_node(leader).await?;
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "after the old leader is back")?;
    ctx.replace_node(successor).await
}

/// Corrupts the manifest. The node must either exit or have all its data; it must never open with less data or none.
async fn corrupted_manifest(ctx: &mut ScenarioRun, positions: u64) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    ctx.node_mut(follower)?.terminate().await?;
    let data = ctx.node(follower)?.data_dir();
    // While isolated, the node cannot acknowledge anything, so the copy stays up to date.
    ctx.testbed.isolate(follower)?;
    let saved_dir = ctx.testbed.dir().join("kept");
    copy_dir(&data, &saved_dir)?;
    let before = ctx.probe_last_log_index(follower).await?.context("the intact store failed to open")?;
    let mut open_count = 0;
    for position in 0..positions {
        fs::remove_dir_all(&data)?;
        copy_dir(&saved_dir, &data)?;
        let manifest = list_db_files(&data, |name| name.starts_with("MANIFEST"))?.pop().context("no manifest")?;
        flip_byte(&manifest, 2 * position + 1, 2 * positions)?;
        let last = ctx.probe_last_log_index(follower).await?;
        ctx.record_activations(1);
        open_count += usize::from(last.is_some());
        if let Some(last) = last.filter(|last| *last < before) {
            let message = format!("with a corrupted manifest the log ends at {last} instead of {before}");
            ctx.violations.push(Violation::new(invariant::ACKNOWLEDGED_WRITE_DURABLE, message));
        }
    }
    ctx.add_note(format!(
        "{positions} positions: the store opened intact {open_count} times and was rejected otherwise"
    ));
    fs::remove_dir_all(&data)?;
    copy_dir(&saved_dir, &data)?;
    fs::remove_dir_all(&saved_dir)?;
    ctx.testbed.heal()?;
    ctx.restart_node(follower).await
}

impl ScenarioRun {
    /// Starts an isolated node and kills it again. Returns its last log index, or `None` if it fails to open its store.
    async fn probe_last_log_index(&mut self, index: usize) -> Result<Option<u64>> {
        self.node_mut(index)?.start(None)?;
        let start = Instant::now();
        while self.node_mut(index)?.is_running()? {
            ensure!(start.elapsed() < DETECTION_TIMEOUT, "a node neither opens its store nor exits");
            let body = self.node(index)?.admin.get("/metrics").await.map_or_default(|response| response.body);
            let last =
                body.lines().find_map(|line| line.strip_prefix("woad_raft_last_log_index ")?.parse::<u64>().ok());
            if last.is_some() {
                self.node_mut(index)?.kill().await?;
                return Ok(last);
            }
            self.run_for(Duration::from_millis(30)).await;
        }
        self.node_mut(index)?.wait_for_exit().await?;
        Ok(None)
    }
}

async fn mixed_data_dirs(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    let running = ctx.fixture.running_nodes();
    let other = running.into_iter().find(|index| *index != follower).context("no other node")?;
    ctx.node_mut(follower)?.terminate().await?;
    let data = ctx.node(follower)?.data_dir();
    let saved_dir = ctx.testbed.dir().join("kept");
    copy_dir(&data, &saved_dir)?;
    // Use another node's database. Only its node ID matters here, not its content.
    fs::remove_dir_all(data.join("db"))?;
    let source = ctx.node(other)?.data_dir();
    ctx.node_mut(other)?.terminate().await?;
    copy_dir(&source.join("db"), &data.join("db"))?;
    ctx.expect_startup_failure(follower, &["mixes nodes"]).await?;
    ctx.restart_node(other).await?;
    fs::remove_dir_all(&data)?;
    copy_dir(&saved_dir, &data)?;
    fs::remove_dir_all(&saved_dir)?;
    ctx.restart_node(follower).await?;
    // Open the same directory a second time while it is in use.
    let second = ctx.run_second_process(follower)?;
    ctx.record_activations(1);
    ensure!(!second.success(), "two processes use the same data directory");
    Ok(())
}

async fn rolled_back_data_dir(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    let data = ctx.node(follower)?.data_dir();
    let saved_dir = ctx.testbed.dir().join("kept");
    ctx.node_mut(follower)?.terminate().await?;
    copy_dir(&data, &saved_dir)?;
    ctx.restart_node(follower).await?;
    ctx.wait_for_writes().await?;
    ctx.wait_for_writes().await?;
    ctx.node_mut(follower)?.terminate().await?;
    fs::remove_dir_all(&data)?;
    fs::rename(&saved_dir, &data)
        .or_else(|_| copy_dir(&saved_dir, &data).and_then(|()| Ok(fs::remove_dir_all(&saved_dir)?)))?;
    ctx.node_mut(follower)?.start(None)?;
    ctx.record_activations(1);
    ctx.expect_never_ready(follower).await?;
    ctx.replace_node(follower).await
}

async fn rolled_back_database(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    let data = ctx.node(follower)?.data_dir();
    let saved_dir = ctx.testbed.dir().join("kept");
    ctx.node_mut(follower)?.terminate().await?;
    copy_dir(&data.join("db"), &saved_dir)?;
    ctx.restart_node(follower).await?;
    ctx.wait_for_writes().await?;
    ctx.wait_for_writes().await?;
    ctx.node_mut(follower)?.terminate().await?;
    fs::remove_dir_all(data.join("db"))?;
    copy_dir(&saved_dir, &data.join("db"))?;
    fs::remove_dir_all(&saved_dir)?;
    // The other nodes would detect the rollback too, but the node must detect it on its own.
    ctx.testbed.isolate(follower)?;
    ctx.expect_startup_failure(follower, &["rejoin"]).await?;
    ctx.testbed.heal()?;
    ctx.replace_node(follower).await
}

async fn lost_data_dir(ctx: &mut ScenarioRun) -> Result<()> {
    let follower = ctx.fixture.follower().await?;
    ctx.node_mut(follower)?.kill().await?;
    ctx.record_activations(1);
    ctx.wait_for_writes().await.or_violation(invariant::RECOVERY_IN_TIME, "with one node down")?;
    ctx.replace_node(follower).await
}

impl ScenarioRun {
    /// Checks that the node exits on its own or never becomes ready, because the other nodes know that it lost entries.
    async fn expect_never_ready(&mut self, index: usize) -> Result<()> {
        let start = Instant::now();
        while start.elapsed() < Duration::from_secs(4) {
            if !self.node_mut(index)?.is_running()? {
                self.node_mut(index)?.wait_for_exit().await?;
                return Ok(());
            }
            let ready = self.node(index)?.admin.get("/readyz").await.is_ok_and(|response| response.status == 200);
            if ready {
                self.violations.push(Violation::new(
                    invariant::MISSING_REJECTION,
                    "a node that lost acknowledged entries is ready",
                ));
                break;
            }
            self.run_for(Duration::from_millis(50)).await;
        }
        self.node_mut(index)?.kill().await.map(drop)
    }

    /// Runs a second process with a node's configuration, and returns its exit status.
    fn run_second_process(&self, index: usize) -> Result<std::process::ExitStatus> {
        let program = woad_tests::find_program("woad")?;
        let config = self.node(index)?.config_path();
        let status = std::process::Command::new(program)
            .arg("--config")
            .arg(config)
            .env_clear()
            .stdin(std::process::Stdio::null())
            .stdout(std::process::Stdio::null())
            .stderr(std::process::Stdio::null())
            .status()?;
        Ok(status)
    }
}
