//! Tests of transaction limits, the cluster level, and entries that apply does not support.

use raft_store_core::apply::{ApplyPosition, ApplyVerdict, FatalApplyError, find_early_conflict};
use raft_store_core::layout;
use raft_store_core::limits::{MAX_ENTRY_BYTES, MAX_GUARDS, MAX_MUTATIONS};
use raft_store_core::memory::MemoryKv;
use raft_store_core::wire::{self, guard, mutation};
use raft_store_core::{Batch, ClusterLevel, Kv, MarkerId, Revision, Tx};

use crate::replica::{Replica, with_timestamp};
use crate::tables::{Account, Accounts, LastUse, LastUses, NotBefore, account, key};

struct WideMarker;
impl raft_store_core::Marker for WideMarker {
    type Key = u32;
    const ID: MarkerId = MarkerId(901);
}

fn is_too_large(f: impl FnOnce(&mut Tx<'_>)) -> bool {
    let result = Replica::new().evaluate(1, 1_000, 2_000, |tx| {
        f(tx);
        Ok(())
    });
    result.is_err_and(|abort| abort.is_too_large())
}

#[test]
fn a_transaction_has_limits() {
    let add_guards = |count: usize| {
        move |tx: &mut Tx<'_>| {
            for number in 0..u32::try_from(count).unwrap() {
                tx.marker::<WideMarker>(&number).unwrap();
            }
        }
    };
    assert!(!is_too_large(add_guards(MAX_GUARDS)));
    assert!(is_too_large(add_guards(MAX_GUARDS + 1)));
    let add_mutations = |count: usize| {
        move |tx: &mut Tx<'_>| {
            for number in 0..u32::try_from(count).unwrap() {
                tx.touch::<WideMarker>(&number);
            }
        }
    };
    assert!(!is_too_large(add_mutations(MAX_MUTATIONS)));
    assert!(is_too_large(add_mutations(MAX_MUTATIONS + 1)));
    let write_bytes = |count: usize| {
        move |tx: &mut Tx<'_>| {
            let row = Account { email: "x".repeat(count / 2), ..Account::default() };
            tx.insert::<Accounts>(key(1), row).unwrap().unwrap();
        }
    };
    assert!(!is_too_large(write_bytes(MAX_ENTRY_BYTES / 2)));
    assert!(is_too_large(write_bytes(MAX_ENTRY_BYTES)));
}

fn replica_at_level_zero() -> Replica {
    let kv = MemoryKv::default();
    let position = ApplyPosition { level: ClusterLevel(0), ..ApplyPosition::default() };
    kv.write(Batch { writes: vec![position.to_write_op()] }).unwrap();
    Replica::open(kv)
}

#[test]
fn entry_from_another_cluster_level_has_no_effect() {
    let mut replica = replica_at_level_zero();
    let touch = |tx: &mut Tx<'_>| {
        tx.touch::<NotBefore>(&1);
        Ok(())
    };
    let older = replica.build_entry(1, 1_000, 2_000, touch);
    replica.commit(2, 1_000, |tx| {
        tx.raise_level(ClusterLevel(1));
        Ok(())
    });
    assert_eq!(replica.position.level, ClusterLevel(1));
    assert_eq!(replica.apply_one(&with_timestamp(&older, 1_000)).verdict, ApplyVerdict::LevelChanged);
    assert_eq!(replica.commit(3, 1_000, touch).1.verdict, ApplyVerdict::Committed);
    replica.commit(4, 1_000, |tx| {
        tx.raise_level(ClusterLevel(0));
        Ok(())
    });
    assert_eq!(replica.position.level, ClusterLevel(1), "the cluster level never decreases");
}

#[test]
fn level_raised_within_a_batch_applies_to_its_next_entry() {
    let mut replica = replica_at_level_zero();
    let raise = replica.build_entry(1, 1_000, 2_000, |tx| {
        tx.raise_level(ClusterLevel(1));
        Ok(())
    });
    let older = replica.build_entry(2, 1_000, 2_000, |tx| {
        tx.touch::<NotBefore>(&1);
        Ok(())
    });
    let applied = replica.apply(&[Some(with_timestamp(&raise, 1_000)), Some(with_timestamp(&older, 1_000))]).unwrap();
    assert_eq!(applied[1].as_ref().map(|outcome| &outcome.verdict), Some(&ApplyVerdict::LevelChanged));
}

#[test]
fn a_table_of_a_higher_level_is_not_written() {
    let replica = replica_at_level_zero();
    assert!(replica.evaluate(1, 1_000, 2_000, |tx| tx.put::<Accounts>(key(1), account("a"))).is_err());
    assert!(replica.evaluate(1, 1_000, 2_000, |tx| tx.put_blind::<LastUses>(&1, &LastUse { at: 1 })).is_err());
}

fn entry(guards: Vec<Option<guard::Kind>>, mutations: Vec<Option<mutation::Kind>>) -> wire::TxEntry {
    wire::TxEntry {
        attempt: vec![7; 16],
        deadline_ms: u64::MAX,
        level: 1,
        guards: guards.into_iter().map(|kind| wire::Guard { kind }).collect(),
        mutations: mutations.into_iter().map(|kind| wire::Mutation { kind }).collect(),
        ..wire::TxEntry::default()
    }
}

#[test]
fn entry_from_a_newer_version_stops_the_node_and_writes_nothing() {
    let marker = layout::marker_key(MarkerId(900), &[1]);
    let touch = Some(mutation::Kind::Touch(marker.clone()));
    let unsupported_level_mutation = Some(mutation::Kind::Level(ClusterLevel::SUPPORTED.0 + 1));
    let short_attempt_entry = wire::TxEntry { attempt: vec![7; 15], ..entry(vec![], vec![touch.clone()]) };
    for unknown in [
        entry(vec![None], vec![touch.clone()]),
        entry(vec![Some(guard::Kind::Absent(marker)), None], vec![touch.clone()]),
        entry(vec![], vec![touch.clone(), None]),
        entry(vec![], vec![touch, unsupported_level_mutation]),
        short_attempt_entry,
    ] {
        let mut replica = Replica::new();
        let before = replica.kv.dump();
        let stopped = replica.apply(&[Some(unknown)]);
        assert!(
            matches!(stopped, Err(FatalApplyError::UnknownEntry(Revision(1)) | FatalApplyError::UnsupportedLevel(_))),
            "{stopped:?}"
        );
        assert_eq!(replica.kv.dump(), before);
    }
}

#[test]
fn an_unknown_kind_survives_decoding_as_none() {
    use prost::Message;
    // Field 15, a message: a kind unknown to this version.
    let guard = wire::Guard::decode([0x7a, 0x00].as_slice()).unwrap();
    assert_eq!(guard.kind, None);
    let change = wire::Mutation::decode([0x7a, 0x00].as_slice()).unwrap();
    assert_eq!(change.kind, None);
}

#[test]
fn leader_detects_conflicts_early_and_leaves_time_guards_to_apply() {
    let mut replica = Replica::new();
    let create = |tx: &mut Tx<'_>| {
        let until = Account { expires_ms: Some(2_000), ..account("a") };
        tx.insert::<Accounts>(key(1), until)
    };
    let stale = replica.build_entry(1, 1_000, 2_000, create);
    assert_eq!(find_early_conflict(&replica.snapshot(), &stale).unwrap(), None);
    replica.commit(2, 1_000, create).0.unwrap();
    let key_of = find_early_conflict(&replica.snapshot(), &stale).unwrap();
    assert_eq!(replica.apply_one(&with_timestamp(&stale, 1_000)).verdict, ApplyVerdict::Conflict(key_of.unwrap()));
    let read = replica.build_entry(3, 1_500, 9_000, |tx| tx.get::<Accounts>(&key(1)));
    assert_eq!(find_early_conflict(&replica.snapshot(), &read).unwrap(), None);
}
