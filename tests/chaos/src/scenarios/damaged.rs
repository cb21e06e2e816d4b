//! Disks that lose or corrupt data: torn writes, flipped bytes, and data directories that are swapped, rolled back or
//! lost.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, ensure};
use woad_tests::eventually;

use crate::act::Act;
use crate::agreement;
use crate::cli::Profile;
use crate::scenario::Row;
use crate::verdict::{Must as _, Violation};
use crate::world::Stage;

/// A smaller write-ahead log may consist only of its tail, and a corrupted tail counts as a torn write.
const LOG: u64 = 48 * 1024;
const GROWS: Duration = Duration::from_secs(20);
/// The time allowed for a node to detect that its store is unusable.
const NOTICES: Duration = Duration::from_secs(15);
/// The number of manifest positions to corrupt: this many in the quick profile, `MANY` in the full one.
const FEW: u64 = 5;
const MANY: u64 = 20;

pub(super) const ROWS: &[Row] = &[
    Row {
        ids: &["F27"],
        name: "the last record of a write-ahead log is torn",
        profile: Profile::Quick,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(torn(act))),
    },
    Row {
        ids: &["F28"],
        name: "a byte in the middle of a write-ahead log is flipped",
        profile: Profile::Quick,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(flipped_log(act))),
    },
    Row {
        ids: &["F29"],
        name: "a byte in the middle of each table file is flipped",
        profile: Profile::Quick,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(flipped_table(act))),
    },
    Row {
        ids: &["F30"],
        name: "a byte of the manifest is flipped, at a few positions",
        profile: Profile::Quick,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(manifest(act, FEW))),
    },
    Row {
        ids: &["F30"],
        name: "a byte of the manifest is flipped, at many positions",
        profile: Profile::Full,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(manifest(act, MANY))),
    },
    Row {
        ids: &["F32"],
        name: "the log of the node that would lead next is corrupted",
        profile: Profile::Full,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(damaged_heir(act))),
    },
    Row {
        ids: &["F33"],
        name: "a data directory is already in use, or mixes two nodes",
        profile: Profile::Quick,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(mixed(act))),
    },
    Row {
        ids: &["F34"],
        name: "a data directory is rolled back to an older copy",
        profile: Profile::Full,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(rolled_back(act))),
    },
    Row {
        ids: &["F34"],
        name: "only the database is rolled back to an older copy",
        profile: Profile::Quick,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(older_database(act))),
    },
    Row {
        ids: &["F35"],
        name: "a node loses all its data",
        profile: Profile::Quick,
        stage: Stage::Three,
        play: Ok(|act| Box::pin(lost(act))),
    },
];

/// Copies a directory recursively.
pub(super) fn copy(from: &Path, to: &Path) -> Result<()> {
    fs::create_dir_all(to)?;
    for entry in fs::read_dir(from)? {
        let entry = entry?;
        let (kind, target) = (entry.file_type()?, to.join(entry.file_name()));
        if kind.is_dir() {
            copy(&entry.path(), &target)?;
        } else if kind.is_file() {
            fs::copy(entry.path(), target)?;
        }
    }
    Ok(())
}

/// Corrupts one byte of a file, at the given fraction of its length.
pub(super) fn flip(path: &Path, numerator: u64, denominator: u64) -> Result<()> {
    let mut bytes = fs::read(path)?;
    let at = usize::try_from(bytes.len() as u64 * numerator / denominator)?.min(bytes.len().saturating_sub(1));
    let byte = bytes.get_mut(at).context("the file is empty")?;
    *byte ^= 0x55;
    fs::write(path, bytes).context("damaging")
}

/// Lists the database files whose names match, the newest last.
pub(super) fn files(data: &Path, is: impl Fn(&str) -> bool) -> Result<Vec<PathBuf>> {
    let mut found = Vec::new();
    for entry in fs::read_dir(data.join("db"))? {
        let path = entry?.path();
        if path.file_name().and_then(|name| name.to_str()).is_some_and(&is) {
            found.push(path);
        }
    }
    found.sort();
    Ok(found)
}

fn newest_log(data: &Path) -> Result<PathBuf> {
    files(data, |name| name.ends_with(".log"))?.pop().context("no write-ahead log")
}

impl Act {
    /// Waits until a node's newest write-ahead log is longer than a tail, then kills the node. Returns the path of the
    /// log.
    async fn kill_with_log(&mut self, place: usize) -> Result<PathBuf> {
        let data = self.node(place)?.data();
        let look = async || {
            let path = newest_log(&data).ok()?;
            (fs::metadata(&path).ok()?.len() > LOG).then_some(())
        };
        eventually("the write-ahead log is long enough to corrupt", GROWS, look).await?;
        self.node_mut(place)?.kill().await?;
        newest_log(&data)
    }

    /// Starts a node that must exit on its own and log one of the given messages.
    pub(crate) async fn refuses(&mut self, place: usize, words: &[&str]) -> Result<()> {
        self.node_mut(place)?.start(None)?;
        let end = tokio::time::timeout(NOTICES, self.node_mut(place)?.exited()).await;
        let status =
            end.map_err(anyhow::Error::from).and_then(|end| end).must("refusal", "a node keeps running on corrupted data")?;
        let log = self.node(place)?.log();
        let said = log.rsplit("---- start").next().unwrap_or_default();
        if status.success() || !words.iter().any(|word| said.contains(word)) {
            let seen = format!("node {} exited with {status} without logging any of {words:?}", place + 1);
            self.found.push(Violation::new("refusal", seen));
        }
        self.activated(1);
        Ok(())
    }

    /// Replaces a stopped node: wipes its data, removes the old member, and joins a new one.
    pub(crate) async fn replace(&mut self, place: usize) -> Result<()> {
        let survivors = self.world.running();
        let first = *survivors.first().context("no node is running")?;
        let address = self.node(place)?.peer_address.to_string();
        let status = self.node(first)?.status().await?;
        let members = status.get("members").and_then(serde_json::Value::as_array).context("members")?;
        let of = |member: &&serde_json::Value| member.get("peer_address").and_then(|at| at.as_str()) == Some(&address);
        let old = members.iter().find(of).and_then(|member| member.get("id")?.as_u64()).context("the old member is not in the cluster")?;
        self.wipe(place)?;
        self.remove(first, old).await?;
        self.world.cluster.join(place).await.must("I14", "joining a replacement node")
    }

    /// Removes a member whose keys are known to be destroyed.
    pub(crate) async fn remove(&self, asked: usize, member: u64) -> Result<()> {
        let path = format!("/v1/cluster/members/{member}?destroyed=true");
        let removed = self.node(asked)?.admin.send("DELETE", &path, "", Vec::new().into()).await?;
        ensure!(removed.status < 300, "cannot remove the member: {} {}", removed.status, removed.body);
        Ok(())
    }

    /// Deletes a node's data directory.
    pub(crate) fn wipe(&self, place: usize) -> Result<()> {
        fs::remove_dir_all(self.node(place)?.data()).context("wiping")
    }
}

async fn torn(act: &mut Act) -> Result<()> {
    let follower = act.world.follower().await?;
    let log = act.kill_with_log(follower).await?;
    // A header that announces 500 bytes, of which 40 were written. This record was never acknowledged as durable.
    let mut bytes = fs::read(&log)?;
    bytes.extend([0x12, 0x34, 0x56, 0x78, 0xf4, 0x01, 0x01]);
    bytes.extend([0xaa; 40]);
    fs::write(&log, bytes)?;
    act.activated(1);
    act.restart(follower).await
}

async fn flipped_log(act: &mut Act) -> Result<()> {
    let follower = act.world.follower().await?;
    let log = act.kill_with_log(follower).await?;
    flip(&log, 1, 3)?;
    act.refuses(follower, &["does not open"]).await?;
    act.replace(follower).await
}

/// Corrupts every table file. A read of a corrupted block must not return less data than there is.
async fn flipped_table(act: &mut Act) -> Result<()> {
    let follower = act.world.follower().await?;
    let data = act.node(follower)?.data();
    act.node_mut(follower)?.kill().await?;
    let tables = files(&data, |name| name.ends_with(".sst"))?;
    for table in &tables {
        flip(table, 1, 2)?;
    }
    act.activated(tables.len());
    act.node_mut(follower)?.start(None)?;
    let asked = *act.others(follower).first().context("no other node")?;
    let start = Instant::now();
    let mut compared = false;
    let out = loop {
        if !act.node_mut(follower)?.runs()? {
            let status = act.node_mut(follower)?.exited().await?;
            ensure_refusal(act, status.success(), "a node with corrupted table files exited successfully");
            break format!("the node exited with {status}");
        }
        let ready = act.node(follower)?.admin.get("/readyz").await.is_ok_and(|answer| answer.status == 200);
        if ready && !compared {
            // The comparison reads all data once.
            compared = agreement::round(act.node(asked)?).await.is_ok();
        } else if !ready && compared {
            break "the node left service".to_owned();
        }
        if start.elapsed() > NOTICES * 2 {
            act.found.push(Violation::new("refusal", "a node with corrupted table files is in service"));
            break "the node is in service".to_owned();
        }
        act.hold(Duration::from_millis(100)).await;
    };
    act.note(format!("{} table files corrupted: {out}", tables.len()));
    if act.node_mut(follower)?.runs()? {
        act.node_mut(follower)?.kill().await?;
    }
    act.replace(follower).await
}

fn ensure_refusal(act: &mut Act, wrong: bool, seen: &str) {
    if wrong {
        act.found.push(Violation::new("refusal", seen));
    }
}

async fn damaged_heir(act: &mut Act) -> Result<()> {
    let (leader, heir) = (act.world.leader().await?, act.world.follower().await?);
    let log = act.kill_with_log(heir).await?;
    flip(&log, 1, 3)?;
    act.node_mut(leader)?.kill().await?;
    act.refuses(heir, &["does not open"]).await?;
    act.restart(leader).await?;
    act.flows().await.must("I14", "after the old leader is back")?;
    act.replace(heir).await
}

/// Corrupts the manifest. The node must either exit or have all its data; it must never open with less data or none.
async fn manifest(act: &mut Act, positions: u64) -> Result<()> {
    let follower = act.world.follower().await?;
    act.node_mut(follower)?.terminate().await?;
    let data = act.node(follower)?.data();
    // While isolated, the node cannot acknowledge anything, so the copy stays up to date.
    act.field.isolate(follower)?;
    let kept = act.field.folder().join("kept");
    copy(&data, &kept)?;
    let before = act.last_log_alone(follower).await?.context("the intact store failed to open")?;
    let mut opened = 0;
    for position in 0..positions {
        fs::remove_dir_all(&data)?;
        copy(&kept, &data)?;
        let manifest = files(&data, |name| name.starts_with("MANIFEST"))?.pop().context("no manifest")?;
        flip(&manifest, 2 * position + 1, 2 * positions)?;
        let last = act.last_log_alone(follower).await?;
        act.activated(1);
        opened += usize::from(last.is_some());
        if let Some(last) = last.filter(|last| *last < before) {
            let seen = format!("with a corrupted manifest the log ends at {last} instead of {before}");
            act.found.push(Violation::new("I1", seen));
        }
    }
    act.note(format!("{positions} positions: the store opened intact {opened} times and was rejected otherwise"));
    fs::remove_dir_all(&data)?;
    copy(&kept, &data)?;
    fs::remove_dir_all(&kept)?;
    act.field.heal()?;
    act.restart(follower).await
}

impl Act {
    /// Starts an isolated node and kills it again. Returns its last log index, or `None` if it fails to open its store.
    async fn last_log_alone(&mut self, place: usize) -> Result<Option<u64>> {
        self.node_mut(place)?.start(None)?;
        let start = Instant::now();
        while self.node_mut(place)?.runs()? {
            ensure!(start.elapsed() < NOTICES, "a node neither opens its store nor exits");
            let body = self.node(place)?.admin.get("/metrics").await.map(|answer| answer.body).unwrap_or_default();
            let last =
                body.lines().find_map(|line| line.strip_prefix("woad_raft_last_log_index ")?.parse::<u64>().ok());
            if last.is_some() {
                self.node_mut(place)?.kill().await?;
                return Ok(last);
            }
            self.hold(Duration::from_millis(30)).await;
        }
        self.node_mut(place)?.exited().await?;
        Ok(None)
    }
}

async fn mixed(act: &mut Act) -> Result<()> {
    let follower = act.world.follower().await?;
    let places = act.world.running();
    let other = places.into_iter().find(|place| *place != follower).context("no other node")?;
    act.node_mut(follower)?.terminate().await?;
    let data = act.node(follower)?.data();
    let kept = act.field.folder().join("kept");
    copy(&data, &kept)?;
    // A copy of a directory in use is not a clean one, but only the node that it belongs to matters here.
    fs::remove_dir_all(data.join("db"))?;
    let source = act.node(other)?.data();
    act.node_mut(other)?.terminate().await?;
    copy(&source.join("db"), &data.join("db"))?;
    act.refuses(follower, &["mixes nodes"]).await?;
    act.restart(other).await?;
    fs::remove_dir_all(&data)?;
    copy(&kept, &data)?;
    fs::remove_dir_all(&kept)?;
    act.restart(follower).await?;
    // Open the same directory a second time while it is in use.
    let second = act.second_process(follower)?;
    act.activated(1);
    ensure!(!second.success(), "two processes use the same data directory");
    Ok(())
}

async fn rolled_back(act: &mut Act) -> Result<()> {
    let follower = act.world.follower().await?;
    let (data, kept) = (act.node(follower)?.data(), act.field.folder().join("kept"));
    act.node_mut(follower)?.terminate().await?;
    copy(&data, &kept)?;
    act.restart(follower).await?;
    act.flows().await?;
    act.flows().await?;
    act.node_mut(follower)?.terminate().await?;
    fs::remove_dir_all(&data)?;
    fs::rename(&kept, &data).or_else(|_| copy(&kept, &data).and_then(|()| Ok(fs::remove_dir_all(&kept)?)))?;
    act.node_mut(follower)?.start(None)?;
    act.activated(1);
    act.stays_out(follower).await?;
    act.replace(follower).await
}

async fn older_database(act: &mut Act) -> Result<()> {
    let follower = act.world.follower().await?;
    let (data, kept) = (act.node(follower)?.data(), act.field.folder().join("kept"));
    act.node_mut(follower)?.terminate().await?;
    copy(&data.join("db"), &kept)?;
    act.restart(follower).await?;
    act.flows().await?;
    act.flows().await?;
    act.node_mut(follower)?.terminate().await?;
    fs::remove_dir_all(data.join("db"))?;
    copy(&kept, &data.join("db"))?;
    fs::remove_dir_all(&kept)?;
    // The other nodes would detect the rollback too, but the node must detect it on its own.
    act.field.isolate(follower)?;
    act.refuses(follower, &["rejoin"]).await?;
    act.field.heal()?;
    act.replace(follower).await
}

async fn lost(act: &mut Act) -> Result<()> {
    let follower = act.world.follower().await?;
    act.node_mut(follower)?.kill().await?;
    act.activated(1);
    act.flows().await.must("I14", "with one node down")?;
    act.replace(follower).await
}

impl Act {
    /// Checks that the node exits on its own or never becomes ready, because the other nodes know that it lost entries.
    async fn stays_out(&mut self, place: usize) -> Result<()> {
        let start = Instant::now();
        while start.elapsed() < Duration::from_secs(4) {
            if !self.node_mut(place)?.runs()? {
                self.node_mut(place)?.exited().await?;
                return Ok(());
            }
            let ready = self.node(place)?.admin.get("/readyz").await.is_ok_and(|answer| answer.status == 200);
            if ready {
                self.found.push(Violation::new("refusal", "a node that lost acknowledged entries is ready"));
                break;
            }
            self.hold(Duration::from_millis(50)).await;
        }
        self.node_mut(place)?.kill().await.map(drop)
    }

    /// Runs a second process with a node's configuration, and returns its exit status.
    fn second_process(&self, place: usize) -> Result<std::process::ExitStatus> {
        let program = woad_tests::program("woad")?;
        let config = self.node(place)?.config();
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
