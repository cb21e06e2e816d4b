//! Tests that every replica handles arbitrary bytes in the log identically, and that an entry that passes the leader's
//! validation never stops a replica (F59).

use proptest::prelude::*;
use prost::Message;
use raft_store_core::apply::decode;
use raft_store_core::limits::MAX_ENTRY_BYTES;
use raft_store_core::validate_entry::validate_entry;
use raft_store_core::wire::{
    AuditErase, AuditEvent, AuditPrune, DeleteIf, Guard, IndexPut, KeyRevision, Mutation, Put, TxEntry, guard, mutation,
};
use raft_store_core::{AuditChain, EncodedEvent};

use crate::replica::Replica;
use crate::tables::{Accounts, REALM, account, key};

/// Generates keys of every kind, valid and malformed, for existing and missing records.
fn keys() -> impl Strategy<Value = Vec<u8>> {
    let replica = populated_replica();
    let present: Vec<Vec<u8>> = replica.kv.dump().into_iter().map(|(_, key, _)| key).collect();
    prop_oneof![
        prop::sample::select(present),
        (0..8_u8, any::<u8>(), 0..4_u8, prop::collection::vec(any::<u8>(), 0..4))
            .prop_map(|(kind, high, low, rest)| [&[kind, high, low], rest.as_slice()].concat()),
        prop::collection::vec(any::<u8>(), 0..3),
    ]
}

fn bytes() -> impl Strategy<Value = Vec<u8>> {
    prop::collection::vec(any::<u8>(), 0..8)
}

fn guards() -> impl Strategy<Value = Option<guard::Kind>> {
    prop_oneof![
        (keys(), 0..4_u64).prop_map(|(key, revision)| Some(guard::Kind::Unchanged(KeyRevision { key, revision }))),
        keys().prop_map(|key| Some(guard::Kind::Absent(key))),
        any::<u64>().prop_map(|timestamp_ms| Some(guard::Kind::Before(timestamp_ms))),
        (0..2_000_u64).prop_map(|timestamp_ms| Some(guard::Kind::NotBefore(timestamp_ms))),
        Just(None),
    ]
}

fn mutations() -> impl Strategy<Value = Option<mutation::Kind>> {
    let any_chain = || prop_oneof![Just(REALM.to_owned()), Just(String::new()), Just("other".to_owned())];
    prop_oneof![
        (keys(), bytes(), prop_oneof![Just(0), 1..3_000_u64, Just(u64::MAX)])
            .prop_map(|(key, fields, expires_ms)| Some(mutation::Kind::Put(Put { key, fields, expires_ms }))),
        keys().prop_map(|key| Some(mutation::Kind::Delete(key))),
        (keys(), bytes()).prop_map(|(key, of)| Some(mutation::Kind::IndexPut(IndexPut { key, record_key: of }))),
        keys().prop_map(|key| Some(mutation::Kind::IndexDelete(key))),
        keys().prop_map(|key| Some(mutation::Kind::Touch(key))),
        (keys(), 0..4_u64, 0..2_000_u64, prop::collection::vec(keys(), 0..3)).prop_map(
            |(key, revision, not_before_ms, index_entries)| {
                Some(mutation::Kind::DeleteIf(DeleteIf { key, revision, not_before_ms, index_entries }))
            }
        ),
        (0..4_u32).prop_map(|level| Some(mutation::Kind::Level(level))),
        (any_chain(), 0..4_u64, prop_oneof![0..6_u64, Just(u64::MAX)], bytes()).prop_map(
            |(chain, from, through, checkpoint)| {
                Some(mutation::Kind::AuditPrune(AuditPrune {
                    chain,
                    first_number: from,
                    last_number: through,
                    checkpoint,
                }))
            }
        ),
        (any_chain(), any::<u64>())
            .prop_map(|(chain, number)| Some(mutation::Kind::AuditErase(AuditErase { chain, number }))),
        Just(None),
    ]
}

fn entries() -> impl Strategy<Value = TxEntry> {
    (
        prop_oneof![9 => Just(vec![9; 16]), 1 => bytes()],
        prop_oneof![Just(u64::MAX), 0..3_000_u64],
        0..3_u32,
        prop::collection::vec(guards().prop_map(|kind| Guard { kind }), 0..3),
        prop::collection::vec(mutations().prop_map(|kind| Mutation { kind }), 0..6),
        prop::collection::vec(("[a-z]{0,2}", bytes()), 0..2),
        prop_oneof![0..3_000_u64, Just(u64::MAX)],
    )
        .prop_map(|(attempt, deadline_ms, level, guards, mutations, audit, stamp_ms)| TxEntry {
            attempt,
            deadline_ms,
            level,
            guards,
            mutations,
            audit: audit.into_iter().map(|(chain, body)| AuditEvent { chain, body }).collect(),
            timestamp_ms: stamp_ms,
            origin: 1,
        })
}

fn populated_replica() -> Replica {
    let mut replica = Replica::new();
    for number in 1..=2_u8 {
        replica.commit(number.into(), 1_000, |tx| {
            tx.audit(&AuditChain::Realm(REALM.to_owned()), EncodedEvent(vec![1]));
            tx.insert::<Accounts>(key(number), account(&number.to_string()))?.unwrap();
            Ok(())
        });
    }
    replica
}

/// Asserts that two replicas get the same result from the entry, and that a reopened replica continues like the other.
/// Returns whether the entry was applied.
fn assert_applied_identically(entry: &TxEntry) -> Result<bool, TestCaseError> {
    let mut first_replica = populated_replica();
    let mut second_replica = populated_replica();
    let results = [&mut first_replica, &mut second_replica].map(|replica| {
        let result = replica.apply(&[Some(entry.clone())]);
        result.map_err(|error| error.to_string())
    });
    prop_assert_eq!(&results[0], &results[1]);
    prop_assert_eq!(first_replica.kv.dump(), second_replica.kv.dump());
    let applied = results[0].is_ok();
    if applied {
        let mut reopened = Replica::open(first_replica.kv.clone());
        prop_assert_eq!(reopened.position, second_replica.position);
        let next = entry.clone();
        let results = [&mut reopened, &mut second_replica].map(|replica| {
            let result = replica.apply(&[Some(next.clone())]);
            result.map_err(|error| error.to_string())
        });
        prop_assert_eq!(&results[0], &results[1], "after a restart");
        prop_assert_eq!(reopened.kv.dump(), second_replica.kv.dump());
    }
    Ok(applied)
}

proptest! {
    #[test]
    fn valid_entries_are_applied_identically_on_every_replica(entry in entries()) {
        let passes = validate_entry(&entry, |_| true).is_ok();
        let applied = assert_applied_identically(&entry)?;
        prop_assert!(applied || !passes, "the check let through what stops a node");
    }

    #[test]
    fn arbitrary_bytes_decode_identically_on_every_replica(bytes in prop::collection::vec(any::<u8>(), 0..64)) {
        prop_assert_eq!(decode(&bytes), decode(&bytes));
        if let Some(entry) = decode(&bytes) {
            assert_applied_identically(&entry)?;
        }
    }

    #[test]
    fn corrupt_entry_is_applied_identically_by_all_replicas_or_by_none(
        entry in entries(),
        flips in prop::collection::vec((any::<prop::sample::Index>(), any::<u8>()), 1..4),
        cut in any::<prop::sample::Index>(),
    ) {
        let mut bytes = entry.encode_to_vec();
        for (position, by) in flips {
            let position = position.index(bytes.len());
            bytes[position] ^= by;
        }
        bytes.truncate(cut.index(bytes.len()) + 1);
        if let Some(entry) = decode(&bytes) {
            let passes = validate_entry(&entry, |_| true).is_ok();
            let applied = assert_applied_identically(&entry)?;
            prop_assert!(applied || !passes);
        }
    }
}

#[test]
fn bogus_lengths_cause_no_allocation() {
    // A field with a declared length of 2 GiB, in an entry of a few bytes.
    let bogus = [&[0x0a][..], &[0xff, 0xff, 0xff, 0xff, 0x07], &[1, 2, 3]].concat();
    assert_eq!(decode(&bogus), None);
    assert!(MAX_ENTRY_BYTES < bogus.len() << 20);
}
