//! Tests that the record cache never changes a result: the same history is applied and read on RocksDB with and without
//! the cache (docs/internals/store.md, rule 6).

use std::sync::Arc;

use openraft::EntryPayload;
use openraft::storage::RaftStateMachine;
use openraft::vote::RaftLeaderId;
use proptest::prelude::*;
use prost::Message;
use raft_store_core::apply::ApplyPosition;
use raft_store_core::memory::PlainSealer;
use raft_store_core::{Keyspace, MarkerId, ReadKv, TableId, layout, wire};
use tempfile::TempDir;

use super::{StateMachine, digest};
use crate::disk::{Database, Generation, StateView};
use crate::env::SharedEnv;
use crate::types::{Entry, LeaderId, LogId, Proposal};

const KEYS: u8 = 5;

#[derive(Clone, Debug)]
enum TestGuard {
    /// The record is unchanged since a revision, which the index selects from the revisions so far.
    Unchanged(u8, prop::sample::Index),
    Absent(u8),
}

#[derive(Clone, Debug)]
enum TestMutation {
    Put(u8, u8, bool),
    Delete(u8),
    Touch(u8),
}

#[derive(Clone, Debug)]
enum TestStep {
    /// Applies entries as one chunk.
    Apply(Vec<(Vec<TestGuard>, Vec<TestMutation>)>),
    /// Opens a view and keeps it open.
    OpenView,
    /// Reads a key in one of the open views, or in a new one.
    Read(u8, prop::sample::Index),
}

fn step_strategy() -> impl Strategy<Value = TestStep> {
    let writable_key = || 0..KEYS;
    let any_key = || 0..2 * KEYS;
    let guard = prop_oneof![
        3 => (any_key(), any::<prop::sample::Index>()).prop_map(|(key, choice)| TestGuard::Unchanged(key, choice)),
        1 => any_key().prop_map(TestGuard::Absent),
    ];
    let change = prop_oneof![
        4 => (writable_key(), any::<u8>(), any::<bool>()).prop_map(|(key, value, expires)| TestMutation::Put(key, value, expires)),
        1 => writable_key().prop_map(TestMutation::Delete),
        1 => (KEYS..2 * KEYS).prop_map(TestMutation::Touch),
    ];
    let entry = (prop::collection::vec(guard, 0..3), prop::collection::vec(change, 0..3));
    prop_oneof![
        2 => prop::collection::vec(entry, 1..6).prop_map(TestStep::Apply),
        1 => Just(TestStep::OpenView),
        4 => (any_key(), any::<prop::sample::Index>()).prop_map(|(key, view)| TestStep::Read(key, view)),
    ]
}

/// Returns the key of a record, or of a marker for numbers from [`KEYS`] upwards.
fn key(number: u8) -> Vec<u8> {
    if number < KEYS { layout::row_key(TableId(900), &[number]) } else { layout::marker_key(MarkerId(900), &[number]) }
}

fn entry(index: u64, guards: &[TestGuard], changes: &[TestMutation]) -> Entry {
    let guards = guards.iter().map(|guard| match guard {
        TestGuard::Unchanged(number, choice) => wire::guard::Kind::Unchanged(wire::KeyRevision {
            key: key(*number),
            revision: 1 + choice.index(usize::try_from(index).unwrap()) as u64,
        }),
        TestGuard::Absent(number) => wire::guard::Kind::Absent(key(*number)),
    });
    let mutations = changes.iter().map(|change| match change {
        TestMutation::Put(number, value, expires) => {
            let expires_ms = if *expires { 5_000 } else { 0 };
            wire::mutation::Kind::Put(wire::Put { key: key(*number), fields: vec![*value; 30], expires_ms })
        }
        TestMutation::Delete(number) => wire::mutation::Kind::Delete(key(*number)),
        TestMutation::Touch(number) => wire::mutation::Kind::Touch(key(*number)),
    });
    let transaction = wire::TxEntry {
        attempt: u128::from(index).to_be_bytes().to_vec(),
        deadline_ms: 1_000_000,
        level: 1,
        guards: guards.map(|kind| wire::Guard { kind: Some(kind) }).collect(),
        mutations: mutations.map(|kind| wire::Mutation { kind: Some(kind) }).collect(),
        timestamp_ms: 1_000 + index,
        origin: 1,
        ..wire::TxEntry::default()
    };
    let payload = EntryPayload::Normal(Proposal(transaction.encode_to_vec().into()));
    Entry { log_id: LogId::new(LeaderId::new(1, 1), index), payload }
}

struct TestReplica {
    _dir: TempDir,
    machine: StateMachine,
}

impl TestReplica {
    fn new(bytes: u64) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let database = Arc::new(Database::open(dir.path()).unwrap());
        database.generation.store(Arc::new(Generation::with_cache_size(1, bytes)));
        let machine = StateMachine::open(database, SharedEnv::system(), Arc::new(PlainSealer)).unwrap();
        Self { _dir: dir, machine }
    }

    async fn apply(&mut self, entries: Vec<Entry>) {
        let entries: Vec<_> = entries.into_iter().map(|entry| Ok((entry, None))).collect();
        self.machine.apply(futures::stream::iter(entries)).await.unwrap();
    }
}

fn read(view: &StateView<'_>, number: u8) -> Option<Vec<u8>> {
    view.get(Keyspace::State, &key(number)).unwrap()
}

async fn run_steps(steps: Vec<TestStep>) {
    let mut cached = TestReplica::new(64 * 1024);
    let mut uncached = TestReplica::new(0);
    let databases = [&cached, &uncached].map(|replica| Arc::clone(&replica.machine.0.database));
    let [cached_database, uncached_database] = &databases;
    let mut views = Vec::new();
    let mut index = 0;
    for step in steps {
        match step {
            TestStep::Apply(entries) => {
                let log_entries: Vec<Entry> = (index + 1..)
                    .zip(&entries)
                    .map(|(index, (guards, changes))| entry(index, guards, changes))
                    .collect();
                index += log_entries.len() as u64;
                cached.apply(log_entries.clone()).await;
                uncached.apply(log_entries).await;
            }
            TestStep::OpenView => {
                views.push((StateView::open(cached_database).unwrap(), StateView::open(uncached_database).unwrap()));
            }
            TestStep::Read(number, view) => {
                let view_index = view.index(views.len() + 1);
                let (cached_value, other) = match views.get(view_index) {
                    Some((one, other)) => (read(one, number), read(other, number)),
                    None => (
                        read(&StateView::open(cached_database).unwrap(), number),
                        read(&StateView::open(uncached_database).unwrap(), number),
                    ),
                };
                assert_eq!(cached_value, other, "key {number} in view {view_index} of {} at {index}", views.len());
            }
        }
    }
    for number in 0..2 * KEYS {
        for (cached_view, other) in &views {
            assert_eq!(read(cached_view, number), read(other, number));
        }
    }
    drop(views);
    assert_eq!(digest(&cached.machine.0).unwrap(), digest(&uncached.machine.0).unwrap());
    let stats = |replica: &TestReplica| {
        let stats = &replica.machine.0.stats;
        (stats.entries.get(), stats.conflicts.get(), stats.duplicates.get())
    };
    assert_eq!(stats(&cached), stats(&uncached));
    for database in &databases {
        database.close();
    }
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 48, ..ProptestConfig::default() })]
    #[test]
    fn results_are_the_same_with_and_without_the_record_cache(steps in prop::collection::vec(step_strategy(), 1..60)) {
        tokio::runtime::Builder::new_current_thread().build().unwrap().block_on(run_steps(steps));
    }
}

/// Every entry writes the same record, so each view must show its own revision for that record, whenever it is opened.
#[test]
fn views_opened_while_entries_are_applied_see_their_own_revision() {
    const ENTRIES: u64 = 1_500;
    let mut replica = TestReplica::new(64 * 1024);
    let database = Arc::clone(&replica.machine.0.database);
    let expires = false;
    let entries = (1..=ENTRIES).map(|index| entry(index, &[], &[TestMutation::Put(0, 1, expires)]));
    let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
    std::thread::scope(|scope| {
        let check_reads = || {
            let mut seen_count = 0;
            while seen_count < ENTRIES {
                let view = StateView::open(&database).unwrap();
                seen_count = ApplyPosition::read(&view).unwrap().applied.0;
                for _ in 0..2 {
                    let written =
                        read(&view, 0).as_deref().and_then(layout::parse_revision).map_or(0, |revision| revision.0);
                    assert_eq!(written, seen_count);
                }
            }
        };
        scope.spawn(check_reads);
        scope.spawn(check_reads);
        for entry in entries {
            runtime.block_on(replica.apply(vec![entry]));
        }
    });
    database.close();
}
