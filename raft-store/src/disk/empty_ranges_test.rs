//! Tests that the cache of empty ranges never changes a result, and that it bounds the cost of a queue on RocksDB.

use std::fs;

use proptest::prelude::*;
use raft_store_core::apply::ApplyPosition;
use raft_store_core::kv::{Batch, Kv as _, KvPair, WriteOp};
use raft_store_core::{Keyspace, ReadKv as _, Revision};

use super::empty_ranges::{MAX_RANGES, MAX_RECENT_KEYS};
use super::range_read::MIN_TOMBSTONES;
use super::{DATABASE_DIR, Database, FakeDisk, StateView};

fn key(number: u32) -> Vec<u8> {
    [[2].as_slice(), &number.to_be_bytes()].concat()
}

fn put(number: u32) -> WriteOp {
    WriteOp::Set(Keyspace::State, key(number), Some(Vec::new()))
}

fn delete(number: u32) -> WriteOp {
    WriteOp::Set(Keyspace::State, key(number), None)
}

/// Writes a batch that raises the revision by one, as the apply step does.
fn apply(database: &Database, writes: impl IntoIterator<Item = WriteOp>) {
    let position = ApplyPosition::read(&database.snapshot().unwrap()).unwrap();
    let position = ApplyPosition { applied: Revision(position.applied.0 + 1), ..position };
    database.write(Batch { writes: writes.into_iter().chain([position.to_write_op()]).collect() }).unwrap();
}

/// Reads a range, and asserts that the engine has the same pairs. Returns the numbers of their keys.
fn read_checked(view: &StateView<'_>, from: u32, to: u32, limit: usize) -> Vec<u32> {
    let (from, to) = (key(from), key(to));
    let pairs = view.range(Keyspace::State, &from, &to, limit).unwrap();
    let stored = view.scrub(Keyspace::State).map(Result::unwrap).map(|(key, value)| (key.into_vec(), value.into_vec()));
    let expected: Vec<KvPair> = stored.filter(|(key, _)| (&from..&to).contains(&key)).take(limit).collect();
    assert_eq!(pairs, expected);
    pairs.iter().map(|(key, _)| u32::from_be_bytes(*key.last_chunk().unwrap())).collect()
}

/// Opens a database on an engine for which every range is cached.
fn open_fake_database() -> Database {
    let database = Database::fake(&FakeDisk::default(), "data".as_ref()).unwrap();
    apply(&database, []);
    database
}

#[derive(Clone, Debug)]
enum TestStep {
    Apply(Vec<WriteOp>),
    /// Writes a batch that leaves the revision as it is, with or without a position.
    WriteAtSameRevision(WriteOp, bool),
    OpenView,
    /// Reads from, to and at most, in one of the open views or in a new one.
    Read(u32, u32, usize, prop::sample::Index),
}

fn step_strategy() -> impl Strategy<Value = TestStep> {
    let number = || 0..12_u32;
    let delete_range = |(a, b): (u32, u32)| WriteOp::DeleteRange(Keyspace::State, key(a.min(b)), key(a.max(b) + 1));
    let write = move || {
        prop_oneof![
            3 => number().prop_map(put),
            5 => number().prop_map(delete),
            1 => (number(), number()).prop_map(delete_range),
        ]
    };
    prop_oneof![
        60 => prop::collection::vec(write(), 0..6).prop_map(TestStep::Apply),
        1 => (write(), any::<bool>()).prop_map(|(write, has_position)| TestStep::WriteAtSameRevision(write, has_position)),
        15 => Just(TestStep::OpenView),
        120 => (number(), 0..14_u32, 0..6_usize, any::<prop::sample::Index>())
            .prop_map(|(from, to, limit, view)| TestStep::Read(from, to, limit, view)),
    ]
}

proptest! {
    #[test]
    fn old_and_new_views_read_what_the_engine_holds(steps in prop::collection::vec(step_strategy(), 1..120)) {
        let database = open_fake_database();
        let mut views = Vec::new();
        for step in steps {
            match step {
                TestStep::Apply(writes) => apply(&database, writes),
                TestStep::WriteAtSameRevision(write, has_position) => {
                    let position = ApplyPosition::read(&database.snapshot().unwrap()).unwrap().to_write_op();
                    let writes = has_position.then_some(position).into_iter().chain([write]).collect();
                    database.write(Batch { writes }).unwrap();
                }
                TestStep::OpenView => views.push(database.snapshot().unwrap()),
                TestStep::Read(from, to, limit, view) => {
                    let new_view = database.snapshot().unwrap();
                    read_checked(views.get(view.index(2 * views.len() + 1)).unwrap_or(&new_view), from, to, limit);
                }
            }
        }
    }
}

#[test]
fn keys_beyond_the_split_limit_are_not_hidden() {
    let orders: [fn(u32) -> u32; 3] = [|step| 2 * step, |step| 60 - 2 * step, |step| step * 23 % 61];
    for order in orders {
        let database = open_fake_database();
        read_checked(&database.snapshot().unwrap(), 0, 100, 100);
        apply(&database, (0..30).map(order).map(put));
        assert_eq!(read_checked(&database.snapshot().unwrap(), 0, 100, 100).len(), 30);
    }
}

#[test]
fn a_view_that_is_older_than_the_recent_keys_hides_no_key() {
    let database = open_fake_database();
    let old_view = database.snapshot().unwrap();
    apply(&database, [put(5)]);
    apply(&database, (100..).take(MAX_RECENT_KEYS).map(put));
    assert_eq!(read_checked(&old_view, 0, 10, 1), [0; 0]);
    assert_eq!(read_checked(&database.snapshot().unwrap(), 0, 10, 1), [5]);
}

/// Returns the number of tombstones that a read of the current state steps over.
fn count_tombstones(database: &Database, from: u32, to: u32, limit: usize) -> u64 {
    let before = database.read_stats.scanned_tombstones.get();
    database.snapshot().unwrap().range(Keyspace::State, &key(from), &key(to), limit).unwrap();
    database.read_stats.scanned_tombstones.get() - before
}

#[test]
fn a_full_cache_evicts_the_least_recently_used_range() {
    let database = open_fake_database();
    let is_cached = |number: u32| count_tombstones(&database, number, number + 1, 1) == 0;
    let (used, unused) = (0, 1);
    assert!(!is_cached(used) && !is_cached(unused));
    apply(&database, []);
    assert!(is_cached(used));
    assert!((2..).take(MAX_RANGES - 1).all(|number| !is_cached(number)));
    assert!(is_cached(used) && !is_cached(unused));
}

/// Each batch moves the only key to a position that the readers have just found empty.
#[test]
fn concurrent_readers_never_miss_a_key() {
    let database = open_fake_database();
    apply(&database, [put(0)]);
    std::thread::scope(|scope| {
        let move_key = |step: u32| apply(&database, [delete(step * 3 % 7), put((step + 1) * 3 % 7)]);
        let writer = scope.spawn(move || (0..5_000).for_each(move_key));
        while !writer.is_finished() {
            assert_eq!(read_checked(&database.snapshot().unwrap(), 0, 7, 2).len(), 1);
        }
    });
}

/// The outbox reads pages of 16 entries across its queues, of which the first has an entry that stays.
#[test]
fn polls_of_queues_on_rocksdb_step_over_a_bounded_number_of_tombstones() {
    const LENGTH: u32 = 500;
    const QUEUES: [u32; 2] = [1_000, 2_000];
    let dir = tempfile::tempdir().unwrap();
    let database = Database::open(dir.path()).unwrap();
    let poll = |from: u32| count_tombstones(&database, from, 3_000, 16);
    apply(&database, QUEUES.into_iter().flat_map(|start| start..start + LENGTH).chain([0]).map(put));
    for position in 0..LENGTH {
        for from in [0, QUEUES[0], QUEUES[1]] {
            assert!(poll(from) <= 2 * MIN_TOMBSTONES, "from {from} after {position} removals");
        }
        apply(&database, QUEUES.map(|start| delete(start + position)));
    }
    poll(0);
    assert_eq!(poll(0), 0, "an idle poll");
    for number in 1..10 {
        apply(&database, [put(number)]);
        assert_eq!(poll(0), 0, "an entry before the tombstones");
        apply(&database, [delete(number)]);
        assert_eq!((poll(0), poll(0)), (1, 0));
    }
    // The first queue now receives new entries, and is never empty.
    for number in 10..300 {
        apply(&database, [put(number), delete(number - 2)]);
        assert!(poll(0) <= MIN_TOMBSTONES, "entry {number}");
    }
    database.close();
}

#[test]
fn a_full_page_on_rocksdb_does_not_step_over_the_tombstones_behind_it() {
    let dir = tempfile::tempdir().unwrap();
    let database = Database::open(dir.path()).unwrap();
    apply(&database, [put(0)].into_iter().chain((1..=10).map(delete)));
    assert_eq!([1, 2].map(|limit| count_tombstones(&database, 0, 20, limit)), [0, 10]);
    database.close();
}

#[test]
fn a_corrupt_block_on_rocksdb_fails_each_read_of_its_range() {
    let dir = tempfile::tempdir().unwrap();
    let database = Database::open(dir.path()).unwrap();
    apply(&database, (0..5_000).map(put));
    database.engine.remove_deleted_data(&|| false).unwrap();
    database.close();
    drop(database);
    let files = fs::read_dir(dir.path().join(DATABASE_DIR)).unwrap().map(|entry| entry.unwrap().path());
    let tables = files.filter(|path| path.extension().is_some_and(|extension| extension == "sst"));
    let path = tables.max_by_key(|path| path.metadata().unwrap().len()).unwrap();
    let mut bytes = fs::read(&path).unwrap();
    let offset = bytes.len() / 3;
    bytes[offset] ^= 0xff;
    fs::write(&path, bytes).unwrap();
    let database = Database::open(dir.path()).unwrap();
    for _ in 0..2 {
        let error = database.snapshot().unwrap().range(Keyspace::State, &key(0), &key(5_000), usize::MAX).unwrap_err();
        assert!(error.0.contains("checksum mismatch"), "{error}");
    }
    database.close();
}
