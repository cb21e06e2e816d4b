//! Compares the two engines: the same operations must leave the same column families, across reopening and crashes.

use std::path::Path;
use std::sync::Arc;

use parking_lot::Mutex;
use proptest::prelude::*;

use super::database::{Database, Generation};
use super::engine::{Durability, Engine as _, EngineReader, FamilySlot};
use super::fake::FakeDisk;

const FAMILIES: [&str; 2] = ["log", "data.1"];

#[derive(Clone, Debug)]
enum EngineOp {
    Write(Vec<(bool, u8, Option<u8>)>, Durability),
    DeleteRange(bool, u8, u8),
    Sync,
    Checkpoint,
    /// The process is killed but the machine stays up, so nothing is lost.
    Kill,
}

fn engine_op() -> impl Strategy<Value = EngineOp> {
    let write = prop::collection::vec((any::<bool>(), 0..24u8, any::<Option<u8>>()), 0..6);
    let durability = prop_oneof![Just(Durability::Unsynced), Just(Durability::Synced)];
    prop_oneof![
        8 => (write, durability).prop_map(|(writes, durability)| EngineOp::Write(writes, durability)),
        2 => (any::<bool>(), 0..24u8, 0..24u8).prop_map(|(of, a, b)| EngineOp::DeleteRange(of, a.min(b), a.max(b))),
        1 => Just(EngineOp::Sync),
        1 => Just(EngineOp::Checkpoint),
        1 => Just(EngineOp::Kill),
    ]
}

const fn family_slot(second: bool) -> FamilySlot {
    if second { FamilySlot::Second } else { FamilySlot::First }
}

fn dump(reader: &dyn EngineReader) -> Vec<(bool, Vec<u8>, Vec<u8>)> {
    let view = reader.open_snapshot(FAMILIES).unwrap();
    let mut out = Vec::new();
    for second in [false, true] {
        for pair in view.scan(family_slot(second), &[], None) {
            let (key, value) = pair.unwrap();
            assert_eq!(view.get(family_slot(second), &key).unwrap().as_deref(), Some(&*value));
            out.push((second, key.into_vec(), value.into_vec()));
        }
    }
    out
}

fn apply_op(database: &Database, step: &EngineOp) {
    match step {
        EngineOp::Write(writes, durability) => {
            let mut batch = database.engine.batch(FAMILIES).unwrap();
            for (second, key, value) in writes {
                match value {
                    Some(value) => batch.put(family_slot(*second), &[*key], &[*value]),
                    None => batch.delete(family_slot(*second), &[*key]),
                }
            }
            batch.commit(*durability).unwrap();
        }
        EngineOp::DeleteRange(second, from, to) => {
            let mut batch = database.engine.batch(FAMILIES).unwrap();
            batch.delete_range(family_slot(*second), &[*from], &[*to]);
            batch.commit_unsynced().unwrap();
        }
        EngineOp::Sync => database.sync_wal().unwrap(),
        EngineOp::Checkpoint => {
            let path = database.data_dir.join("copy");
            drop(database.volume.remove_dir(&path));
            database.engine.checkpoint(&path).unwrap();
            let copy = database.volume.open_checkpoint(&path).unwrap();
            assert_eq!(dump(&*copy), dump(&*database.engine));
        }
        EngineOp::Kill => {}
    }
}

fn open_fake(disk: &FakeDisk) -> Database {
    Database::fake(disk, Path::new("/node")).unwrap()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, ..ProptestConfig::default() })]

    #[test]
    fn both_engines_hold_the_same_data_after_the_same_operations(steps in prop::collection::vec(engine_op(), 1..40)) {
        let dir = tempfile::tempdir().unwrap();
        let disk = FakeDisk::default();
        let (mut real, mut simulated) = (Database::open(dir.path()).unwrap(), open_fake(&disk));
        for step in steps {
            apply_op(&real, &step);
            apply_op(&simulated, &step);
            if matches!(step, EngineOp::Kill) {
                drop(real);
                real = Database::open(dir.path()).unwrap();
                disk.crash(|pending| pending);
                simulated = open_fake(&disk);
            }
            prop_assert_eq!(dump(&*real.engine), dump(&*simulated.engine));
            prop_assert_eq!(real.engine.last("log").unwrap(), simulated.engine.last("log").unwrap());
        }
    }
}

#[test]
fn both_engines_ingest_runs_and_drop_generations_alike() {
    let dir = tempfile::tempdir().unwrap();
    let disk = FakeDisk::default();
    for database in [Database::open(dir.path()).unwrap(), open_fake(&disk)] {
        let staged = dir.path().join("staged");
        database.volume.create_dir(&staged).unwrap();
        let file = staged.join("state.sst");
        let mut run = database.volume.create_sorted_run(&file).unwrap();
        for key in 1..4u8 {
            run.put(&[key], &[key]).unwrap();
        }
        assert!(run.put(&[2], &[]).is_err());
        run.finish().unwrap();
        assert!(database.volume.exists(&file));
        let next = Generation::new(2);
        database.create_generation(&next).unwrap();
        database.engine.ingest(next.state_family(), &file).unwrap();
        let mut families = database.engine.families().unwrap();
        families.retain(|family| family != "default");
        families.sort();
        assert_eq!(families, ["data.1", "data.2", "log", "meta", "outcomes.1", "outcomes.2"]);
        assert_eq!(database.engine.get(next.state_family(), &[3]).unwrap(), Some(vec![3]));
        database.drop_other_generations();
        assert!(database.engine.get(next.state_family(), &[3]).is_err());
        database.engine.reclaim("log", &[9]).unwrap();
        database.close();
    }
}

/// Otherwise a power failure can leave a database that RocksDB fails to open: see the tests of `wal`.
#[test]
fn column_families_of_a_generation_exist_before_the_wal_is_synced() {
    let disk = FakeDisk::default();
    let database = open_fake(&disk);
    let present = Arc::new(Mutex::new(Vec::new()));
    let seen = Arc::clone(&present);
    let shared_disk = disk.clone();
    disk.before_sync(move || *seen.lock() = shared_disk.open(&[]).families().unwrap());
    let next = Generation::new(2);
    database.create_generation(&next).unwrap();
    let synced = present.lock();
    assert!(
        next.families().iter().all(|family| synced.iter().any(|synced_family| synced_family == family)),
        "{synced:?}"
    );
}

#[test]
fn a_crash_leaves_what_was_synced_and_a_prefix_of_the_rest() {
    let disk = FakeDisk::default();
    let put = |database: &Database, key: u8, durability: Durability| {
        let mut batch = database.engine.batch(FAMILIES).unwrap();
        batch.put(FamilySlot::First, &[key], &[key]);
        batch.commit(durability).unwrap();
    };
    let database = open_fake(&disk);
    put(&database, 1, Durability::Unsynced);
    put(&database, 2, Durability::Synced);
    for key in 3..7 {
        put(&database, key, Durability::Unsynced);
    }
    assert_eq!(disk.crash(|pending| pending - 3), 3);
    assert!(database.engine.last("log").is_err(), "a handle opened before the crash must no longer work");
    let database = open_fake(&disk);
    assert_eq!(dump(&*database.engine).len(), 3);
    put(&database, 9, Durability::Unsynced);
    disk.crash(|_| 0);
    assert_eq!(dump(&*open_fake(&disk).engine).len(), 3);
}

/// Asserts at compile time that the database can be shared between threads.
const _: () = {
    const fn shared<T: Send + Sync>() {}
    shared::<Arc<Database>>();
};
