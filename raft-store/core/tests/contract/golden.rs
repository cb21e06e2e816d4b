//! The exact bytes of log entries and stored records. A change here is a format change: it needs a new cluster level,
//! not a new golden file.

use data_encoding::HEXLOWER;
use prost::Message;
use raft_store_core::apply::{ApplyPosition, ApplyVerdict};
use raft_store_core::audit::{self, ChainHead};
use raft_store_core::layout;
use raft_store_core::wire::{
    AuditErase, AuditEvent, AuditPrune, DeleteIf, Guard, IndexPut, KeyRevision, Mutation, OutcomeRecord, Put, TxEntry,
    guard, mutation,
};
use raft_store_core::{ClusterLevel, IndexId, Key, Keyspace, MarkerId, Revision, SetId, TableId, Timestamp, Tx, kv};

use crate::replica::{Replica, with_timestamp};
use crate::tables::{Account, Accounts, LastUse, LastUses, NotBefore, account, key};

const GOLDEN: &str = include_str!("golden.txt");

fn assert_golden(name: &str, bytes: &[u8]) {
    let line = format!("{name} {}", HEXLOWER.encode(bytes));
    assert!(GOLDEN.lines().any(|golden| golden == line), "not in golden.txt:\n{line}");
}

fn entry() -> TxEntry {
    let row = layout::row_key(TableId(900), b"k");
    let index = layout::index_key(IndexId(901), b"i");
    let guards = [
        guard::Kind::Unchanged(KeyRevision { key: row.clone(), revision: 300 }),
        guard::Kind::Absent(index.clone()),
        guard::Kind::Before(1_700_000_000_000),
        guard::Kind::NotBefore(1_600_000_000_000),
    ];
    let conditional_delete =
        DeleteIf { key: row.clone(), revision: 300, not_before_ms: 5, index_entries: vec![index.clone(), vec![9]] };
    let mutations = [
        mutation::Kind::Put(Put { key: row.clone(), fields: b"fields".to_vec(), expires_ms: 1_700_000_000_000 }),
        mutation::Kind::Delete(row),
        mutation::Kind::IndexPut(IndexPut { key: index.clone(), record_key: b"k".to_vec() }),
        mutation::Kind::IndexDelete(index),
        mutation::Kind::Touch(layout::epoch_key(SetId(902), b"p")),
        mutation::Kind::DeleteIf(conditional_delete),
        mutation::Kind::Level(2),
        mutation::Kind::AuditPrune(AuditPrune {
            chain: "r".to_owned(),
            first_number: 1,
            last_number: 256,
            checkpoint: b"signed".to_vec(),
        }),
        mutation::Kind::AuditErase(AuditErase { chain: "r".to_owned(), number: 300 }),
    ];
    TxEntry {
        attempt: (0..16).collect(),
        deadline_ms: 1_700_000_005_000,
        level: 1,
        guards: guards.map(|kind| Guard { kind: Some(kind) }).to_vec(),
        mutations: mutations.map(|kind| Mutation { kind: Some(kind) }).to_vec(),
        audit: vec![AuditEvent { chain: "r".to_owned(), body: b"event".to_vec() }],
        timestamp_ms: 1_700_000_000_001,
        origin: 3,
    }
}

#[test]
fn entries() {
    let entry = entry();
    for guard in &entry.guards {
        let kind = guard.kind.as_ref().unwrap();
        let name = match kind {
            guard::Kind::Unchanged(_) => "guard.unchanged",
            guard::Kind::Absent(_) => "guard.absent",
            guard::Kind::Before(_) => "guard.before",
            guard::Kind::NotBefore(_) => "guard.not_before",
        };
        assert_golden(name, &guard.encode_to_vec());
    }
    for change in &entry.mutations {
        let name = match change.kind.as_ref().unwrap() {
            mutation::Kind::Put(_) => "mutation.put",
            mutation::Kind::Delete(_) => "mutation.delete",
            mutation::Kind::IndexPut(_) => "mutation.index_put",
            mutation::Kind::IndexDelete(_) => "mutation.index_delete",
            mutation::Kind::Touch(_) => "mutation.touch",
            mutation::Kind::DeleteIf(_) => "mutation.delete_if",
            mutation::Kind::Level(_) => "mutation.level",
            mutation::Kind::AuditPrune(_) => "mutation.audit_prune",
            mutation::Kind::AuditErase(_) => "mutation.audit_erase",
            mutation::Kind::Forget(_) => "mutation.forget",
            mutation::Kind::AuditRemove(_) => "mutation.audit_remove",
            mutation::Kind::AuditImport(_) => "mutation.audit_import",
        };
        assert_golden(name, &change.encode_to_vec());
    }
    // Added after the entry above, whose bytes must not change.
    let forget = Mutation { kind: Some(mutation::Kind::Forget(vec![3, 0, 7])) };
    assert_golden("mutation.forget", &forget.encode_to_vec());
    let remove = Mutation { kind: Some(mutation::Kind::AuditRemove("r".to_owned())) };
    assert_golden("mutation.audit_remove", &remove.encode_to_vec());
    let import = raft_store_core::wire::AuditImport { chain: "r".to_owned(), number: 1, value: vec![2] };
    let import = Mutation { kind: Some(mutation::Kind::AuditImport(import)) };
    assert_golden("mutation.audit_import", &import.encode_to_vec());
    let bytes = entry.encode_to_vec();
    assert_golden("entry", &bytes);
    assert_eq!(TxEntry::decode(bytes.as_slice()).unwrap(), entry);
}

#[test]
fn outcomes() {
    let record = OutcomeRecord {
        attempt: vec![7; 16],
        timestamp_ms: 1_700_000_000_001,
        verdict: 2,
        conflict_key: vec![1, 3, 132],
    };
    assert_golden("outcome", &record.encode_to_vec());
}

#[test]
fn verdicts_as_apply_writes_them() {
    let mut replica = Replica::new();
    let create = |tx: &mut Tx<'_>| tx.insert::<Accounts>(key(1), Account { expires_ms: Some(1_500), ..account("a") });
    let stale = replica.build_entry(2, 1_000, 9_000, create);
    let late_entry = replica.build_entry(3, 1_000, 1_001, create);
    replica.commit(1, 1_000, create).0.unwrap();
    let reader = replica.build_entry(4, 1_100, 9_000, |tx| tx.get::<Accounts>(&key(1)));
    let other_level = TxEntry { level: 9, ..reader.clone() };
    let verdicts = [
        replica.apply_one(&with_timestamp(&stale, 1_000)).verdict,
        replica.apply_one(&with_timestamp(&late_entry, 1_600)).verdict,
        replica.apply_one(&with_timestamp(&TxEntry { attempt: vec![5; 16], ..other_level }, 1_600)).verdict,
        replica.apply_one(&with_timestamp(&reader, 1_600)).verdict,
    ];
    assert!(matches!(
        verdicts,
        [ApplyVerdict::Conflict(_), ApplyVerdict::Late, ApplyVerdict::LevelChanged, ApplyVerdict::TimeGuard]
    ));
    for (space, key, value) in replica.kv.dump() {
        if space == Keyspace::Outcomes {
            assert_golden(&format!("stored.{}", HEXLOWER.encode(&key)), &value);
        }
    }
}

#[test]
fn physical_keys() {
    assert_golden("key.meta", &layout::meta_key("position"));
    assert_golden("key.row", &layout::row_key(TableId(0x0102), b"k"));
    assert_golden("key.index", &layout::index_key(IndexId(0x0102), b"k"));
    assert_golden("key.epoch", &layout::epoch_key(SetId(0x0102), b"k"));
    assert_golden("key.marker", &layout::marker_key(MarkerId(0x0102), b"k"));
    assert_golden("key.expiry", &layout::expiry_key(Timestamp(0x0102_0304), &layout::row_key(TableId(0x0102), b"k")));
    assert_golden("key.audit_head", &audit::head_key("re"));
    assert_golden("key.audit_base", &audit::base_key("re"));
    assert_golden("key.audit_event", &audit::event_key("re", 258));
    assert_golden("key.audit_cluster", &audit::event_key("", 1));
}

#[test]
fn values() {
    assert_golden("value.row", &layout::row_value(Revision(258), Some(Timestamp(0x0304)), b"fields"));
    assert_golden("value.row_without_expiry", &layout::row_value(Revision(258), None, b"fields"));
    assert_golden("value.index", &layout::index_value(Revision(258), b"k"));
    let digest = |stamp, body: &[u8]| audit::event_digest(Timestamp(stamp), audit::body_digest(body));
    let head = ChainHead::EMPTY.extend(Revision(1), digest(3, b"one")).extend(Revision(258), digest(4, b"event"));
    let event = audit::StoredEvent {
        number: 2,
        index: Revision(258),
        timestamp: Timestamp(4),
        body_digest: audit::body_digest(b"event"),
        head: head.digest,
        body: b"event".to_vec(),
    };
    assert_golden("value.audit_event", &event.to_value());
    assert_golden("audit.digest", &head.digest);
    let position = ApplyPosition { applied: Revision(258), clock: Timestamp(0x0304), level: ClusterLevel(1) };
    let kv::WriteOp::Set(Keyspace::State, key, Some(value)) = position.to_write_op() else { unreachable!() };
    assert_golden(&format!("value.position.{}", HEXLOWER.encode(&key)), &value);
}

#[test]
fn typed_keys() {
    assert_golden("typed.text", &"a\0é".to_owned().to_bytes());
    assert_golden("typed.bytes", &vec![0u8, 1, 0xff].to_bytes());
    assert_golden("typed.tuple", &(String::new(), 0x0102u16, 0x0304_0506u32, 7u64).to_bytes());
    assert_golden("typed.fixed", &([1u8, 2, 3], 4u8).to_bytes());
}

#[test]
fn a_whole_state() {
    let mut replica = Replica::new();
    replica.commit(1, 1_000, |tx| {
        let row = Account { aliases: vec!["x".to_owned()], expires_ms: Some(9_000), ..account("a") };
        tx.insert::<Accounts>(key(1), row)?.unwrap();
        tx.put_blind::<LastUses>(&2, &LastUse { at: 3 })?;
        tx.touch::<NotBefore>(&4);
        tx.audit(&raft_store_core::AuditChain::Cluster, raft_store_core::EncodedEvent(b"made".to_vec()));
        Ok(())
    });
    let dump = replica.kv.dump();
    let state: Vec<u8> = dump.iter().flat_map(|(_, key, value)| [key.as_slice(), value.as_slice()].concat()).collect();
    assert_golden("state", &state);
}
