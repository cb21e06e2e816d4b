//! The stored record of a refresh family.

use raft_store_core::{
    AbortError, ClusterLevel, Index, IndexId, RecordSet, SetAccessPath, SetId, Table, TableId, Timestamp, Tx,
};

use crate::ids::{RealmId, UserId};
use crate::tables;
use crate::tokens::grant::Grant;
use crate::tokens::token::GrantId;

/// The stored record of a refresh family. It is deleted when the family expires or is revoked.
#[derive(Clone, PartialEq, Eq, prost::Message)]
#[prost(skip_debug)]
pub struct RefreshFamily {
    /// The grant: user, client and scopes.
    #[prost(message, optional, tag = "1")]
    pub grant: Option<Grant>,
    /// The SHA-256 hash of the current token's secret.
    #[prost(bytes = "vec", tag = "2")]
    pub current_hash: Vec<u8>,
    /// The SHA-256 hash of the previous token's secret; empty if there is none.
    #[prost(bytes = "vec", tag = "3")]
    pub previous_hash: Vec<u8>,
    /// The seed that derives the current secret from the previous one.
    #[prost(bytes = "vec", tag = "4")]
    pub seed: Vec<u8>,
    /// When the current token was issued, in ms of cluster time.
    #[prost(uint64, tag = "5")]
    pub rotated_ms: u64,
    /// Creation time of the family, in ms of cluster time.
    #[prost(uint64, tag = "6")]
    pub created_ms: u64,
    /// The family's absolute expiry time, regardless of use, in ms of cluster time.
    #[prost(uint64, tag = "7")]
    pub expires_ms: u64,
    /// The thumbprint of the key or certificate that the tokens are bound to; empty if they are not sender-constrained.
    #[prost(string, tag = "8")]
    pub bound_thumbprint: String,
}

impl std::fmt::Debug for RefreshFamily {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RefreshFamily").field("grant", &self.grant).finish_non_exhaustive()
    }
}

impl RefreshFamily {
    /// Returns the grant that the family was issued for.
    ///
    /// # Errors
    /// When the record has no grant.
    pub fn grant(&self) -> Result<&Grant, AbortError> {
        self.grant.as_ref().ok_or_else(|| AbortError::corrupt("family without grant"))
    }
}

/// Refresh families by realm and grant.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RefreshFamilies;

impl Table for RefreshFamilies {
    type Key = (RealmId, GrantId);
    type Row = RefreshFamily;
    type Indexes = (FamiliesByUser, ExchangedByUser);
    type Sets = (FamiliesOfUser, ExchangedOfUser);
    const ID: TableId = tables::REFRESH_FAMILIES;
    const NAME: &'static str = "refresh families";
    fn expires(row: &RefreshFamily) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// Index of refresh families by user.
#[derive(Clone, Copy, Debug)]
pub struct FamiliesByUser;

impl Index for FamiliesByUser {
    type Table = RefreshFamilies;
    type Key = (RealmId, UserId);
    const ID: IndexId = tables::FAMILIES_BY_USER;
    const NAME: &'static str = "refresh families by user";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, GrantId), row: &RefreshFamily) -> Vec<(RealmId, UserId)> {
        // Services exchange hundreds of tokens for one user, so such families are not in this index.
        let user = row.grant.as_ref().filter(|grant| !grant.is_exchanged()).and_then(|grant| grant.user().ok());
        user.map(|user| (realm.clone(), user)).into_iter().collect()
    }
}

/// A user's refresh families, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct FamiliesOfUser;

impl RecordSet for FamiliesOfUser {
    type Table = RefreshFamilies;
    type Prefix = (RealmId, UserId);
    const ID: SetId = tables::FAMILIES_OF_USER;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::FAMILIES_BY_USER);
    fn prefixes(key: &(RealmId, GrantId), row: &RefreshFamily) -> Vec<(RealmId, UserId)> {
        FamiliesByUser::keys(key, row)
    }
}

/// The number of shards for the families from token exchange, since services may hold very many for one user.
pub(crate) const EXCHANGED_SHARDS: u8 = 16;

/// Index of a user's families from token exchange, in `EXCHANGED_SHARDS` shards. It is read when the user is deleted.
#[derive(Clone, Copy, Debug)]
pub struct ExchangedByUser;

impl Index for ExchangedByUser {
    type Table = RefreshFamilies;
    type Key = (RealmId, UserId, u8);
    const ID: IndexId = tables::EXCHANGED_BY_USER;
    const NAME: &'static str = "exchanged refresh families by user";
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn keys((realm, grant): &(RealmId, GrantId), row: &RefreshFamily) -> Vec<Self::Key> {
        let user = row.grant.as_ref().filter(|grant| grant.is_exchanged()).and_then(|grant| grant.user().ok());
        let shard = grant.0.first().copied().unwrap_or_default() % EXCHANGED_SHARDS;
        user.map(|user| (realm.clone(), user, shard)).into_iter().collect()
    }
}

/// One shard of a user's families from token exchange, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct ExchangedOfUser;

impl RecordSet for ExchangedOfUser {
    type Table = RefreshFamilies;
    type Prefix = (RealmId, UserId, u8);
    const ID: SetId = tables::EXCHANGED_OF_USER;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::EXCHANGED_BY_USER);
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn prefixes(key: &(RealmId, GrantId), row: &RefreshFamily) -> Vec<Self::Prefix> {
        ExchangedByUser::keys(key, row)
    }
}

/// Deletes at most `limit` families of a user who is being deleted, and returns their number. While the index of
/// families from token exchange is still being filled after an upgrade, those families are left to expire.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, AbortError> {
    let mut families = tx.first::<FamiliesOfUser>(&(realm.clone(), user), limit)?;
    for shard in 0..EXCHANGED_SHARDS {
        if families.len() >= limit {
            break;
        }
        match tx.first::<ExchangedOfUser>(&(realm.clone(), user, shard), limit - families.len()) {
            Err(abort) if abort.needs_level().is_some() || abort.is_backfilling() => break,
            result => families.extend(result?),
        }
    }
    for family in &families {
        tx.delete::<RefreshFamilies>(&family.key)?;
    }
    Ok(families.len())
}
