//! Tests of an index added to a table with records: reads fail below its cluster level and during the backfill, and are
//! complete afterwards.

use prost::Message;
use raft_store_core::fill::{self, Fillable, Filled};
use raft_store_core::{Abort, Index, IndexId, Level, Read, Set, SetId, Stored, Table, TableId, Through, Tx};

use crate::replica::Replica;

#[derive(Clone, PartialEq, Eq, Message)]
struct Shirt {
    #[prost(uint32, tag = "1")]
    colour: u32,
}

struct Shirts;
impl Table for Shirts {
    type Key = u32;
    type Row = Shirt;
    type Indexes = (ByColour,);
    type Sets = (OfColour,);
    const ID: TableId = TableId(902);
    const NAME: &'static str = "shirts";
}

struct ByColour;
impl Index for ByColour {
    type Of = Shirts;
    type Key = u32;
    const ID: IndexId = IndexId(903);
    const NAME: &'static str = "shirts.colour";
    const UNIQUE: bool = false;
    const SINCE: Level = Level::LATE_INDEXES;
    fn keys(_: &u32, row: &Shirt) -> Vec<u32> {
        vec![row.colour]
    }
}

struct OfColour;
impl Set for OfColour {
    type Of = Shirts;
    type Prefix = u32;
    const ID: SetId = SetId(903);
    const THROUGH: Through = Through::Index(ByColour::ID);
    const SINCE: Level = Level::LATE_INDEXES;
    fn prefixes(_: &u32, row: &Shirt) -> Vec<u32> {
        vec![row.colour]
    }
}

const NOW: u64 = 1_000;

struct World {
    replica: Replica,
    attempts: u64,
}

impl World {
    fn new() -> Self {
        Self { replica: Replica::new(), attempts: 0 }
    }

    fn commit<A>(&mut self, f: impl FnOnce(&mut Tx<'_>) -> Result<A, Abort>) -> A {
        self.attempts += 1;
        self.replica.commit(self.attempts, NOW, f).0
    }

    fn dye(&mut self, shirts: impl IntoIterator<Item = u32>, colour: u32) {
        for number in shirts {
            self.commit(|tx| tx.put::<Shirts>(number, Shirt { colour })).unwrap();
        }
    }

    /// Reads the index both as a set and by a scan, and returns the common result or the error.
    fn of_colour(&self, colour: u32) -> Result<Vec<u32>, Abort> {
        let numbers = |found: Vec<Stored<Shirts>>| found.iter().map(|one| one.key).collect::<Vec<_>>();
        let (guarded, _) = self.replica.evaluate(0, NOW, NOW, |tx| tx.all::<OfColour>(&colour))?;
        let scanned = self.replica.look(NOW, |view| Ok(view.scan_index::<ByColour>(&colour)))?;
        let guarded = numbers(guarded);
        assert_eq!(guarded, numbers(scanned));
        Ok(guarded)
    }
}

#[test]
fn it_is_filled_while_records_change_and_read_when_it_is_whole() {
    let mut world = World::new();
    world.dye(0..400, 1);
    let refused = world.of_colour(1).unwrap_err();
    assert_eq!(refused.needs_level(), Some("shirts"));
    let late = Fillable::of::<ByColour>();
    assert_eq!(world.commit(|tx| fill::step(tx, &late)), Filled::Before, "not at this level");

    world.commit(|tx| {
        tx.raise_level(Level::LATE_INDEXES);
        Ok(())
    });
    assert!(world.of_colour(1).unwrap_err().is_filling());
    assert_eq!(world.commit(|tx| fill::step(tx, &late)), Filled::Some);
    // One record before and one after the position that the backfill has reached.
    world.dye([3, 390], 2);
    world.commit(|tx| tx.delete::<Shirts>(&4));
    world.commit(|tx| tx.delete::<Shirts>(&391));
    world.dye([5, 392], 1);
    world.dye([400], 2);
    assert!(world.of_colour(2).unwrap_err().is_filling());
    while world.commit(|tx| fill::step(tx, &late)) != Filled::All {}

    assert_eq!(world.of_colour(2).unwrap(), [3, 390, 400]);
    let rest: Vec<u32> = (0..400).filter(|number| ![3, 4, 390, 391].contains(number)).collect();
    assert_eq!(world.of_colour(1).unwrap(), rest);
    assert_eq!(world.commit(|tx| fill::step(tx, &late)), Filled::Before, "once is enough");
}

#[test]
fn a_record_that_changes_under_the_job_makes_it_start_over() {
    let mut world = World::new();
    world.dye(0..3, 1);
    world.commit(|tx| {
        tx.raise_level(Level::LATE_INDEXES);
        Ok(())
    });
    let late = Fillable::of::<ByColour>();
    let mut stale = world.replica.entry(1_000, NOW, NOW + 5_000, |tx| fill::step(tx, &late));
    stale.stamp_ms = NOW;
    world.dye([1], 2);
    let verdict = world.replica.apply_one(&stale).verdict;
    assert!(matches!(verdict, raft_store_core::apply::Verdict::Conflict(_)), "{verdict:?}");
}

#[test]
fn a_new_cluster_has_it_from_its_first_record_on() {
    let mut world = World::new();
    world.commit(fill::begin_cluster);
    assert_eq!(world.replica.position.level, Level::SUPPORTED);
    world.dye([7], 1);
    assert_eq!(world.of_colour(1).unwrap(), [7]);
    assert_eq!(world.commit(|tx| fill::step(tx, &Fillable::of::<ByColour>())), Filled::Before);
}
