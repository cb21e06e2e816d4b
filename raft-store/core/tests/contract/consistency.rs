//! Checks all derived data against the records: index entries, the expiry index and epochs.

use std::collections::BTreeMap;

use raft_store_core::layout::{self, KeyKind, RowValue};
use raft_store_core::table::{IndexSet, SetList};
use raft_store_core::{Key, Keyspace, ReadKv, Revision, Row, Table};

use crate::replica::Replica;
use crate::tables::{Account, AccountKey, Accounts};

/// Scans the whole state of a replica that holds accounts.
pub(crate) fn assert_consistent(replica: &Replica) {
    let kv = replica.kv.snapshot();
    let pairs_of_kind = |kind: KeyKind| kv.prefix(Keyspace::State, &[kind as u8]).unwrap();
    let mut index: BTreeMap<Vec<u8>, Vec<u8>> = BTreeMap::new();
    let mut expiry = Vec::new();
    for (physical, value) in pairs_of_kind(KeyKind::Row) {
        let value = RowValue::parse(&value).unwrap();
        expiry.extend(value.expires_at.map(|expires_at| layout::expiry_key(expires_at, &physical)));
        if layout::parse_id(&physical) != Some(Accounts::ID.0) {
            continue;
        }
        let encoded_key = layout::typed_part(&physical);
        let key = AccountKey::from_bytes(encoded_key).unwrap();
        let row = Account::decode_fields(value.fields).unwrap();
        let mut entries = Vec::new();
        <Accounts as Table>::Indexes::entries(&key, &row, replica.position.level, &mut entries);
        for entry in entries {
            let other = index.insert(entry.key, encoded_key.to_vec());
            assert!(other.is_none_or(|other| other == encoded_key), "two records have the same key in {}", entry.name);
        }
        let mut epochs = Vec::new();
        <Accounts as Table>::Sets::epochs(&key, &row, replica.position.level, &mut epochs);
        for epoch in epochs {
            let touched = kv.get(Keyspace::State, &epoch).unwrap().as_deref().and_then(layout::parse_revision);
            assert!(touched >= Some(value.revision), "{key:?} was written after its set's epoch");
        }
    }
    let stored: BTreeMap<Vec<u8>, Vec<u8>> = pairs_of_kind(KeyKind::Index)
        .into_iter()
        .map(|(key, value)| (key, layout::parse_index_target(&value).to_vec()))
        .collect();
    assert_eq!(stored, index, "the index must match the records");
    expiry.sort();
    assert_eq!(
        pairs_of_kind(KeyKind::Expiry).into_iter().map(|(key, _)| key).collect::<Vec<_>>(),
        expiry,
        "the expiry index must match the records"
    );
    assert!(pairs_of_kind(KeyKind::Meta).len() <= 1);
    let newest = kv.prefix(Keyspace::State, &[KeyKind::Epoch as u8]).unwrap();
    let newest = newest.iter().filter_map(|(_, value)| layout::parse_revision(value)).max();
    assert!(newest.unwrap_or_default() <= Revision(replica.position.applied.0));
}
