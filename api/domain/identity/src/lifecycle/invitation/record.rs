//! The stored record of an invitation.

use raft_store_core::{AbortError, ClusterLevel, Index, IndexId, Table, TableId, Timestamp, UniqueIndex};

use crate::ids::{GroupId, InvitationId, MessageId, RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::tables;

/// An invitation's record. It is deleted when the invitation is accepted.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Invitation {
    /// The invited email address, as the inviter wrote it.
    #[prost(string, tag = "1")]
    pub email: String,
    /// The invitee's name, as the inviter wrote it; may be empty.
    #[prost(string, tag = "2")]
    pub name: String,
    /// The language of emails to the invitee.
    #[prost(string, tag = "3")]
    pub language: String,
    /// The [`GroupId`]s of the groups that the invitee will join.
    #[prost(bytes = "vec", repeated, tag = "4")]
    pub groups: Vec<Vec<u8>>,
    /// The inviting member; empty for an operator.
    #[prost(bytes = "vec", tag = "5")]
    pub inviter: Vec<u8>,
    /// The hash of the token in the emailed link.
    #[prost(bytes = "vec", tag = "6")]
    pub token_hash: Vec<u8>,
    /// The revision of the state in which the link was created.
    #[prost(uint64, tag = "7")]
    pub created_revision: u64,
    /// The ID of the email that contains the link.
    #[prost(bytes = "vec", tag = "8")]
    pub message_id: Vec<u8>,
    /// The creation time. Like all times in this record, it is in milliseconds of cluster time.
    #[prost(uint64, tag = "9")]
    pub created_ms: u64,
    /// The expiry of the link.
    #[prost(uint64, tag = "10")]
    pub link_expires_ms: u64,
    /// The expiry of the record: that of the link or, if a decision is pending, later.
    #[prost(uint64, tag = "11")]
    pub expires_ms: u64,
    /// A member with a different email address who wants to use the invitation; empty if there is none.
    #[prost(bytes = "vec", tag = "12")]
    pub claimant: Vec<u8>,
    /// The time of that member's claim.
    #[prost(uint64, tag = "13")]
    pub claimed_ms: u64,
    /// The ID of the [invitation link](super::link) through which the invitee requested this invitation; empty if there
    /// is none.
    #[prost(bytes = "vec", tag = "14")]
    pub parent_link: Vec<u8>,
}

fn decode_id(bytes: &[u8]) -> Result<[u8; 16], AbortError> {
    bytes.try_into().map_err(|_| AbortError::corrupt("id in an invitation"))
}

fn decode_user_id(bytes: &[u8]) -> Result<Option<UserId>, AbortError> {
    if bytes.is_empty() { Ok(None) } else { decode_id(bytes).map(|id| Some(UserId(id))) }
}

impl Invitation {
    /// Returns the groups that the invitee will join.
    ///
    /// # Errors
    /// When the record holds an invalid ID.
    pub fn groups(&self) -> Result<Vec<GroupId>, AbortError> {
        self.groups.iter().map(|group| decode_id(group).map(GroupId)).collect()
    }

    /// Returns the inviting member, or `None` for an operator.
    ///
    /// # Errors
    /// When the record holds an invalid ID.
    pub fn inviter(&self) -> Result<Option<UserId>, AbortError> {
        decode_user_id(&self.inviter)
    }

    /// Returns the member with a different email address who wants to use the invitation.
    ///
    /// # Errors
    /// When the record holds an invalid ID.
    pub fn claimant(&self) -> Result<Option<UserId>, AbortError> {
        decode_user_id(&self.claimant)
    }

    /// Returns the invitation link through which the invitee requested this invitation.
    ///
    /// # Errors
    /// When the record holds an invalid ID.
    pub fn parent_link(&self) -> Result<Option<InvitationId>, AbortError> {
        if self.parent_link.is_empty() {
            Ok(None)
        } else {
            decode_id(&self.parent_link).map(|id| Some(InvitationId(id)))
        }
    }

    /// Returns the ID of the email that contains the link.
    ///
    /// # Errors
    /// When the record holds an invalid ID.
    pub fn message_id(&self) -> Result<MessageId, AbortError> {
        decode_id(&self.message_id).map(MessageId)
    }
}

/// Invitations by realm and ID. An expired one reads as absent, whether or not it has been swept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Invitations;

impl Table for Invitations {
    type Key = (RealmId, InvitationId);
    type Row = Invitation;
    type Indexes = (InvitationByToken, ClaimedInvitations);
    type Sets = ();
    const ID: TableId = tables::INVITATIONS;
    const NAME: &'static str = "invitations";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &Invitation) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}

/// Index of invitations by the hash of their link's token.
#[derive(Clone, Copy, Debug)]
pub struct InvitationByToken;

impl Index for InvitationByToken {
    type Table = Invitations;
    type Key = (RealmId, TokenHash);
    const ID: IndexId = tables::INVITATION_BY_TOKEN;
    const NAME: &'static str = "invitation by link";
    const UNIQUE: bool = true;
    fn keys((realm, _): &(RealmId, InvitationId), row: &Invitation) -> Vec<Self::Key> {
        TokenHash::from_stored(&row.token_hash).map(|token| (realm.clone(), token)).into_iter().collect()
    }
}

impl UniqueIndex for InvitationByToken {}

/// Index of the invitations for which a member awaits approval.
#[derive(Clone, Copy, Debug)]
pub struct ClaimedInvitations;

impl Index for ClaimedInvitations {
    type Table = Invitations;
    type Key = RealmId;
    const ID: IndexId = tables::CLAIMED_INVITATIONS;
    const NAME: &'static str = "claimed invitations";
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn keys((realm, _): &(RealmId, InvitationId), row: &Invitation) -> Vec<RealmId> {
        if row.claimant.is_empty() { Vec::new() } else { vec![realm.clone()] }
    }
}
