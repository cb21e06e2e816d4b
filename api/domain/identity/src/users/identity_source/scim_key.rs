//! The keys that give access to an identity source's SCIM endpoint.

use raft_store_core::{
    AbortError, ClusterLevel, Read, RecordSet, SetAccessPath, SetId, StoredRecord, Table, TableId, Timestamp,
};

use super::record::IdentitySources;
use crate::ids::{RealmId, SourceId};
use crate::opaque_token::TokenHash;
use crate::realms::realm;
use crate::{restore, tables};

/// The record of a SCIM key. All times are cluster time in ms.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ScimKey {
    /// When the key was created.
    #[prost(uint64, tag = "1")]
    pub created_ms: u64,
    /// When the key expires; zero means never.
    #[prost(uint64, tag = "2")]
    pub expires_ms: u64,
    /// When the key was last used, to within an hour; zero means never.
    #[prost(uint64, tag = "3")]
    pub used_ms: u64,
}

/// SCIM keys by realm, identity source and hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScimKeys;

impl Table for ScimKeys {
    type Key = (RealmId, SourceId, TokenHash);
    type Row = ScimKey;
    type Indexes = ();
    type Sets = (ScimKeysOfSource,);
    const ID: TableId = tables::SCIM_KEYS;
    const NAME: &'static str = "SCIM keys";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &ScimKey) -> Option<Timestamp> {
        (row.expires_ms != 0).then_some(Timestamp(row.expires_ms))
    }
}

/// The SCIM keys of one identity source.
#[derive(Clone, Copy, Debug)]
pub struct ScimKeysOfSource;

impl RecordSet for ScimKeysOfSource {
    type Table = ScimKeys;
    type Prefix = (RealmId, SourceId);
    const ID: SetId = tables::KEYS_OF_SOURCE;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes((realm, id, _): &(RealmId, SourceId, TokenHash), _: &ScimKey) -> Vec<(RealmId, SourceId)> {
        vec![(realm.clone(), id.clone())]
    }
}

/// Returns whether a key is still valid. Keys from before a restore are not, because they may have been removed after
/// the restore point.
///
/// # Errors
/// When storage fails.
pub fn is_key_valid(read: &dyn Read, key: &StoredRecord<ScimKeys>) -> Result<bool, AbortError> {
    Ok(!restore::is_pre_restore(read, key.revision)?)
}

/// Returns the key with this hash, if it currently gives access to the identity source's SCIM endpoint.
///
/// # Errors
/// When storage fails.
pub fn find_valid_key(
    read: &dyn Read,
    realm: &RealmId,
    id: &SourceId,
    hash: &TokenHash,
) -> Result<Option<StoredRecord<ScimKeys>>, AbortError> {
    let source_key = (realm.clone(), id.clone());
    if read.level() < ScimKeys::SINCE
        || !read.get::<IdentitySources>(&source_key)?.is_some_and(|source| source.row.accepts_scim)
        || realm::is_out_of_service(read, realm)?
    {
        return Ok(None);
    }
    let Some(key) = read.get::<ScimKeys>(&(source_key.0, source_key.1, *hash))? else { return Ok(None) };
    Ok(is_key_valid(read, &key)?.then_some(key))
}
