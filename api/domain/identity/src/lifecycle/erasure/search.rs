//! Searching a table, whichever it is, for records that name somebody.

use raft_store_core::{Abort, Key as _, Read as _, Row as _, Table, Tx, View};

use super::names::Names;
use crate::ids::RealmId;

/// Records that one look reads.
const LOOKED_AT: usize = if cfg!(test) { 3 } else { 1_000 };

/// What a look at a piece of a table found.
#[derive(Debug, Default)]
pub(super) struct Page {
    /// The keys of records that name the person.
    pub(super) found: Vec<Vec<u8>>,
    /// The key after which the search goes on; `None`: the table has no more.
    pub(super) next: Option<Vec<u8>>,
}

type Look = fn(&View<'_>, &RealmId, &Names, Option<&[u8]>) -> Result<Page, Abort>;
type Clear = fn(&mut Tx<'_>, &[u8], &Names, Goes) -> Result<Cleared, Abort>;

/// Which records of a table go, of those that name the person. The others get another id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Goes {
    /// None: they are somebody else's.
    None,
    /// Those with an address of theirs.
    WithAddress,
    /// All.
    All,
}

/// What became of a record.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Cleared {
    /// It does not name the person any more.
    No,
    /// It has another id where it had theirs.
    Renamed,
    /// It is gone.
    Removed,
}

/// The functions by which a table is searched and cleared that are not told its type.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Search {
    /// The table's name.
    pub(super) name: &'static str,
    /// Looks at the next records of a realm.
    pub(super) look: Look,
    /// Clears a record of the person.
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
    // Cannot fail with `Taken`: it has all that the record had, and a fresh id.
    let _ = tx.put::<T>(T::Key::from_bytes(&names.renamed(key))?, row)?;
    Ok(Cleared::Renamed)
}
