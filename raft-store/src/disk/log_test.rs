//! Tests of the Raft log across restarts, crashes and corruption.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use openraft::storage::{IOFlushed, RaftLogReader, RaftLogStorage, RaftSnapshotBuilder, RaftStateMachine};
use openraft::vote::RaftLeaderId;
use openraft::{EntryPayload, LogState};
use prost::Message;
use raft_store_core::memory::PlainSealer;
use raft_store_core::{Revision, TableId, layout, wire};
use tempfile::TempDir;

use super::{Database, FamilySlot, LOG_FAMILY, LogStore, SyncThread};
use crate::convert::entry_to_proto;
use crate::env::SharedEnv;
use crate::machine::{StateMachine, digest};
use crate::types::{Entry, LeaderId, LogId, Proposal, TypeConfig, Vote};

/// One node's storage, without Raft.
struct TestStorage {
    database: Arc<Database>,
    sync_thread: Arc<SyncThread>,
    log: LogStore,
    machine: StateMachine,
}

impl TestStorage {
    fn open(dir: &Path) -> std::io::Result<Self> {
        let database = Arc::new(Database::open(dir).map_err(std::io::Error::other)?);
        let sync_thread = SyncThread::start(Arc::clone(&database), None)?;
        let log = LogStore::open(Arc::clone(&database), Arc::clone(&sync_thread))?;
        let machine = StateMachine::open(Arc::clone(&database), SharedEnv::system(), Arc::new(PlainSealer))?;
        Ok(Self { database, sync_thread, log, machine })
    }

    fn close(self) {
        self.sync_thread.stop();
        self.database.close();
    }

    async fn append(&mut self, term: u64, from: u64, to: u64) {
        let entries: Vec<Entry> = (from..to).map(|index| entry(term, index)).collect();
        self.log.append(entries, IOFlushed::noop()).await.unwrap();
    }

    async fn apply(&mut self, term: u64, from: u64, to: u64) {
        let entries: Vec<_> = (from..to).map(|index| Ok((entry(term, index), None))).collect();
        self.machine.apply(futures::stream::iter(entries)).await.unwrap();
    }

    async fn state(&mut self) -> LogState<TypeConfig> {
        self.log.get_log_state().await.unwrap()
    }

    async fn entries(&mut self) -> Vec<(u64, u64)> {
        let entries = self.log.try_get_log_entries(..).await.unwrap();
        entries.iter().map(|entry| (entry.log_id.leader_id.term, entry.log_id.index)).collect()
    }
}

fn id(term: u64, index: u64) -> LogId {
    LogId::new(LeaderId::new(term, 1), index)
}

/// Builds an entry that writes a record of its own, so that the state shows which entries were applied.
fn entry(term: u64, index: u64) -> Entry {
    let key = layout::row_key(TableId(900), &index.to_be_bytes());
    let put = wire::mutation::Kind::Put(wire::Put { key, fields: index.to_be_bytes().to_vec(), expires_ms: 0 });
    let transaction = wire::TxEntry {
        attempt: u128::from(index).to_be_bytes().to_vec(),
        deadline_ms: 1_000_000,
        level: 1,
        mutations: vec![wire::Mutation { kind: Some(put) }],
        timestamp_ms: 1_000 + index,
        origin: 1,
        ..wire::TxEntry::default()
    };
    Entry { log_id: id(term, index), payload: EntryPayload::Normal(Proposal(transaction.encode_to_vec().into())) }
}

fn copy_dir(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let path = entry.unwrap().path();
        let target = to.join(path.file_name().unwrap());
        if path.is_dir() {
            copy_dir(&path, &target);
        } else {
            fs::copy(&path, &target).unwrap();
        }
    }
}

fn latest_wal_path(dir: &Path) -> PathBuf {
    let logs = fs::read_dir(dir.join("db")).unwrap().map(|entry| entry.unwrap().path());
    logs.filter(|path| path.extension().is_some_and(|extension| extension == "log")).max().unwrap()
}

#[tokio::test]
async fn truncated_entries_stay_deleted_and_their_replacements_persist() {
    let dir = tempfile::tempdir().unwrap();
    let mut disk = TestStorage::open(dir.path()).unwrap();
    disk.append(1, 1, 11).await;
    disk.log.truncate_after(Some(id(1, 6))).await.unwrap();
    assert_eq!(disk.state().await.last_log_id, Some(id(1, 6)));
    disk.append(2, 7, 9).await;
    disk.log.save_vote(&Vote::new(2, 1)).await.unwrap();
    disk.close();

    let mut disk = TestStorage::open(dir.path()).unwrap();
    let expected: Vec<(u64, u64)> = (1..7).map(|index| (1, index)).chain([(2, 7), (2, 8)]).collect();
    assert_eq!(disk.entries().await, expected);
    assert_eq!(disk.state().await.last_log_id, Some(id(2, 8)));
    assert_eq!(disk.log.read_vote().await.unwrap(), Some(Vote::new(2, 1)));
    disk.log.truncate_after(None).await.unwrap();
    assert_eq!(disk.state().await.last_log_id, None);
    disk.close();
}

/// Reclaiming a file removes the tombstones in it, so the entries that they covered in the remaining files reappear.
#[tokio::test]
async fn reappearing_purged_entry_is_not_the_end_of_the_log() {
    let dir = tempfile::tempdir().unwrap();
    let mut disk = TestStorage::open(dir.path()).unwrap();
    disk.append(1, 1, 101).await;
    disk.log.purge(id(1, 100)).await.unwrap();
    let count_entries = |disk: &TestStorage| disk.database.engine.scan(LOG_FAMILY, &[], None).unwrap().count();
    let mut batch = disk.database.log_batch().unwrap();
    batch.put(FamilySlot::First, &60_u64.to_be_bytes(), &entry_to_proto(&entry(1, 60)).encode_to_vec());
    batch.commit_synced().unwrap();
    assert_eq!(count_entries(&disk), 1);
    disk.close();

    let mut disk = TestStorage::open(dir.path()).unwrap();
    let state = disk.state().await;
    assert_eq!((state.last_purged_log_id, state.last_log_id), (Some(id(1, 100)), Some(id(1, 100))));
    assert_eq!(LogStore::read_stored_state(&disk.database).unwrap().last_log_id, Some(id(1, 100)));
    assert_eq!(disk.entries().await, []);
    disk.append(1, 101, 103).await;
    disk.log.purge(id(1, 102)).await.unwrap();
    assert_eq!(count_entries(&disk), 0, "the next purge removes the leftover entries");
    disk.close();
}

#[tokio::test]
async fn purged_log_starts_after_the_last_purged_entry() {
    let dir = tempfile::tempdir().unwrap();
    let mut disk = TestStorage::open(dir.path()).unwrap();
    disk.append(1, 1, 101).await;
    disk.log.purge(id(1, 40)).await.unwrap();
    disk.close();
    let mut disk = TestStorage::open(dir.path()).unwrap();
    assert_eq!(disk.entries().await.first(), Some(&(1, 41)));
    let state = disk.state().await;
    assert_eq!((state.last_purged_log_id, state.last_log_id), (Some(id(1, 40)), Some(id(1, 100))));
    disk.log.purge(id(1, 100)).await.unwrap();
    assert_eq!(disk.entries().await, []);
    assert_eq!(disk.state().await.last_log_id, Some(id(1, 100)));
    disk.close();
    let mut disk = TestStorage::open(dir.path()).unwrap();
    assert_eq!(disk.state().await.last_log_id, Some(id(1, 100)));
    disk.close();
}

#[tokio::test]
async fn cached_entries_match_those_on_disk() {
    let dir = tempfile::tempdir().unwrap();
    let mut disk = TestStorage::open(dir.path()).unwrap();
    disk.append(1, 1, 21).await;
    for step in 0..5 {
        match step {
            0 => {}
            1 => disk.log.truncate_after(Some(id(1, 15))).await.unwrap(),
            2 => disk.append(2, 16, 18).await,
            3 => disk.log.purge(id(1, 9)).await.unwrap(),
            _ => {
                disk.log.purge(id(3, 30)).await.unwrap();
                disk.append(3, 31, 33).await;
            }
        }
        let mut on_disk = LogStore::open(Arc::clone(&disk.database), Arc::clone(&disk.sync_thread)).unwrap();
        for from in 0..34 {
            for to in from..34 {
                let read = disk.log.try_get_log_entries(from..to).await.unwrap();
                assert_eq!(read, on_disk.try_get_log_entries(from..to).await.unwrap(), "step {step}: {from}..{to}");
            }
        }
    }
    disk.close();
}

#[tokio::test]
async fn a_hole_in_the_log_is_an_error_and_never_skipped() {
    let dir = tempfile::tempdir().unwrap();
    let mut disk = TestStorage::open(dir.path()).unwrap();
    disk.append(1, 1, 21).await;
    disk.log.purge(id(1, 5)).await.unwrap();
    let remove = |index: u64| {
        let mut batch = disk.database.log_batch().unwrap();
        batch.delete(FamilySlot::First, &index.to_be_bytes());
        batch.commit_unsynced().unwrap();
    };
    remove(12);
    remove(6);
    // A log store with no cached entries.
    let mut reader = LogStore::open(Arc::clone(&disk.database), Arc::clone(&disk.sync_thread)).unwrap();
    assert!(reader.try_get_log_entries(10..15).await.is_err());
    assert!(reader.try_get_log_entries(6..8).await.is_err());
    assert!(reader.limited_get_log_entries(6, 8).await.is_err());
    assert_eq!(reader.try_get_log_entries(13..15).await.unwrap().len(), 2);
    disk.close();
}

/// Runs appends, applies, purges and votes, and returns a copy of the directory in which they are only in the
/// write-ahead log, not flushed to SST files.
async fn record_workload() -> TempDir {
    let dir = tempfile::tempdir().unwrap();
    let mut disk = TestStorage::open(dir.path()).unwrap();
    for step in 0..20 {
        let from = 1 + step * 5;
        disk.append(1, from, from + 5).await;
        disk.apply(1, from, from + 5).await;
        if step % 4 == 3 {
            disk.log.purge(id(1, from - 5)).await.unwrap();
            disk.log.save_vote(&Vote::new(step, 1)).await.unwrap();
        }
    }
    let copied = tempfile::tempdir().unwrap();
    disk.log.save_vote(&Vote::new(99, 1)).await.unwrap();
    copy_dir(dir.path(), copied.path());
    disk.close();
    copied
}

/// Returns the digest of the state after each index, from a replica without failures.
async fn digests_by_index(to: u64) -> Vec<(Revision, [u8; 32])> {
    let dir = tempfile::tempdir().unwrap();
    let mut disk = TestStorage::open(dir.path()).unwrap();
    let mut out = vec![digest(&disk.machine.0).unwrap()];
    for index in 1..to {
        disk.apply(1, index, index + 1).await;
        out.push(digest(&disk.machine.0).unwrap());
    }
    disk.close();
    out
}

#[tokio::test]
async fn losing_any_wal_tail_leaves_a_consistent_prefix() {
    let recorded = record_workload().await;
    let states = digests_by_index(101).await;
    let length = fs::metadata(latest_wal_path(recorded.path())).unwrap().len();
    // Irregular offsets cut every kind of record at every kind of position.
    for truncated_length in (0..=24).map(|step| length * step / 24 + step % 7).filter(|cut| *cut <= length) {
        let dir = tempfile::tempdir().unwrap();
        copy_dir(recorded.path(), dir.path());
        fs::OpenOptions::new()
            .write(true)
            .open(latest_wal_path(dir.path()))
            .unwrap()
            .set_len(truncated_length)
            .unwrap();
        let mut disk = TestStorage::open(dir.path()).unwrap();
        let state = disk.state().await;
        let purged = state.last_purged_log_id.map_or(0, |id| id.index);
        let last = state.last_log_id.map_or(0, |id| id.index);
        let state_digest = digest(&disk.machine.0).unwrap();
        let applied = state_digest.0.0;
        assert!(purged <= applied && applied <= last, "cut at {truncated_length}: {purged} <= {applied} <= {last}");
        let expected: Vec<(u64, u64)> = (purged + 1..=last).map(|index| (1, index)).collect();
        assert_eq!(disk.entries().await, expected, "cut at {truncated_length}");
        assert_eq!(state_digest, states[usize::try_from(applied).unwrap()], "cut at {truncated_length}");
        // The log continues from there.
        disk.append(2, last + 1, last + 3).await;
        assert_eq!(disk.state().await.last_log_id, Some(id(2, last + 2)));
        disk.close();
    }
}

#[tokio::test]
async fn corruption_in_the_synced_wal_is_rejected_at_open() {
    let recorded = record_workload().await;
    let length = usize::try_from(fs::metadata(latest_wal_path(recorded.path())).unwrap().len()).unwrap();
    for offset in [length / 5, length / 2, length * 3 / 4] {
        let dir = tempfile::tempdir().unwrap();
        copy_dir(recorded.path(), dir.path());
        let path = latest_wal_path(dir.path());
        let mut bytes = fs::read(&path).unwrap();
        bytes[offset] ^= 0x10;
        fs::write(&path, bytes).unwrap();
        assert!(TestStorage::open(dir.path()).is_err(), "flipped at {offset} of {length}");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_snapshot_is_rebuilt_only_if_the_log_does_not_continue_it() {
    let dir = TempDir::new().unwrap();
    let mut disk = TestStorage::open(dir.path()).unwrap();
    let snapshot_at_start = async |disk: &mut TestStorage| {
        openraft::StorageHelper::new(&mut disk.log, &mut disk.machine).with_id(1).get_initial_state().await.unwrap();
        disk.machine.get_current_snapshot().await.unwrap().unwrap().meta.last_log_id.unwrap().index
    };
    disk.append(1, 0, 10).await;
    disk.apply(1, 0, 5).await;
    disk.machine.build_snapshot().await.unwrap();
    disk.apply(1, 5, 10).await;
    disk.log.purge(id(1, 4)).await.unwrap();
    assert_eq!(snapshot_at_start(&mut disk).await, 4);

    disk.log.purge(id(1, 5)).await.unwrap();
    assert_eq!(snapshot_at_start(&mut disk).await, 9);

    // The state is ahead of the log, as after an interrupted install.
    disk.apply(1, 10, 20).await;
    assert_eq!(snapshot_at_start(&mut disk).await, 19);
    disk.close();
}
