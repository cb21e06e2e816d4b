//! The keys that give access to an identity source's SCIM endpoint.

use raft_store_core::{Abort, Level, Read, Set, SetId, Stored, Table, TableId, Through, Timestamp};

use super::record::IdentityManagers;
use crate::ids::{ManagerId, RealmId};
use crate::opaque::TokenHash;
use crate::{restore, tables};

/// The record of a SCIM key. All times are cluster time in ms.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ScimKey {
    /// When the key was created.
    #[prost(uint64, tag = "1")]
    pub created_ms: u64,
    /// When the key expires; zero means never.
    #[prost(uint64, tag = "2")]
    pub ends_ms: u64,
    /// When the key was last used, to within an hour; zero means never.
    #[prost(uint64, tag = "3")]
    pub used_ms: u64,
}

/// SCIM keys by realm, identity source and hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScimKeys;

impl Table for ScimKeys {
    type Key = (RealmId, ManagerId, TokenHash);
    type Row = ScimKey;
    type Indexes = ();
    type Sets = (KeysOfManager,);
    const ID: TableId = tables::SCIM_KEYS;
    const NAME: &'static str = "SCIM keys";
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &ScimKey) -> Option<Timestamp> {
        (row.ends_ms != 0).then_some(Timestamp(row.ends_ms))
    }
}

/// The SCIM keys of one identity source.
#[derive(Clone, Copy, Debug)]
pub struct KeysOfManager;

impl Set for KeysOfManager {
    type Of = ScimKeys;
    type Prefix = (RealmId, ManagerId);
    const ID: SetId = tables::KEYS_OF_MANAGER;
    const THROUGH: Through = Through::Primary;
    fn prefixes((realm, id, _): &(RealmId, ManagerId, TokenHash), _: &ScimKey) -> Vec<(RealmId, ManagerId)> {
        vec![(realm.clone(), id.clone())]
    }
}

/// Returns whether a key is still valid. Keys from before a restore are not, because they may have been removed after
/// the restore point.
///
/// # Errors
/// When storage fails.
pub fn key_counts(read: &impl Read, key: &Stored<ScimKeys>) -> Result<bool, Abort> {
    Ok(!restore::is_of_past_life(read, key.revision)?)
}

/// Returns the key with this hash, if it currently gives access to the identity source's SCIM endpoint.
///
/// # Errors
/// When storage fails.
pub fn valid_key(
    read: &impl Read,
    realm: &RealmId,
    id: &ManagerId,
    hash: &TokenHash,
) -> Result<Option<Stored<ScimKeys>>, Abort> {
    let at = (realm.clone(), id.clone());
    if read.level() < ScimKeys::SINCE || !read.get::<IdentityManagers>(&at)?.is_some_and(|one| one.row.takes_scim) {
        return Ok(None);
    }
    let Some(key) = read.get::<ScimKeys>(&(at.0, at.1, *hash))? else { return Ok(None) };
    Ok(key_counts(read, &key)?.then_some(key))
}
