//! The configuration that was last applied from files. It distinguishes a manual change from a change in the files.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, ClusterLevel, Read, Table, TableId, Tx};

use crate::access::{self, Caller, Permission};
use crate::ids::RealmId;
use crate::tables;

/// The cluster level from which a realm can be configured from files.
pub const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;

/// A configuration item as it was applied.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AppliedItem {
    /// A digest of each field's value. The values themselves may identify users.
    #[prost(btree_map = "string, uint64", tag = "1")]
    pub field_digests: BTreeMap<String, u64>,
    /// When the item's secrets were set, as cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub secrets_set_at_ms: u64,
    /// The item's object name in audit events.
    #[prost(string, tag = "3")]
    pub audit_object: String,
}

/// Applied items by realm, section and name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AppliedItems;

impl Table for AppliedItems {
    type Key = (RealmId, String, String);
    type Row = AppliedItem;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::APPLIED_ITEMS;
    const NAME: &'static str = "applied configuration";
    const SINCE: ClusterLevel = SINCE;
}

/// Returns the item with this section and name, or `None` if it was never applied.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn get(
    read: &dyn Read,
    realm: &RealmId,
    section: &str,
    name: &str,
    caller: &Caller,
) -> Result<Option<AppliedItem>, AbortError> {
    access::authorize(read, realm, caller, Permission::Administer)?;
    Ok(read.get::<AppliedItems>(&(realm.clone(), section.to_owned(), name.to_owned()))?.map(|stored| stored.row))
}

/// Records how an item was applied, or with `None` that it was deleted. Writes only if the record changes.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn record(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    section: &str,
    name: &str,
    item: Option<AppliedItem>,
    caller: &Caller,
) -> Result<(), AbortError> {
    if get(tx, realm, section, name, caller)? == item {
        return Ok(());
    }
    let key = (realm.clone(), section.to_owned(), name.to_owned());
    match item {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        Some(item) => tx.put::<AppliedItems>(key, item).map(drop),
        None => tx.delete::<AppliedItems>(&key).map(drop),
    }
}
