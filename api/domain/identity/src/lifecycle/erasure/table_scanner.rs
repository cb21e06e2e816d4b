//! Scans any table for records that mention a user.

use raft_store_core::{AbortError, Key as _, Row as _, StoredRecord, Table, Tx, View};

use super::identifiers::UserIdentifiers;
use crate::ids::RealmId;

/// Number of records read per batch.
pub(super) const BATCH_SIZE: usize = if cfg!(test) { 3 } else { 1_000 };

/// The result of scanning one batch of a table.
#[derive(Debug, Default)]
pub(super) struct ScanPage {
    /// The keys of the records that mention the user.
    pub(super) keys: Vec<Vec<u8>>,
    /// The key after which the scan continues; `None` at the end of the table.
    pub(super) next: Option<Vec<u8>>,
}

type ScanFn = fn(&View<'_>, &RealmId, &UserIdentifiers, Option<&[u8]>) -> Result<ScanPage, AbortError>;
type MentionFn = fn(&View<'_>, &[u8], &UserIdentifiers) -> Result<bool, AbortError>;
type ClearFn = fn(&mut Tx<'_>, &[u8], &UserIdentifiers, DeletionRule) -> Result<ClearOutcome, AbortError>;

/// The rule for which of a table's records that mention the user are deleted. The others are pseudonymised.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum DeletionRule {
    /// Delete none: they belong to other users.
    None,
    /// Delete those that contain one of the user's addresses.
    WithAddress,
    /// Delete all.
    All,
}

/// The outcome of clearing a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ClearOutcome {
    /// The record no longer mentions the user.
    Unchanged,
    /// The user's ID was replaced by the pseudonym.
    Pseudonymised,
    /// The record was deleted.
    Removed,
}

/// Type-erased functions that scan and clear one table.
#[derive(Clone, Copy, Debug)]
pub(crate) struct TraceScanner {
    /// The table's name.
    pub(super) name: &'static str,
    /// Scans the next batch of a realm's records.
    pub(super) scan: ScanFn,
    /// Returns whether the record at a key mentions the user.
    pub(super) is_mentioned_at: MentionFn,
    /// Removes the user from one record.
    pub(super) clear: ClearFn,
}

impl TraceScanner {
    pub(crate) const fn for_table<T: Table>() -> Self {
        Self { name: T::NAME, scan: scan_table::<T>, is_mentioned_at: is_mentioned_at::<T>, clear: clear_record::<T> }
    }
}

fn scan_table<T: Table>(
    view: &View<'_>,
    realm: &RealmId,
    identifiers: &UserIdentifiers,
    after: Option<&[u8]>,
) -> Result<ScanPage, AbortError> {
    let after = after.map(T::Key::from_bytes).transpose()?;
    let records = view.scan::<T>(realm, after.as_ref(), BATCH_SIZE)?;
    let next = records.last().filter(|_| records.len() == BATCH_SIZE).map(|last| last.key.to_bytes());
    let mentioning = records.iter().filter(|record| is_mentioned_in(record, identifiers));
    Ok(ScanPage { keys: mentioning.map(|record| record.key.to_bytes()).collect(), next })
}

fn is_mentioned_at<T: Table>(view: &View<'_>, key: &[u8], identifiers: &UserIdentifiers) -> Result<bool, AbortError> {
    Ok(view.get::<T>(&T::Key::from_bytes(key)?)?.is_some_and(|record| is_mentioned_in(&record, identifiers)))
}

fn is_mentioned_in<T: Table>(record: &StoredRecord<T>, identifiers: &UserIdentifiers) -> bool {
    let parts = [record.key.to_bytes(), record.row.encode_fields()];
    parts.iter().any(|bytes| identifiers.is_id_in(bytes) || identifiers.is_email_or_author_in(bytes))
}

fn clear_record<T: Table>(
    tx: &mut Tx<'_>,
    key: &[u8],
    identifiers: &UserIdentifiers,
    rule: DeletionRule,
) -> Result<ClearOutcome, AbortError> {
    let typed_key = T::Key::from_bytes(key)?;
    let Some(record) = tx.get::<T>(&typed_key)? else { return Ok(ClearOutcome::Unchanged) };
    let fields = record.row.encode_fields();
    let has_address = identifiers.is_email_or_author_in(key) || identifiers.is_email_or_author_in(&fields);
    if !has_address && !identifiers.is_id_in(key) && !identifiers.is_id_in(&fields) {
        return Ok(ClearOutcome::Unchanged);
    }
    if rule == DeletionRule::All || (rule == DeletionRule::WithAddress && has_address) {
        tx.delete::<T>(&typed_key)?;
        return Ok(ClearOutcome::Removed);
    }
    let row = T::Row::decode_fields(&identifiers.pseudonymise(&fields)).map_err(|_| AbortError::corrupt(T::NAME))?;
    if identifiers.is_id_in(key) {
        tx.delete::<T>(&typed_key)?;
    }
    // Cannot fail with `DuplicateKeyError`: the record is unchanged except for a fresh ID.
    let _ = tx.put::<T>(T::Key::from_bytes(&identifiers.pseudonymise(key))?, row)?;
    Ok(ClearOutcome::Pseudonymised)
}
