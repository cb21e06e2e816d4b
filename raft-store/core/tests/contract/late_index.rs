//! Tests of an index added to a table with records: reads fail below its cluster level and during the backfill, and are
//! complete afterwards.

use prost::Message;
use raft_store_core::backfill::{self, BackfillProgress, IndexBackfill};
use raft_store_core::{
    AbortError, ClusterLevel, Index, IndexId, RecordSet, SetAccessPath, SetId, StoredRecord, Table, TableId, Tx,
};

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
    type Sets = (ShirtsOfColour,);
    const ID: TableId = TableId(902);
    const NAME: &'static str = "shirts";
}

struct ByColour;
impl Index for ByColour {
    type Table = Shirts;
    type Key = u32;
    const ID: IndexId = IndexId(903);
    const NAME: &'static str = "shirts.colour";
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::LATE_INDEXES;
    fn keys(_: &u32, row: &Shirt) -> Vec<u32> {
        vec![row.colour]
    }
}

struct ShirtsOfColour;
impl RecordSet for ShirtsOfColour {
    type Table = Shirts;
    type Prefix = u32;
    const ID: SetId = SetId(903);
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(ByColour::ID);
    const SINCE: ClusterLevel = ClusterLevel::LATE_INDEXES;
    fn prefixes(_: &u32, row: &Shirt) -> Vec<u32> {
        vec![row.colour]
    }
}

const NOW: u64 = 1_000;

struct Fixture {
    replica: Replica,
    attempts: u64,
}

impl Fixture {
    fn new() -> Self {
        Self { replica: Replica::new(), attempts: 0 }
    }

    fn commit<A>(&mut self, f: impl FnOnce(&mut Tx<'_>) -> Result<A, AbortError>) -> A {
        self.attempts += 1;
        self.replica.commit(self.attempts, NOW, f).0
    }

    fn set_colour(&mut self, shirts: impl IntoIterator<Item = u32>, colour: u32) {
        for number in shirts {
            self.commit(|tx| tx.put::<Shirts>(number, Shirt { colour })).unwrap();
        }
    }

    /// Reads the index both as a set and by a scan, and returns the common result or the error.
    fn find_by_colour(&self, colour: u32) -> Result<Vec<u32>, AbortError> {
        let to_keys = |records: Vec<StoredRecord<Shirts>>| records.iter().map(|record| record.key).collect::<Vec<_>>();
        let (guarded, _) = self.replica.evaluate(0, NOW, NOW, |tx| tx.all::<ShirtsOfColour>(&colour))?;
        let scanned = self.replica.with_view(NOW, |view| Ok(view.scan_index::<ByColour>(&colour)))?;
        let guarded = to_keys(guarded);
        assert_eq!(guarded, to_keys(scanned));
        Ok(guarded)
    }
}

#[test]
fn index_is_backfilled_while_records_change_and_readable_once_complete() {
    let mut fixture = Fixture::new();
    fixture.set_colour(0..400, 1);
    let error = fixture.find_by_colour(1).unwrap_err();
    assert_eq!(error.needs_level(), Some("shirts"));
    let index_backfill = IndexBackfill::for_index::<ByColour>();
    assert_eq!(
        fixture.commit(|tx| backfill::run_step(tx, &index_backfill)),
        BackfillProgress::Idle,
        "no backfill runs at this cluster level"
    );

    fixture.commit(|tx| {
        tx.raise_level(ClusterLevel::LATE_INDEXES);
        Ok(())
    });
    assert!(fixture.find_by_colour(1).unwrap_err().is_backfilling());
    assert_eq!(fixture.commit(|tx| backfill::run_step(tx, &index_backfill)), BackfillProgress::Advanced);
    // One record before and one after the position that the backfill has reached.
    fixture.set_colour([3, 390], 2);
    fixture.commit(|tx| tx.delete::<Shirts>(&4));
    fixture.commit(|tx| tx.delete::<Shirts>(&391));
    fixture.set_colour([5, 392], 1);
    fixture.set_colour([400], 2);
    assert!(fixture.find_by_colour(2).unwrap_err().is_backfilling());
    while fixture.commit(|tx| backfill::run_step(tx, &index_backfill)) != BackfillProgress::Complete {}

    assert_eq!(fixture.find_by_colour(2).unwrap(), [3, 390, 400]);
    let rest: Vec<u32> = (0..400).filter(|number| ![3, 4, 390, 391].contains(number)).collect();
    assert_eq!(fixture.find_by_colour(1).unwrap(), rest);
    assert_eq!(
        fixture.commit(|tx| backfill::run_step(tx, &index_backfill)),
        BackfillProgress::Idle,
        "a completed backfill does not run again"
    );
}

#[test]
fn concurrent_record_change_makes_the_backfill_step_conflict() {
    let mut fixture = Fixture::new();
    fixture.set_colour(0..3, 1);
    fixture.commit(|tx| {
        tx.raise_level(ClusterLevel::LATE_INDEXES);
        Ok(())
    });
    let index_backfill = IndexBackfill::for_index::<ByColour>();
    let mut stale = fixture.replica.build_entry(1_000, NOW, NOW + 5_000, |tx| backfill::run_step(tx, &index_backfill));
    stale.timestamp_ms = NOW;
    fixture.set_colour([1], 2);
    let verdict = fixture.replica.apply_one(&stale).verdict;
    assert!(matches!(verdict, raft_store_core::apply::ApplyVerdict::Conflict(_)), "{verdict:?}");
}

#[test]
fn new_cluster_needs_no_backfill() {
    let mut fixture = Fixture::new();
    fixture.commit(backfill::init_cluster_level);
    assert_eq!(fixture.replica.position.level, ClusterLevel::SUPPORTED);
    fixture.set_colour([7], 1);
    assert_eq!(fixture.find_by_colour(1).unwrap(), [7]);
    assert_eq!(
        fixture.commit(|tx| backfill::run_step(tx, &IndexBackfill::for_index::<ByColour>())),
        BackfillProgress::Idle
    );
}
