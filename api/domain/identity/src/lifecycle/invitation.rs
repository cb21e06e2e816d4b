//! The stored record of an invitation: one address is asked to join, with the groups that await it.

use raft_store_core::{Abort, Index, IndexId, Level, Read, Revision, Stored, Table, TableId, Timestamp, Unique, View};

use crate::ids::{GroupId, InvitationId, MessageId, RealmId, UserId};
use crate::opaque::TokenHash;
use crate::{restore, tables};

/// An invitation's record. It goes when somebody has joined by it.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Invitation {
    /// The address that is invited, as the inviter wrote it.
    #[prost(string, tag = "1")]
    pub email: String,
    /// The invited person's name, as the inviter wrote it; may be empty.
    #[prost(string, tag = "2")]
    pub name: String,
    /// The language of mails to the invited person.
    #[prost(string, tag = "3")]
    pub language: String,
    /// The [`GroupId`]s of the groups that await them.
    #[prost(bytes = "vec", repeated, tag = "4")]
    pub groups: Vec<Vec<u8>>,
    /// The member who invites; empty: an operator.
    #[prost(bytes = "vec", tag = "5")]
    pub inviter: Vec<u8>,
    /// The hash of the mailed link's token.
    #[prost(bytes = "vec", tag = "6")]
    pub token: Vec<u8>,
    /// The revision of the state that the link was made from.
    #[prost(uint64, tag = "7")]
    pub born_revision: u64,
    /// The mail with the link.
    #[prost(bytes = "vec", tag = "8")]
    pub message: Vec<u8>,
    /// Cluster time in ms, as all times here.
    #[prost(uint64, tag = "9")]
    pub created_ms: u64,
    /// When the link ends.
    #[prost(uint64, tag = "10")]
    pub link_ends_ms: u64,
    /// When the record goes: with the link or, if somebody has to decide, later.
    #[prost(uint64, tag = "11")]
    pub ends_ms: u64,
    /// A member with another address who wants to use it; empty: nobody.
    #[prost(bytes = "vec", tag = "12")]
    pub claimant: Vec<u8>,
    /// When they said so.
    #[prost(uint64, tag = "13")]
    pub claimed_ms: u64,
}

fn id(bytes: &[u8]) -> Result<[u8; 16], Abort> {
    bytes.try_into().map_err(|_| Abort::corrupt("id in an invitation"))
}

fn person(bytes: &[u8]) -> Result<Option<UserId>, Abort> {
    if bytes.is_empty() { Ok(None) } else { id(bytes).map(|id| Some(UserId(id))) }
}

impl Invitation {
    /// The groups that await the invited person.
    ///
    /// # Errors
    /// When the record holds no ids.
    pub fn groups(&self) -> Result<Vec<GroupId>, Abort> {
        self.groups.iter().map(|group| id(group).map(GroupId)).collect()
    }

    /// The member who invites; `None`: an operator.
    ///
    /// # Errors
    /// When the record holds no id.
    pub fn inviter(&self) -> Result<Option<UserId>, Abort> {
        person(&self.inviter)
    }

    /// The member with another address who wants to use it.
    ///
    /// # Errors
    /// When the record holds no id.
    pub fn claimant(&self) -> Result<Option<UserId>, Abort> {
        person(&self.claimant)
    }

    /// The mail with the link.
    ///
    /// # Errors
    /// When the record holds no id.
    pub fn message(&self) -> Result<MessageId, Abort> {
        id(&self.message).map(MessageId)
    }
}

/// Invitations by realm and id. One that ended reads as absent, swept or not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Invitations;

impl Table for Invitations {
    type Key = (RealmId, InvitationId);
    type Row = Invitation;
    type Indexes = (InvitationByToken,);
    type Sets = ();
    const ID: TableId = tables::INVITATIONS;
    const NAME: &'static str = "invitations";
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &Invitation) -> Option<Timestamp> {
        Some(Timestamp(row.ends_ms))
    }
}

/// An invitation by the hash of its link's token.
#[derive(Clone, Copy, Debug)]
pub struct InvitationByToken;

impl Index for InvitationByToken {
    type Of = Invitations;
    type Key = (RealmId, TokenHash);
    const ID: IndexId = tables::INVITATION_BY_TOKEN;
    const NAME: &'static str = "invitation by link";
    const UNIQUE: bool = true;
    fn keys((realm, _): &(RealmId, InvitationId), row: &Invitation) -> Vec<Self::Key> {
        TokenHash::from_stored(&row.token).map(|token| (realm.clone(), token)).into_iter().collect()
    }
}

impl Unique for InvitationByToken {}

/// The invitation whose link has this token, as long as the link lives.
///
/// # Errors
/// When storage fails.
pub fn by_token(read: &impl Read, realm: &RealmId, token: &TokenHash) -> Result<Option<Stored<Invitations>>, Abort> {
    if read.level() < Invitations::SINCE {
        return Ok(None);
    }
    let Some(found) = read.find::<InvitationByToken>(&(realm.clone(), *token))? else { return Ok(None) };
    let lives = read.now().0 < found.row.link_ends_ms && restore::counts(read, Revision(found.row.born_revision))?;
    Ok(lives.then_some(found))
}

/// One invitation.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId, id: InvitationId) -> Result<Option<Stored<Invitations>>, Abort> {
    if read.level() < Invitations::SINCE { Ok(None) } else { read.get::<Invitations>(&(realm.clone(), id)) }
}

/// All invitations of a realm. Unguarded: for listings.
///
/// # Errors
/// When storage fails.
pub fn list(view: &View<'_>, realm: &RealmId) -> Result<Vec<Stored<Invitations>>, Abort> {
    if view.level() < Invitations::SINCE { Ok(Vec::new()) } else { view.scan::<Invitations>(realm, None, usize::MAX) }
}
