//! Fuzzes proposals from other nodes: every replica must apply an entry that the leader accepts, with the same effect.

use prost::Message;
use raft_store_core::validate_entry::validate_entry;
use raft_store_core::wire::{
    AuditEvent, DeleteIf, Guard, IndexPut, KeyRevision, Mutation, Put, TxEntry, guard, mutation,
};
use raft_store_core::{IndexId, MarkerId, SetId, TableId, layout};

use crate::Target;
use crate::replica::Replica;

pub(super) const TARGET: Target = Target { name: "entry", run: target, seeds, dictionary: &[], rounds: 3000 };

fn test_row_key(key: &[u8]) -> Vec<u8> {
    layout::row_key(TableId(7), key)
}

fn build_entry(attempt: u8, guards: Vec<guard::Kind>, mutations: Vec<mutation::Kind>) -> TxEntry {
    TxEntry {
        attempt: vec![attempt; 16],
        deadline_ms: 10_000,
        level: 1,
        guards: guards.into_iter().map(|kind| Guard { kind: Some(kind) }).collect(),
        mutations: mutations.into_iter().map(|kind| Mutation { kind: Some(kind) }).collect(),
        timestamp_ms: 5000,
        origin: 1,
        ..TxEntry::default()
    }
}

/// Returns the entry that sets up the initial state.
fn initial_entry() -> TxEntry {
    let put = |key: &[u8], expires_ms| {
        mutation::Kind::Put(Put { key: test_row_key(key), fields: b"old".to_vec(), expires_ms })
    };
    let touch = mutation::Kind::Touch(layout::epoch_key(SetId(3), b"s"));
    let mut first = build_entry(9, Vec::new(), vec![put(b"a", 0), put(b"b", 7000), touch]);
    first.audit = vec![AuditEvent { chain: "vo".into(), body: b"begun".to_vec() }];
    first
}

fn seeds() -> Vec<Vec<u8>> {
    let unchanged_guard = |key, revision| guard::Kind::Unchanged(KeyRevision { key, revision });
    let put = mutation::Kind::Put(Put { key: test_row_key(b"a"), fields: b"new".to_vec(), expires_ms: 9000 });
    let delete_if = DeleteIf {
        key: test_row_key(b"b"),
        revision: 1,
        not_before_ms: 5000,
        index_entries: vec![layout::index_key(IndexId(4), b"i")],
    };
    let index = IndexPut { key: layout::index_key(IndexId(4), b"i"), record_key: b"a".to_vec() };
    let mut audited =
        build_entry(3, vec![guard::Kind::Before(6000), guard::Kind::NotBefore(4000)], vec![mutation::Kind::Level(1)]);
    audited.audit =
        vec![AuditEvent { chain: String::new(), body: vec![1] }, AuditEvent { chain: "vo".into(), body: Vec::new() }];
    [
        initial_entry(),
        audited,
        build_entry(
            1,
            vec![unchanged_guard(test_row_key(b"a"), 1), guard::Kind::Absent(test_row_key(b"c"))],
            vec![put, mutation::Kind::IndexPut(index)],
        ),
        build_entry(2, vec![unchanged_guard(test_row_key(b"b"), 2)], vec![mutation::Kind::Delete(test_row_key(b"b"))]),
        build_entry(
            4,
            Vec::new(),
            vec![mutation::Kind::DeleteIf(delete_if), mutation::Kind::Touch(layout::marker_key(MarkerId(5), b"m"))],
        ),
        build_entry(5, Vec::new(), vec![mutation::Kind::IndexDelete(layout::index_key(IndexId(4), b"i"))]),
    ]
    .map(|entry| entry.encode_to_vec())
    .to_vec()
}

/// Checks that arbitrary bytes either fail to decode, are rejected by the leader, or are applied exactly once and
/// identically on every replica.
pub fn target(data: &[u8]) {
    let Ok(entry) = TxEntry::decode(data) else { return };
    let decoded = TxEntry::decode(entry.encode_to_vec().as_slice()).expect("an entry decodes from its own bytes");
    assert!(decoded == entry, "an entry must survive a round trip");
    if validate_entry(&entry, |table| table == TableId(7)).is_err() {
        return;
    }
    let mut replica = Replica::new();
let mut batch_replica = Replica::new();
    replica.apply(&[initial_entry()]).unwrap();
    let together =
        batch_replica.apply(&[initial_entry(), entry.clone(), entry.clone()]).expect("a validated entry must apply");
    let mut replica = replica.restart();
    let applied = replica.apply(std::slice::from_ref(&entry)).expect("a validated entry must apply").remove(0);
    assert_eq!(applied, together[1], "the result must depend only on the log");
    let mut replica = replica.restart();
    let repeated = replica.apply(&[entry]).expect("a validated entry must apply").remove(0);
    assert!(repeated.duplicate, "an attempt takes effect once");
    assert_eq!(
        (&repeated.verdict, repeated.attempt),
        (&applied.verdict, applied.attempt),
        "a duplicate must return the same outcome"
    );
    assert_eq!(repeated, together[2]);
    assert_eq!(replica.dump(), batch_replica.dump(), "replicas agree");
}
