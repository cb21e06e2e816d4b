//! Identifies the log entries that are rejected on a nearly full disk (docs/internals/store.md, rule 17): those that
//! create records. Entries that revoke, update or delete records are accepted, so that revocation, deletion, the sweep
//! and membership changes continue, using the disk reserve.

use std::collections::BTreeSet;

use crate::ids::TableId;
use crate::layout;
use crate::wire::{TxEntry, guard, mutation};

/// Returns whether the entry creates a record in a table that is not `writable` on a nearly full disk. A put to a key
/// at which the transaction has read a record counts as a replacement.
#[must_use]
pub fn creates_records(entry: &TxEntry, writable: impl Fn(TableId) -> bool) -> bool {
    let put_keys = entry.mutations.iter().filter_map(|change| match &change.kind {
        Some(mutation::Kind::Put(put)) => Some(put.key.as_slice()),
        _ => None,
    });
    let mut put_keys = put_keys.filter(|key| !layout::parse_id(key).map(TableId).is_some_and(&writable)).peekable();
    if put_keys.peek().is_none() {
        return false;
    }
    let existing: BTreeSet<&[u8]> = entry
        .guards
        .iter()
        .filter_map(|guard| match &guard.kind {
            Some(guard::Kind::Unchanged(expected)) => Some(expected.key.as_slice()),
            _ => None,
        })
        .collect();
    put_keys.any(|key| !existing.contains(key))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::{Guard, IndexPut, KeyRevision, Mutation, Put};

    fn entry(guards: Vec<guard::Kind>, changes: Vec<mutation::Kind>) -> TxEntry {
        TxEntry {
            guards: guards.into_iter().map(|kind| Guard { kind: Some(kind) }).collect(),
            mutations: changes.into_iter().map(|kind| Mutation { kind: Some(kind) }).collect(),
            ..TxEntry::default()
        }
    }

    fn put(table: u16) -> mutation::Kind {
        let key = layout::row_key(TableId(table), b"k");
        mutation::Kind::Put(Put { key, fields: vec![1], expires_ms: 0 })
    }

    fn unchanged_guard(table: u16) -> guard::Kind {
        guard::Kind::Unchanged(KeyRevision { key: layout::row_key(TableId(table), b"k"), revision: 7 })
    }

    fn is_rejected(guards: Vec<guard::Kind>, changes: Vec<mutation::Kind>) -> bool {
        creates_records(&entry(guards, changes), |table| table == TableId(7))
    }

    #[test]
    fn creating_a_record_counts_as_growth() {
        let absent = guard::Kind::Absent(layout::row_key(TableId(8), b"k"));
        assert!(is_rejected(vec![absent], vec![put(8)]));
        assert!(is_rejected(vec![], vec![put(8)]), "a put without a read may create a record");
        assert!(is_rejected(vec![unchanged_guard(8)], vec![put(8), put(9)]), "one of the two puts may create a record");
        assert!(is_rejected(vec![unchanged_guard(9)], vec![put(8)]), "the guard covers a different record");
    }

    #[test]
    fn updates_revocations_and_deletions_do_not_count_as_growth() {
        let row = layout::row_key(TableId(8), b"k");
        assert!(
            !is_rejected(vec![unchanged_guard(8)], vec![put(8)]),
            "suspending, rotating or revoking only replaces a record"
        );
        assert!(!is_rejected(vec![], vec![put(7)]), "a revocation");
        assert!(!is_rejected(vec![], vec![mutation::Kind::Delete(row.clone())]));
        assert!(!is_rejected(vec![], vec![mutation::Kind::Touch(row.clone()), mutation::Kind::IndexDelete(row)]));
        let moved = mutation::Kind::IndexPut(IndexPut { key: vec![2, 0, 1], record_key: vec![1] });
        assert!(!is_rejected(vec![unchanged_guard(8)], vec![put(8), moved]), "renamed");
        assert!(!is_rejected(vec![], vec![]));
    }
}
