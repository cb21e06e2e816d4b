//! Fuzzes sequences of log entries over a few keys, so that entries touch each other's records, attempts are repeated,
//! and records expire.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::apply::AppliedEntry;
use raft_store_core::kv::ReadKv;
use raft_store_core::layout::{self, KeyKind, RowValue};
use raft_store_core::validate_entry::validate_entry;
use raft_store_core::wire::{
    AuditEvent, DeleteIf, Guard, IndexPut, KeyRevision, Mutation, Put, TxEntry, guard, mutation,
};
use raft_store_core::{AttemptId, IndexId, Keyspace, MarkerId, SetId, TableId, Timestamp};
use raft_store_core::{TableDescriptor, sweep};

use crate::Target;
use crate::replica::Replica;
use crate::script::InputScript;

pub(super) const TARGET: Target = Target { name: "entry_script", run: target, seeds, dictionary: &[], rounds: 1500 };

const TABLE: TableId = TableId(7);
/// The maximum number of entries in one input.
const MAX_ENTRIES: usize = 64;

fn seeds() -> Vec<Vec<u8>> {
    let mut rng = crate::mutate::Rng::new(1);
    (0..8).map(|_| (0..200).map(|_| rng.next_u64().to_le_bytes()[0]).collect()).collect()
}

fn arbitrary_row_key(script: &mut InputScript<'_>) -> Vec<u8> {
    layout::row_key(TABLE, &[b'a' + script.next_below(4)])
}

fn arbitrary_index_key(script: &mut InputScript<'_>) -> Vec<u8> {
    layout::index_key(IndexId(4), &[b'a' + script.next_below(3)])
}

fn arbitrary_counter_key(script: &mut InputScript<'_>) -> Vec<u8> {
    match script.next_below(2) {
        0 => layout::epoch_key(SetId(3), b"s"),
        _ => layout::marker_key(MarkerId(5), b"m"),
    }
}

fn arbitrary_revision(script: &mut InputScript<'_>, current_revision: u64) -> u64 {
    current_revision.saturating_sub(u64::from(script.next_below(4)))
}

fn arbitrary_guard(script: &mut InputScript<'_>, current_revision: u64, now_ms: u64) -> guard::Kind {
    let near = now_ms.saturating_add(u64::from(script.next_byte())).saturating_sub(20);
    match script.next_below(8) {
        0..3 => guard::Kind::Unchanged(KeyRevision {
            key: arbitrary_row_key(script),
            revision: arbitrary_revision(script, current_revision),
        }),
        3 => guard::Kind::Unchanged(KeyRevision {
            key: arbitrary_counter_key(script),
            revision: arbitrary_revision(script, current_revision),
        }),
        4 => guard::Kind::Absent(arbitrary_row_key(script)),
        5 => guard::Kind::Absent(arbitrary_index_key(script)),
        6 => guard::Kind::Before(near),
        _ => guard::Kind::NotBefore(near),
    }
}

fn arbitrary_expiry(script: &mut InputScript<'_>, now_ms: u64) -> u64 {
    match script.next_below(8) {
        0..4 => 0,
        4 => u64::MAX,
        _ => now_ms.saturating_add(u64::from(script.next_byte()) * 100),
    }
}

fn arbitrary_mutation(script: &mut InputScript<'_>, current_revision: u64, now_ms: u64) -> mutation::Kind {
    match script.next_below(8) {
        0..3 => mutation::Kind::Put(Put {
            key: arbitrary_row_key(script),
            fields: script.next_bytes(6).to_vec(),
            expires_ms: arbitrary_expiry(script, now_ms),
        }),
        3 => mutation::Kind::Delete(arbitrary_row_key(script)),
        4 => mutation::Kind::IndexPut(IndexPut { key: arbitrary_index_key(script), record_key: vec![b'a'] }),
        5 => mutation::Kind::IndexDelete(arbitrary_index_key(script)),
        6 => mutation::Kind::Touch(arbitrary_counter_key(script)),
        _ => mutation::Kind::DeleteIf(DeleteIf {
            key: arbitrary_row_key(script),
            revision: arbitrary_revision(script, current_revision),
            not_before_ms: now_ms.saturating_sub(u64::from(script.next_byte())),
            index_entries: (0..script.next_below(3)).map(|_| arbitrary_index_key(script)).collect(),
        }),
    }
}

fn arbitrary_entry(script: &mut InputScript<'_>, current_revision: u64, now_ms: &mut u64) -> TxEntry {
    // Time mostly advances a little, sometimes beyond every retention period, and sometimes goes back.
    *now_ms = match script.next_below(16) {
        0 => now_ms.saturating_add(100_000),
        1 => now_ms.saturating_sub(50),
        _ => now_ms.saturating_add(u64::from(script.next_byte())),
    };
    let guards = (0..script.next_below(3)).map(|_| Guard { kind: Some(arbitrary_guard(script, current_revision, *now_ms)) }).collect();
    let mutations =
        (0..script.next_below(4)).map(|_| Mutation { kind: Some(arbitrary_mutation(script, current_revision, *now_ms)) }).collect();
    let audit = (0..script.next_below(2))
        .map(|_| AuditEvent { chain: "vo".into(), body: script.next_bytes(3).to_vec() })
        .collect();
    TxEntry {
        attempt: vec![script.next_below(24); 16],
        deadline_ms: now_ms.saturating_add(100).saturating_sub(u64::from(script.next_below(2)) * 200),
        level: if script.next_below(12) == 0 { 2 } else { 1 },
        guards,
        mutations,
        audit,
        timestamp_ms: *now_ms,
        origin: 1,
    }
}

/// Checks that the expiry index names exactly the records that expire.
fn check_expiry_index(kv: &dyn ReadKv) {
    let rows = kv.prefix(Keyspace::State, &[KeyKind::Row as u8]).unwrap();
    let expected: BTreeSet<Vec<u8>> = rows
        .iter()
        .filter_map(|(key, value)| Some(layout::expiry_key(RowValue::parse(value).unwrap().expires_at?, key)))
        .collect();
    let actual: BTreeSet<Vec<u8>> =
        kv.prefix(Keyspace::State, &[KeyKind::Expiry as u8]).unwrap().into_iter().map(|(key, _)| key).collect();
    assert_eq!(expected, actual, "the expiry index must match the records");
}

fn check_sweep_terminates(replica: &mut Replica) {
    let table = TableDescriptor { id: TABLE, writable_when_disk_full: false, index_keys: |_, _| Ok(Vec::new()) };
    for round in 0..4_u8 {
        let now = replica.position.clock.plus_ms(1_000_000);
        let attempt = AttemptId([200 + round; 16]);
        let level = replica.position.level.0;
        let step = sweep::build_next_entry(&replica.kv.snapshot(), &[table], level, now, attempt, now.plus_ms(1000));
        let Some(mut entry) = step.expect("the sweep must not fail") else { return };
        entry.timestamp_ms = now.0;
        validate_entry(&entry, |table| table == TABLE).expect("a sweep entry must be valid");
        replica.apply(&[entry]).unwrap();
        check_expiry_index(&replica.kv.snapshot());
    }
    panic!("the sweep does not finish");
}

/// The input is decoded into entries, which three replicas apply: one in a single batch, one entry by entry, and one
/// with a restart after each entry. All three must reach the same state and return the same results.
pub fn target(data: &[u8]) {
    let mut script = InputScript::new(data);
    let mut entries = Vec::new();
let mut now_ms = 1_000_000_u64;
    while !script.is_exhausted() && entries.len() < MAX_ENTRIES {
        let entry = arbitrary_entry(&mut script, entries.len() as u64, &mut now_ms);
        validate_entry(&entry, |table| table == TABLE).expect("a generated entry must be valid");
        entries.push(entry);
    }
    if entries.is_empty() {
        return;
    }
    let mut batched = Replica::new();
let mut single = Replica::new();
let mut restarted = Replica::new();
    let results = batched.apply(&entries).unwrap();
    let one_by_one: Vec<AppliedEntry> =
        entries.iter().flat_map(|entry| single.apply(std::slice::from_ref(entry)).unwrap()).collect();
    assert_eq!(results, one_by_one, "batching must not change the results");
    let mut after_restarts = Vec::new();
    for entry in &entries {
        after_restarts.extend(restarted.apply(std::slice::from_ref(entry)).unwrap());
        restarted = restarted.restart();
    }
    assert_eq!(results, after_restarts, "restarts must not change the results");
    assert_eq!(batched.dump(), single.dump());
    assert_eq!(batched.dump(), restarted.dump());
    check_applied_once(&results);
    check_expiry_index(&batched.kv.snapshot());
    check_sweep_terminates(&mut batched);
}

/// Checks that a duplicate gets the result of the first attempt, and that the clock never runs back.
fn check_applied_once(results: &[AppliedEntry]) {
    let mut first_results: BTreeMap<[u8; 16], &AppliedEntry> = BTreeMap::new();
    let mut clock = Timestamp(0);
    for applied in results {
        if applied.duplicate {
            let first = first_results.get(&applied.attempt.0).expect("a duplicate must follow a first attempt");
            assert_eq!(
                (&applied.verdict, applied.index, applied.timestamp),
                (&first.verdict, first.index, first.timestamp)
            );
        } else {
            assert!(applied.timestamp >= clock, "timestamps must never decrease");
            clock = applied.timestamp;
            first_results.insert(applied.attempt.0, applied);
        }
    }
}
