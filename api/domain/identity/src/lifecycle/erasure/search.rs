//! Scans any table for records that mention a user.

use raft_store_core::{Abort, Key as _, Read as _, Row as _, Table, Tx, View};

use super::names::Names;
use crate::ids::RealmId;

/// Number of records read per batch.
const LOOKED_AT: usize = if cfg!(test) { 3 } else { 1_000 };

/// The result of scanning one batch of a table.
#[derive(Debug, Default)]
pub(super) struct Page {
    /// The keys of the records that mention the user.
    pub(super) found: Vec<Vec<u8>>,
    /// The key after which the scan continues; `None` at the end of the table.
    pub(super) next: Option<Vec<u8>>,
}

type Look = fn(&View<'_>, &RealmId, &Names, Option<&[u8]>) -> Result<Page, Abort>;
type Clear = fn(&mut Tx<'_>, &[u8], &Names, Goes) -> Result<Cleared, Abort>;

/// The rule for which of a table's records that mention the user are deleted. The others are pseudonymised.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Goes {
    /// Delete none: they belong to other users.
    None,
    /// Delete those that contain one of the user's addresses.
    WithAddress,
    /// Delete all.
    All,
}

/// The outcome of clearing a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cleared {
    /// The record no longer mentions the user.
    No,
    /// The user's id was replaced by the pseudonym.
    Renamed,
    /// The record was deleted.
    Removed,
}

/// Type-erased functions that scan and clear one table.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Search {
    /// The table's name.
    pub(super) name: &'static str,
    /// Scans the next batch of a realm's records.
    pub(super) look: Look,
    /// Removes the user from one record.
    pub(super) clear: Clear,
}

impl Search {
    pub(crate) const fn of<T: Table>() -> Self {
        Self { name: T::NAME, look: look::<T>, clear: clear::<T> }
    }
}

fn look<T: Table>(view: &View<'_>, realm: &RealmId, names: &Names, after: Option<&[u8]>) -> Result<Page, Abort> {
    let after = after.map(T::Key::from_bytes).transpose()?;
    let records = view.scan::<T>(realm, after.as_ref(), LOOKED_AT)?;
    let next = records.last().filter(|_| records.len() == LOOKED_AT).map(|last| last.key.to_bytes());
    let keys = records.iter().map(|record| (record.key.to_bytes(), record.row.encode_fields()));
    let theirs = |bytes: &[u8]| names.have_id(bytes) || names.have_address(bytes);
    let found = keys.filter(|(key, fields)| theirs(key) || theirs(fields)).map(|(key, _)| key).collect();
    Ok(Page { found, next })
}

fn clear<T: Table>(tx: &mut Tx<'_>, key: &[u8], names: &Names, goes: Goes) -> Result<Cleared, Abort> {
    let at = T::Key::from_bytes(key)?;
    let Some(record) = tx.get::<T>(&at)? else { return Ok(Cleared::No) };
    let fields = record.row.encode_fields();
    let has_address = names.have_address(key) || names.have_address(&fields);
    if !has_address && !names.have_id(key) && !names.have_id(&fields) {
        return Ok(Cleared::No);
    }
    if goes == Goes::All || (goes == Goes::WithAddress && has_address) {
        tx.delete::<T>(&at)?;
        return Ok(Cleared::Removed);
    }
    let row = T::Row::decode_fields(&names.renamed(&fields)).map_err(|_| Abort::corrupt(T::NAME))?;
    if names.have_id(key) {
        tx.delete::<T>(&at)?;
    }
    // Cannot fail with `Taken`: the record is unchanged except for a fresh id.
    let _ = tx.put::<T>(T::Key::from_bytes(&names.renamed(key))?, row)?;
    Ok(Cleared::Renamed)
}
