//! What was last applied from files, by which a change by hand is told from a change of the files.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Level, Read, Table, TableId, Tx};

use crate::access::{self, Caller, Right};
use crate::ids::RealmId;
use crate::tables;

/// From which level on a realm can be configured by files.
pub const SINCE: Level = Level::PEOPLE;

/// An item of the configuration as it was applied.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AppliedItem {
    /// A digest of each field's value. The values may name people.
    #[prost(btree_map = "string, uint64", tag = "1")]
    pub fields: BTreeMap<String, u64>,
    /// When its secrets were set, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub secrets_ms: u64,
    /// What audit events call it.
    #[prost(string, tag = "3")]
    pub object: String,
}

/// These by realm, section and name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AppliedItems;

impl Table for AppliedItems {
    type Key = (RealmId, String, String);
    type Row = AppliedItem;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::APPLIED_ITEMS;
    const NAME: &'static str = "applied configuration";
    const SINCE: Level = SINCE;
}

/// An item by section and name; `None`: it was never applied.
///
/// # Errors
/// When the caller may not, or storage fails.
pub fn get(
    read: &impl Read,
    realm: &RealmId,
    (section, name): (&str, &str),
    caller: &Caller,
) -> Result<Option<AppliedItem>, Abort> {
    access::may(read, realm, caller, Right::Administer)?;
    Ok(read.get::<AppliedItems>(&(realm.clone(), section.to_owned(), name.to_owned()))?.map(|stored| stored.row))
}

/// Notes how an item was applied; `None`: it was deleted. Writes only what differs.
///
/// # Errors
/// When the caller may not, or storage fails.
pub fn note(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    at: (&str, &str),
    item: Option<AppliedItem>,
    caller: &Caller,
) -> Result<(), Abort> {
    if get(tx, realm, at, caller)? == item {
        return Ok(());
    }
    let key = (realm.clone(), at.0.to_owned(), at.1.to_owned());
    match item {
        // Cannot fail with `Taken`: the table has no unique index.
        Some(item) => tx.put::<AppliedItems>(key, item).map(drop),
        None => tx.delete::<AppliedItems>(&key).map(drop),
    }
}
