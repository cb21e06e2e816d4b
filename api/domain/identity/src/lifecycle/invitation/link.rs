//! The stored record of an invitation link, which several people can use.

use raft_store_core::{
    AbortError, ClusterLevel, Index, IndexId, Read, StoredRecord, Table, TableId, Timestamp, UniqueIndex, View,
};

use super::record::Invitation;
use crate::ids::{InvitationId, RealmId};
use crate::opaque_token::TokenHash;
use crate::tables;

/// An invitation link's record. It is deleted when the link is revoked.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct InvitationLink {
    /// The link's purpose, such as the title of a course.
    #[prost(string, tag = "1")]
    pub name: String,
    /// The IDs of the groups that its users join.
    #[prost(bytes = "vec", repeated, tag = "2")]
    pub groups: Vec<Vec<u8>>,
    /// The member who created the link; empty for an operator.
    #[prost(bytes = "vec", tag = "3")]
    pub inviter: Vec<u8>,
    /// The hash of the link's token.
    #[prost(bytes = "vec", tag = "4")]
    pub token_hash: Vec<u8>,
    /// The revision of the state in which the link was created.
    #[prost(uint64, tag = "5")]
    pub created_revision: u64,
    /// The creation time, in milliseconds of cluster time.
    #[prost(uint64, tag = "6")]
    pub created_ms: u64,
    /// The expiry, in milliseconds of cluster time.
    #[prost(uint64, tag = "7")]
    pub expires_ms: u64,
    /// The number of users who may join.
    #[prost(uint32, tag = "8")]
    pub max_uses: u32,
    /// The number of users who have joined.
    #[prost(uint32, tag = "9")]
    pub uses: u32,
}

impl InvitationLink {
    /// Returns an unaddressed invitation from the link's creator to its groups. A link may grant exactly what this
    /// invitation may grant.
    #[must_use]
    pub fn to_invitation(&self) -> Invitation {
        Invitation { groups: self.groups.clone(), inviter: self.inviter.clone(), ..Invitation::default() }
    }
}

/// Invitation links by realm and ID. An expired one reads as absent, whether or not it has been swept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct InvitationLinks;

impl Table for InvitationLinks {
    type Key = (RealmId, InvitationId);
    type Row = InvitationLink;
    type Indexes = (InvitationLinkByToken,);
    type Sets = ();
    const ID: TableId = tables::INVITATION_LINKS;
    const NAME: &'static str = "invitation links";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn expires(row: &InvitationLink) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// Index of invitation links by the hash of their token.
#[derive(Clone, Copy, Debug)]
pub struct InvitationLinkByToken;

impl Index for InvitationLinkByToken {
    type Table = InvitationLinks;
    type Key = (RealmId, TokenHash);
    const ID: IndexId = tables::INVITATION_LINK_BY_TOKEN;
    const NAME: &'static str = "invitation link by token";
    const UNIQUE: bool = true;
    fn keys((realm, _): &(RealmId, InvitationId), row: &InvitationLink) -> Vec<Self::Key> {
        TokenHash::from_stored(&row.token_hash).map(|token| (realm.clone(), token)).into_iter().collect()
    }
}

impl UniqueIndex for InvitationLinkByToken {}

/// Returns the link with this token, whether or not it can still be used.
///
/// # Errors
/// When storage fails.
pub fn find_by_token(
    read: &dyn Read,
    realm: &RealmId,
    token: &TokenHash,
) -> Result<Option<StoredRecord<InvitationLinks>>, AbortError> {
    if read.level() < InvitationLinks::SINCE {
        return Ok(None);
    }
    read.find::<InvitationLinkByToken>(&(realm.clone(), *token))
}

/// Returns the link with this ID, whether or not it can still be used.
///
/// # Errors
/// When storage fails.
pub fn get(
    read: &dyn Read,
    realm: &RealmId,
    id: InvitationId,
) -> Result<Option<StoredRecord<InvitationLinks>>, AbortError> {
    if read.level() < InvitationLinks::SINCE { Ok(None) } else { read.get::<InvitationLinks>(&(realm.clone(), id)) }
}

/// Lists all links of a realm. Unguarded, so only for listings.
///
/// # Errors
/// When storage fails.
pub fn list(view: &View<'_>, realm: &RealmId) -> Result<Vec<StoredRecord<InvitationLinks>>, AbortError> {
    if view.level() < InvitationLinks::SINCE {
        return Ok(Vec::new());
    }
    view.scan::<InvitationLinks>(realm, None, usize::MAX)
}
