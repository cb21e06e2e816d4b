//! Tests corruption of a snapshot in transit, and of the directory that it is installed into.

use std::path::Path;

use openraft::EntryPayload;
use openraft::storage::RaftStateMachine;
use openraft::vote::RaftLeaderId;
use prost::Message;
use raft_store_core::memory::PlainSealer;
use raft_store_core::{TableId, layout, wire};
use tempfile::TempDir;

use super::snapshot::{self, SnapshotSource};
use super::snapshot_stream::{ChunkReader, SnapshotReceiver, StreamHeader, parse_header};
use super::{StateMachine, digest};
use crate::disk::{Database, LocalVolume, SharedVolume};
use crate::env::SharedEnv;
use crate::proto::{Pair, SnapshotChunk, SnapshotRun, SnapshotTrailer, snapshot_chunk::Part};
use crate::types::{Entry, LeaderId, LogId, Proposal, SnapshotMeta, Vote};

type Corruption = fn(&mut Vec<SnapshotChunk>);

struct TestReplica {
    dir: TempDir,
    machine: StateMachine,
}

fn open_machine(dir: &Path) -> StateMachine {
    let database = std::sync::Arc::new(Database::open(dir).unwrap());
    StateMachine::open(database, SharedEnv::system(), std::sync::Arc::new(PlainSealer)).unwrap()
}

impl TestReplica {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        Self { machine: open_machine(dir.path()), dir }
    }

    /// Applies entries `from..to` of a shared log. Each entry writes a different record.
    async fn apply(&mut self, from: u64, to: u64) {
        let entries: Vec<_> = (from..to).map(|index| Ok((entry(index), None))).collect();
        self.machine.apply(futures::stream::iter(entries)).await.unwrap();
    }

    fn snapshot_chunks(&self) -> (SnapshotMeta, Vec<SnapshotChunk>) {
        let snapshot = snapshot::build(&self.machine.0).unwrap();
        let stream_header =
            StreamHeader { vote: Vote::new(1, 1), meta: snapshot.meta.clone(), cluster_id: "cluster".to_owned() };
        let mut sent = Vec::new();
        let mut chunks = ChunkReader::open(&snapshot.snapshot, &stream_header).unwrap();
        while let Some(chunk) = chunks.next_chunk().unwrap() {
            sent.push(chunk);
        }
        (snapshot.meta, sent)
    }

    fn reopen(self) -> Self {
        self.machine.0.database.close();
        drop(self.machine);
        Self { machine: open_machine(self.dir.path()), dir: self.dir }
    }
}

fn entry(index: u64) -> Entry {
    let key = layout::row_key(TableId(900), &index.to_be_bytes());
    let put = wire::mutation::Kind::Put(wire::Put { key, fields: vec![7; 100], expires_ms: 0 });
    let transaction = wire::TxEntry {
        attempt: u128::from(index).to_be_bytes().to_vec(),
        deadline_ms: 10_000,
        level: 1,
        mutations: vec![wire::Mutation { kind: Some(put) }],
        timestamp_ms: 1_000 + index,
        origin: 1,
        ..wire::TxEntry::default()
    };
    let payload = EntryPayload::Normal(Proposal(transaction.encode_to_vec().into()));
    Entry { log_id: LogId::new(LeaderId::new(1, 1), index), payload }
}

fn volume() -> SharedVolume {
    std::sync::Arc::new(LocalVolume)
}

fn receive_chunks(data_dir: &Path, meta: &SnapshotMeta, sent: &[SnapshotChunk]) -> std::io::Result<SnapshotSource> {
    let mut receiver = SnapshotReceiver::start(&volume(), data_dir, meta)?;
    for chunk in sent {
        match chunk.part.clone().unwrap() {
            Part::Header(header) => assert_eq!(parse_header(&header)?.1.last_log_id, meta.last_log_id),
            Part::Run(run) => receiver.receive_run(&run)?,
            Part::Trailer(trailer) => return receiver.finish(&trailer),
        }
    }
    panic!("no trailer");
}

fn runs(sent: &mut [SnapshotChunk]) -> Vec<&mut SnapshotRun> {
    sent.iter_mut()
        .filter_map(|chunk| match chunk.part.as_mut() {
            Some(Part::Run(run)) => Some(run),
            _ => None,
        })
        .collect()
}

fn trailer(sent: &mut [SnapshotChunk]) -> &mut SnapshotTrailer {
    match sent.last_mut().unwrap().part.as_mut() {
        Some(Part::Trailer(trailer)) => trailer,
        other => panic!("{other:?}"),
    }
}

#[tokio::test]
async fn installed_snapshot_equals_the_senders_state_and_survives_a_restart() {
    let mut from = TestReplica::new();
    let mut to = TestReplica::new();
    from.apply(1, 301).await;
    to.apply(1, 20).await;
    let (meta, sent) = from.snapshot_chunks();
    let source = receive_chunks(to.dir.path(), &meta, &sent).unwrap();
    to.machine.install_snapshot(&meta, source).await.unwrap();
    assert_eq!(digest(&to.machine.0).unwrap(), digest(&from.machine.0).unwrap());
    let mut to = to.reopen();
    assert_eq!(digest(&to.machine.0).unwrap(), digest(&from.machine.0).unwrap());
    from.apply(301, 310).await;
    to.apply(301, 310).await;
    assert_eq!(digest(&to.machine.0).unwrap(), digest(&from.machine.0).unwrap());
}

#[tokio::test]
async fn corrupt_stream_is_rejected_and_leaves_nothing_behind() {
    let mut from = TestReplica::new();
    let to = TestReplica::new();
    from.apply(1, 301).await;
    let (meta, intact) = from.snapshot_chunks();
    let before = digest(&to.machine.0).unwrap();

    let damages: [(&str, Corruption); 9] = [
        ("a flipped bit", |sent| runs(sent)[0].pairs[1].value[0] ^= 1),
        ("a wrong checksum", |sent| runs(sent)[0].crc32c ^= 1),
        ("a pair out of order", |sent| runs(sent)[0].pairs.swap(0, 1)),
        ("an unknown family", |sent| runs(sent)[0].family = 3),
        ("families out of order", |sent| sent.swap(1, 2)),
        ("an empty run", |sent| sent.insert(1, SnapshotChunk { part: Some(Part::Run(SnapshotRun::default())) })),
        ("a run left out", |sent| drop(sent.remove(2))),
        ("another count", |sent| trailer(sent).pairs += 1),
        ("another digest", |sent| trailer(sent).sha256[0] ^= 1),
    ];
    for (case, damage) in damages {
        let mut sent = intact.clone();
        damage(&mut sent);
        let error = receive_chunks(to.dir.path(), &meta, &sent);
        assert_eq!(error.unwrap_err().kind(), std::io::ErrorKind::InvalidData, "{case}");
        let staged_count = std::fs::read_dir(to.dir.path().join("staged")).unwrap().count();
        assert_eq!(staged_count, 0, "{case}");
    }
    assert_eq!(digest(&to.machine.0).unwrap(), before);
}

#[tokio::test]
async fn reordered_runs_with_valid_checksums_are_rejected() {
    let dir = tempfile::tempdir().unwrap();
    let mut receiver = SnapshotReceiver::start(&volume(), dir.path(), &SnapshotMeta::default()).unwrap();
    let pair = |key: &[u8]| Pair { key: key.to_vec(), value: Vec::new() };
    let mut run = SnapshotRun { family: 1, pairs: vec![pair(b"b"), pair(b"a")], crc32c: 0 };
    run.crc32c = super::snapshot_stream::run_checksum(&run);
    assert!(receiver.receive_run(&run).is_err());
}

#[tokio::test]
async fn state_that_does_not_match_its_header_is_rejected() {
    let mut from = TestReplica::new();
    let to = TestReplica::new();
    from.apply(1, 50).await;
    let (mut meta, sent) = from.snapshot_chunks();
    meta.last_log_id = Some(LogId::new(LeaderId::new(1, 1), 60));
    let mut receiver = SnapshotReceiver::start(&volume(), to.dir.path(), &meta).unwrap();
    let mut parts = sent.into_iter().skip(1).map(|chunk| chunk.part.unwrap());
    let error = loop {
        match parts.next().unwrap() {
            Part::Run(run) => receiver.receive_run(&run).unwrap(),
            Part::Trailer(trailer) => break receiver.finish(&trailer),
            Part::Header(_) => unreachable!(),
        }
    };
    assert!(error.is_err());
}

#[tokio::test]
async fn failed_transfer_does_not_affect_the_next() {
    let mut from = TestReplica::new();
    let mut to = TestReplica::new();
    from.apply(1, 50).await;
    let (meta, sent) = from.snapshot_chunks();
    let mut broken = SnapshotReceiver::start(&volume(), to.dir.path(), &meta).unwrap();
    let source = receive_chunks(to.dir.path(), &meta, &sent).unwrap();
    broken.receive_run(runs(&mut sent.clone())[0]).unwrap();
    drop(broken);
    to.machine.install_snapshot(&meta, source).await.unwrap();
    assert_eq!(digest(&to.machine.0).unwrap(), digest(&from.machine.0).unwrap());
}

#[tokio::test]
async fn a_crash_between_staging_and_switch_leaves_the_old_state() {
    let mut from = TestReplica::new();
    let mut to = TestReplica::new();
    from.apply(1, 301).await;
    to.apply(1, 20).await;
    let before = digest(&to.machine.0).unwrap();
    let (meta, sent) = from.snapshot_chunks();
    let source = receive_chunks(to.dir.path(), &meta, &sent).unwrap();
    // Performs every step of an installation that comes before the switch.
    let database = &to.machine.0.database;
    let next = database.generation.load().successor();
    database.create_generation(&next).unwrap();
    {
        let staged = super::snapshot_stream::stage(&volume(), to.dir.path(), source, &meta).unwrap();
        database.engine.ingest(next.state_family(), &super::snapshot_stream::state_run_path(&staged)).unwrap();
        std::mem::forget(staged);
    }
    let to = to.reopen();
    assert_eq!(digest(&to.machine.0).unwrap(), before);
    let families = to.machine.0.database.engine.families().unwrap();
    assert!(!families.iter().any(|family| family == next.state_family()), "the unfinished generation is gone");
    assert!(!to.dir.path().join("staged").exists());
}

#[tokio::test]
async fn concurrent_snapshot_builds_do_not_interfere() {
    let mut from = TestReplica::new();
    for round in 0..4 {
        from.apply(1 + round * 10, 11 + round * 10).await;
        let build = || {
            let shared = std::sync::Arc::clone(&from.machine.0);
            std::thread::spawn(move || snapshot::build(&shared).map(|built| built.meta.last_log_id))
        };
        let builds = [build(), build()];
        for built in builds {
            assert_eq!(built.join().unwrap().unwrap().unwrap().index, 10 + round * 10);
        }
    }
}
