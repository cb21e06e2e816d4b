//! Validates an entry on the leader before it is appended. Once in the log, a malformed entry would stop every node
//! (docs/internals/store.md, rule 21).

use prost::Message;

use crate::audit::{ChainBase, MAX_PRUNED, StoredEvent};
use crate::ids::{ClusterLevel, TableId};
use crate::layout::{self, KeyKind};
use crate::limits::{MAX_ENTRY_BYTES, MAX_GUARDS, MAX_MUTATIONS};
use crate::wire::{TxEntry, guard, mutation};

/// The reason an entry must not be appended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MalformedEntryError {
    /// The attempt ID is not 16 bytes long.
    #[error("attempt ID has the wrong length")]
    Attempt,
    /// The entry exceeds a limit in [`crate::limits`].
    #[error("entry too large")]
    TooLarge,
    /// A guard is of an unknown kind, or refers to a key that cannot be guarded.
    #[error("malformed guard")]
    Guard,
    /// A mutation is of an unknown kind, writes a key that it must not write, or sets a level above the one this binary
    /// supports.
    #[error("malformed mutation")]
    Mutation,
    /// A record belongs to a table that this binary does not know.
    #[error("unknown table {0}")]
    Table(TableId),
}

/// Validates the structure of an entry. `is_known_table` returns whether a table exists.
///
/// # Errors
/// [`MalformedEntryError`]: the entry must be rejected. Nothing was changed.
pub fn validate_entry(entry: &TxEntry, is_known_table: impl Fn(TableId) -> bool) -> Result<(), MalformedEntryError> {
    if entry.attempt.len() != 16 {
        return Err(MalformedEntryError::Attempt);
    }
    let exceeds_counts = entry.guards.len() > MAX_GUARDS || entry.mutations.len() > MAX_MUTATIONS;
    if exceeds_counts || entry.encoded_len() > MAX_ENTRY_BYTES {
        return Err(MalformedEntryError::TooLarge);
    }
    for guard in &entry.guards {
        let key = match guard.kind.as_ref().ok_or(MalformedEntryError::Guard)? {
            guard::Kind::Unchanged(expected) => &expected.key,
            guard::Kind::Absent(key) => key,
            guard::Kind::Before(_) | guard::Kind::NotBefore(_) => continue,
        };
        if !has_kind(key, &[KeyKind::Row, KeyKind::Index, KeyKind::Epoch, KeyKind::Marker]) {
            return Err(MalformedEntryError::Guard);
        }
    }
    for change in &entry.mutations {
        validate_mutation(change.kind.as_ref().ok_or(MalformedEntryError::Mutation)?, &is_known_table)?;
    }
    Ok(())
}

fn validate_mutation(
    change: &mutation::Kind,
    is_known_table: &impl Fn(TableId) -> bool,
) -> Result<(), MalformedEntryError> {
    let is_valid = match change {
        mutation::Kind::Put(put) => return validate_row_key(&put.key, is_known_table),
        mutation::Kind::Delete(key) => return validate_row_key(key, is_known_table),
        mutation::Kind::DeleteIf(removal) => {
            validate_row_key(&removal.key, is_known_table)?;
            removal.index_entries.iter().all(|entry| has_kind(entry, &[KeyKind::Index]))
        }
        mutation::Kind::IndexPut(entry) => has_kind(&entry.key, &[KeyKind::Index]),
        mutation::Kind::IndexDelete(key) => has_kind(key, &[KeyKind::Index]),
        mutation::Kind::Touch(key) | mutation::Kind::Forget(key) => has_kind(key, &[KeyKind::Epoch, KeyKind::Marker]),
        mutation::Kind::Level(level) => *level <= ClusterLevel::SUPPORTED.0,
        mutation::Kind::AuditPrune(removal) => {
            (1..=removal.last_number).contains(&removal.first_number)
                && removal.last_number - removal.first_number < MAX_PRUNED
        }
        mutation::Kind::AuditErase(_) => true,
        // The cluster's own chain is never removed.
        mutation::Kind::AuditRemove(chain) => !chain.is_empty(),
        mutation::Kind::AuditImport(import) => {
            let is_parsable = match import.number {
                // Appending to the chain must not overflow its count.
                0 => ChainBase::parse(&import.value).is_ok_and(|base| base.head.count < u64::MAX / 2),
                number => StoredEvent::parse(number, &import.value).is_ok(),
            };
            is_parsable && !import.chain.is_empty()
        }
    };
    if is_valid { Ok(()) } else { Err(MalformedEntryError::Mutation) }
}

fn validate_row_key(key: &[u8], is_known_table: &impl Fn(TableId) -> bool) -> Result<(), MalformedEntryError> {
    let table = layout::parse_id(key)
        .filter(|_| has_kind(key, &[KeyKind::Row]))
        .map(TableId)
        .ok_or(MalformedEntryError::Mutation)?;
    if is_known_table(table) { Ok(()) } else { Err(MalformedEntryError::Table(table)) }
}

fn has_kind(key: &[u8], kinds: &[KeyKind]) -> bool {
    layout::parse_id(key).is_some() && KeyKind::from_key(key).is_some_and(|kind| kinds.contains(&kind))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::{Guard, Mutation, Put};

    fn entry(guard: Option<guard::Kind>, change: Option<mutation::Kind>) -> TxEntry {
        TxEntry {
            attempt: vec![0; 16],
            guards: vec![Guard { kind: guard }],
            mutations: vec![Mutation { kind: change }],
            ..TxEntry::default()
        }
    }

    fn validate_single(guard: Option<guard::Kind>, change: Option<mutation::Kind>) -> Result<(), MalformedEntryError> {
        validate_entry(&entry(guard, change), |table| table == TableId(7))
    }

    #[test]
    fn only_entries_that_apply_supports_are_valid() {
        let row = layout::row_key(TableId(7), b"k");
        let absent_guard = || Some(guard::Kind::Absent(row.clone()));
        let put = |key: &[u8]| Some(mutation::Kind::Put(Put { key: key.to_vec(), fields: Vec::new(), expires_ms: 0 }));
        assert_eq!(validate_single(absent_guard(), put(&row)), Ok(()));
        assert_eq!(validate_single(None, put(&row)), Err(MalformedEntryError::Guard));
        assert_eq!(validate_single(absent_guard(), None), Err(MalformedEntryError::Mutation));
        assert_eq!(validate_single(Some(guard::Kind::Absent(Vec::new())), put(&row)), Err(MalformedEntryError::Guard));
        assert_eq!(
            validate_single(Some(guard::Kind::Absent(layout::meta_key("position"))), put(&row)),
            Err(MalformedEntryError::Guard)
        );
        assert_eq!(
            validate_single(absent_guard(), put(&layout::meta_key("position"))),
            Err(MalformedEntryError::Mutation)
        );
        assert_eq!(validate_single(absent_guard(), put(&[1, 0])), Err(MalformedEntryError::Mutation));
        let foreign = layout::row_key(TableId(8), b"k");
        assert_eq!(validate_single(absent_guard(), put(&foreign)), Err(MalformedEntryError::Table(TableId(8))));
        assert_eq!(
            validate_single(absent_guard(), Some(mutation::Kind::Delete(foreign))),
            Err(MalformedEntryError::Table(TableId(8)))
        );
        assert_eq!(
            validate_single(absent_guard(), Some(mutation::Kind::Touch(row.clone()))),
            Err(MalformedEntryError::Mutation)
        );
        assert_eq!(
            validate_single(absent_guard(), Some(mutation::Kind::Forget(row.clone()))),
            Err(MalformedEntryError::Mutation)
        );
        let unsupported_level = ClusterLevel::SUPPORTED.0 + 1;
        assert_eq!(
            validate_single(absent_guard(), Some(mutation::Kind::Level(unsupported_level))),
            Err(MalformedEntryError::Mutation)
        );
    }

    #[test]
    fn limits_also_apply_to_entries_from_other_nodes() {
        let row = layout::row_key(TableId(7), b"k");
        let mut oversized_entry = entry(Some(guard::Kind::Before(1)), Some(mutation::Kind::Delete(row)));
        oversized_entry.attempt.push(0);
        assert_eq!(validate_entry(&oversized_entry, |_| true), Err(MalformedEntryError::Attempt));
        oversized_entry.attempt.pop();
        assert_eq!(validate_entry(&oversized_entry, |_| true), Ok(()));
        let guard = oversized_entry.guards[0].clone();
        oversized_entry.guards = vec![guard; MAX_GUARDS + 1];
        assert_eq!(validate_entry(&oversized_entry, |_| true), Err(MalformedEntryError::TooLarge));
    }
}
