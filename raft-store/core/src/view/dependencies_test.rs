//! Tests that the result of a query is reused exactly when nothing that it depends on has changed.

use std::sync::Arc;

use proptest::prelude::*;

use crate::memory::MemoryStore;
use crate::{
    AbortError, ClusterLevel, Index, IndexId, Marker, MarkerId, QueryDependencies, Read, RecordSet, Revision, Sandbox,
    SetAccessPath, SetId, Table, TableDescriptor, TableId, Timestamp, Tx, TxDecision, UniqueIndex, View,
};

#[derive(Clone, PartialEq, prost::Message)]
struct Item {
    #[prost(uint32, tag = "1")]
    label: u32,
    #[prost(uint64, tag = "2")]
    expires_ms: u64,
}

/// Items by owner and number.
#[derive(Debug)]
struct Items;

impl Table for Items {
    type Key = (u8, u8);
    type Row = Item;
    type Indexes = (ItemByLabel,);
    type Sets = (ItemsOfOwner,);
    const ID: TableId = TableId(7);
    const NAME: &'static str = "items";
    fn expires(row: &Item) -> Option<Timestamp> {
        (row.expires_ms != 0).then_some(Timestamp(row.expires_ms))
    }
}

struct ItemByLabel;

impl Index for ItemByLabel {
    type Table = Items;
    type Key = u32;
    const ID: IndexId = IndexId(7);
    const NAME: &'static str = "label";
    const UNIQUE: bool = true;
    fn keys(_: &(u8, u8), row: &Item) -> Vec<u32> {
        vec![row.label]
    }
}

impl UniqueIndex for ItemByLabel {}

struct ItemsOfOwner;

impl RecordSet for ItemsOfOwner {
    type Table = Items;
    type Prefix = u8;
    const ID: SetId = SetId(7);
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes((owner, _): &(u8, u8), _: &Item) -> Vec<u8> {
        vec![*owner]
    }
}

struct NotBefore;

impl Marker for NotBefore {
    type Key = u8;
    const ID: MarkerId = MarkerId(7);
}

type ReadFn = fn(&View<'_>);

#[derive(Clone, Copy, Debug)]
enum Query {
    Get((u8, u8)),
    Find(u32),
    All(u8),
    First(u8),
    Marker(u8),
    HasPassed(u64),
}

impl Query {
    fn run(self, view: &View<'_>) -> Result<String, AbortError> {
        Ok(match self {
            Self::Get(key) => format!("{:?}", view.get::<Items>(&key)?),
            Self::Find(label) => format!("{:?}", view.find::<ItemByLabel>(&label)?),
            Self::All(owner) => format!("{:?}", view.all::<ItemsOfOwner>(&owner)?),
            Self::First(owner) => format!("{:?}", view.first::<ItemsOfOwner>(&owner, 1)?),
            Self::Marker(owner) => format!("{:?}", view.marker::<NotBefore>(&owner)?),
            Self::HasPassed(deadline) => format!("{:?}", view.has_passed(Timestamp(deadline))),
        })
    }
}

#[derive(Clone, Debug)]
enum Change {
    Put((u8, u8), Item),
    Delete((u8, u8)),
    Touch(u8),
    ForgetMarker(u8),
    /// The clock may also go back.
    SetTime(u64),
}

fn new_store() -> Arc<MemoryStore> {
    MemoryStore::new(Timestamp(1), [TableDescriptor::for_table::<Items>()])
}

fn apply(store: &MemoryStore, change: &Change) {
    let write = |tx: &mut Tx<'_>| {
        match change {
            // A duplicate label writes nothing.
            Change::Put(key, item) => drop(tx.put::<Items>(*key, item.clone())?),
            Change::Delete(key) => drop(tx.delete::<Items>(key)?),
            Change::Touch(owner) => tx.touch::<NotBefore>(owner),
            Change::ForgetMarker(owner) => tx.forget_marker::<NotBefore>(owner),
            Change::SetTime(_) => {}
        }
        Ok(if tx.has_written() { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
    };
    store.run(write).unwrap();
    if let Change::SetTime(now) = change {
        store.set_now(Timestamp(*now));
    }
}

fn record<A>(store: &MemoryStore, query: impl FnOnce(&View<'_>) -> A) -> Option<QueryDependencies> {
    store.with_view(|view| Ok(view.record_dependencies(query).1)).unwrap()
}

fn is_satisfied(store: &MemoryStore, dependencies: &QueryDependencies) -> bool {
    store.with_view(|view| view.satisfies(dependencies)).unwrap()
}

fn any_key() -> impl Strategy<Value = (u8, u8)> {
    (0..2_u8, 0..3_u8)
}

fn any_query() -> impl Strategy<Value = Query> {
    prop_oneof![
        any_key().prop_map(Query::Get),
        (0..6_u32).prop_map(Query::Find),
        (0..2_u8).prop_map(Query::All),
        (0..2_u8).prop_map(Query::First),
        (0..2_u8).prop_map(Query::Marker),
        (0..8_u64).prop_map(Query::HasPassed),
    ]
}

fn any_change() -> impl Strategy<Value = Change> {
    prop_oneof![
        3 => (any_key(), 0..6_u32, 0..8_u64).prop_map(|(key, label, expires_ms)| Change::Put(key, Item { label, expires_ms })),
        1 => any_key().prop_map(Change::Delete),
        1 => (0..2_u8).prop_map(Change::Touch),
        1 => (0..2_u8).prop_map(Change::ForgetMarker),
        3 => (1..8_u64).prop_map(Change::SetTime),
    ]
}

proptest! {
    #[test]
    fn satisfied_dependencies_imply_the_same_result(
        history in prop::collection::vec((any_change(), any_query(), any_query()), 1..25),
    ) {
        let store = new_store();
        let mut recorded = Vec::new();
        for (change, first, second) in history {
            apply(&store, &change);
            let query = move |view: &View<'_>| [first, second].map(|query| query.run(view).unwrap());
            let (result, dependencies) = store.with_view(|view| Ok(view.record_dependencies(query))).unwrap();
            recorded.push((query, result, dependencies.unwrap()));
            for (query, result, dependencies) in &recorded {
                if is_satisfied(&store, dependencies) {
                    prop_assert_eq!(result, &store.with_view(|view| Ok(query(view))).unwrap());
                }
            }
        }
    }
}

#[test]
fn result_survives_unrelated_writes_until_its_first_deadline() {
    let store = new_store();
    apply(&store, &Change::Put((0, 0), Item { label: 1, expires_ms: 9 }));
    let dependencies = record(&store, |view| Query::All(0).run(view)).unwrap();
    for change in [Change::Put((1, 0), Item::default()), Change::Touch(0), Change::SetTime(8)] {
        apply(&store, &change);
        assert!(is_satisfied(&store, &dependencies), "{change:?}");
    }
    apply(&store, &Change::SetTime(9));
    assert!(!is_satisfied(&store, &dependencies));
}

#[test]
fn result_is_not_reused_in_an_older_view_that_differs() {
    let store = new_store();
    store
        .with_view(|older| {
            apply(&store, &Change::Touch(0));
            assert!(!older.satisfies(&record(&store, |view| Query::Marker(0).run(view)).unwrap())?);
            assert!(!older.satisfies(&record(&store, |view| view.has_applied(Revision(1))).unwrap())?);
            assert!(older.satisfies(&record(&store, |view| Query::Marker(1).run(view)).unwrap())?);
            Ok(())
        })
        .unwrap();
}

#[test]
fn result_is_not_reused_at_another_level_or_in_another_incarnation() {
    let store = new_store();
    let dependencies = record(&store, |view| (view.level(), view.incarnation())).unwrap();
    assert!(is_satisfied(&store.fork(Revision(50)), &dependencies));
    assert!(!is_satisfied(&store.fork(Revision((1 << Revision::INCARNATION_SHIFT) + 1)), &dependencies));
    store.set_level(ClusterLevel::FIRST);
    assert!(!is_satisfied(&store, &dependencies));
}

#[test]
fn reads_that_cannot_be_checked_later_prevent_reuse() {
    let store = new_store();
    let queries: [(&str, ReadFn); 9] = [
        ("count", |view| _ = view.count_bound::<ItemsOfOwner>(&0).unwrap()),
        ("future revision", |view| assert!(!view.has_applied(Revision(9)))),
        ("now", |view| _ = view.now()),
        ("revision", |view| _ = view.revision()),
        ("position", |view| _ = view.position()),
        ("table scan", |view| _ = view.scan::<Items>(&(), None, 1).unwrap()),
        ("index scan", |view| _ = view.scan_index::<ItemByLabel>(&()).unwrap()),
        ("changed keys", |view| _ = view.changed_keys::<Items>(Revision(0)).unwrap()),
        ("audit chain", |view| _ = view.audit_head("chain").unwrap()),
    ];
    for (name, query) in queries {
        assert!(record(&store, query).is_none(), "{name}");
    }
}

#[test]
fn record_from_another_view_is_a_dependency_only_if_it_is_current() {
    let store = new_store();
    apply(&store, &Change::Put((0, 0), Item::default()));
    let item = store.with_view(|view| view.get::<Items>(&(0, 0))).unwrap().unwrap();
    let dependencies = record(&store, |view| view.depend_on(&item).unwrap()).unwrap();
    assert!(is_satisfied(&store, &dependencies));
    for change in [Change::Put((0, 0), Item { label: 1, expires_ms: 0 }), Change::Delete((0, 0))] {
        apply(&store, &change);
        assert!(!is_satisfied(&store, &dependencies), "{change:?}");
        assert!(record(&store, |view| view.depend_on(&item).unwrap()).is_none(), "{change:?}");
    }
}

#[test]
fn enclosing_query_depends_on_the_reads_of_a_nested_one() {
    let store = new_store();
    let inner = record(&store, |view| Query::Marker(0).run(view)).unwrap();
    let outer = record(&store, |view| {
        assert!(!view.satisfies(&inner).unwrap());
        assert!(view.record_dependencies(|view| Query::Marker(0).run(view)).1.is_none());
    })
    .unwrap();
    assert!(is_satisfied(&store, &outer));
    apply(&store, &Change::Touch(0));
    assert!(!is_satisfied(&store, &outer));
}

#[test]
fn sandbox_neither_records_nor_confirms_dependencies() {
    let store = new_store();
    let dependencies = record(&store, |view| Query::Marker(0).run(view)).unwrap();
    let in_sandbox = |base: &View<'_>| {
        let mut sandbox = Sandbox::new(base);
        sandbox.transact(|tx| {
            tx.touch::<NotBefore>(&1);
            Ok(TxDecision::Commit(()))
        })?;
        let view = sandbox.view()?;
        Ok((view.satisfies(&dependencies)?, view.record_dependencies(|_| ()).1.is_some()))
    };
    assert_eq!(store.with_view(in_sandbox).unwrap(), (false, false));
    // This commit has the same revision as the one in the sandbox.
    apply(&store, &Change::Touch(0));
    assert!(!is_satisfied(&store, &dependencies));
}

#[test]
fn size_of_the_dependencies_does_not_grow_with_a_set() {
    let store = new_store();
    let sizes = [1_u8, 2].map(|number| {
        apply(&store, &Change::Put((0, number), Item { label: number.into(), expires_ms: 0 }));
        record(&store, |view| Query::All(0).run(view)).unwrap().estimated_bytes()
    });
    assert_eq!(sizes[0], sizes[1]);
}
