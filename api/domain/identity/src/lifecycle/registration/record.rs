//! The stored record of an application.

use raft_store_core::{Abort, Index, IndexId, Level, Set, SetId, Table, TableId, Through, Timestamp, Unique};

use crate::ids::{GroupId, InvitationId, MessageId, RealmId, RequestId, UserId};
use crate::tables;
use crate::user::{Certificate, Label, LinkedIdentity, email_key};

/// How far an application is. Approved and refused are final.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RequestStatus {
    /// Nobody has shown yet that the address is theirs.
    New,
    /// The address is proved; somebody has to decide.
    Confirmed,
    /// The person has an account.
    Approved,
    /// They get none.
    Refused,
}

impl RequestStatus {
    /// All of them, in their order.
    pub const ALL: [Self; 4] = [Self::New, Self::Confirmed, Self::Approved, Self::Refused];

    /// Its name in the API and the audit log.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::New => "new",
            Self::Confirmed => "confirmed",
            Self::Approved => "approved",
            Self::Refused => "refused",
        }
    }

    /// Whether somebody can still decide.
    #[must_use]
    pub const fn is_open(self) -> bool {
        matches!(self, Self::New | Self::Confirmed)
    }

    /// As the record has it.
    #[must_use]
    pub const fn stored(self) -> u8 {
        match self {
            Self::New => 1,
            Self::Confirmed => 2,
            Self::Approved => 3,
            Self::Refused => 4,
        }
    }
}

/// A value for one of the realm's profile fields.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct GivenValue {
    /// The field's name: `affiliation`.
    #[prost(string, tag = "1")]
    pub field: String,
    /// As it was given.
    #[prost(string, tag = "2")]
    pub value: String,
}

/// An application. Empty and zero mean "not given".
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RegistrationRequest {
    /// The user name that they would like to have.
    #[prost(string, tag = "1")]
    pub user_name: String,
    /// First name.
    #[prost(string, tag = "2")]
    pub given_name: String,
    /// Last name.
    #[prost(string, tag = "3")]
    pub family_name: String,
    /// Where all mails about the application go.
    #[prost(string, tag = "4")]
    pub email: String,
    /// Why they want to join.
    #[prost(string, tag = "5")]
    pub notes: String,
    /// What else the realm asks for.
    #[prost(message, repeated, tag = "6")]
    pub values: Vec<GivenValue>,
    /// The certificate that their browser presented.
    #[prost(message, optional, tag = "7")]
    pub certificate: Option<Certificate>,
    /// What the account is labelled with. Only callers who may decide on any application can set them.
    #[prost(message, repeated, tag = "8")]
    pub labels: Vec<Label>,
    /// The language of mails to them, as `de`.
    #[prost(string, tag = "9")]
    pub language: String,
    /// The groups that they join besides the realm's default groups.
    #[prost(bytes = "vec", repeated, tag = "10")]
    pub groups: Vec<Vec<u8>>,
    /// The invitation that they answer.
    #[prost(bytes = "vec", tag = "11")]
    pub invitation: Vec<u8>,
    /// The id that the account has, or will have.
    #[prost(bytes = "vec", tag = "12")]
    pub account: Vec<u8>,
    /// A [`RequestStatus`].
    #[prost(uint32, tag = "13")]
    pub status: u32,
    /// Cluster time in ms, as all times here.
    #[prost(uint64, tag = "14")]
    pub created_ms: u64,
    /// When the status last changed.
    #[prost(uint64, tag = "15")]
    pub changed_ms: u64,
    /// The hash of the secret in the newest mailed link; there is no other.
    #[prost(bytes = "vec", tag = "16")]
    pub link: Vec<u8>,
    /// When the record goes; zero: not before somebody has decided.
    #[prost(uint64, tag = "17")]
    pub ends_ms: u64,
    /// The last mail to them, in the outbox.
    #[prost(bytes = "vec", tag = "18")]
    pub message: Vec<u8>,
    /// Whether somebody has shown that the address is theirs: by the mailed link.
    #[prost(bool, tag = "19")]
    pub proved: bool,
    /// Why it was refused.
    #[prost(string, tag = "20")]
    pub reason: String,
    /// A member who may be the same person, and was asked to say so.
    #[prost(bytes = "vec", tag = "21")]
    pub member: Vec<u8>,
    /// The member who decided, or offered to merge it; empty: nobody yet, an operator, or a program.
    #[prost(bytes = "vec", tag = "22")]
    pub decided_by: Vec<u8>,
    /// The account at a provider with which they came.
    #[prost(message, optional, tag = "23")]
    pub account_elsewhere: Option<LinkedIdentity>,
}

fn id(bytes: &[u8], what: &str) -> Result<[u8; 16], Abort> {
    <[u8; 16]>::try_from(bytes).map_err(|_| Abort::corrupt(what))
}

impl RegistrationRequest {
    /// How far it is.
    ///
    /// # Errors
    /// When the record holds a value that this version does not know.
    pub fn status(&self) -> Result<RequestStatus, Abort> {
        let found = RequestStatus::ALL.into_iter().find(|status| u32::from(status.stored()) == self.status);
        found.ok_or_else(|| Abort::corrupt("status of a registration request"))
    }

    /// The id that the account has, or will have.
    ///
    /// # Errors
    /// When the record holds none.
    pub fn account(&self) -> Result<UserId, Abort> {
        id(&self.account, "account of a registration request").map(UserId)
    }

    /// The groups that they join besides the realm's default groups. Whoever may decide for all of these may decide here.
    ///
    /// # Errors
    /// When the record holds something else.
    pub fn groups(&self) -> Result<Vec<GroupId>, Abort> {
        self.groups.iter().map(|group| id(group, "group of a registration request").map(GroupId)).collect()
    }

    /// The invitation that they answer.
    ///
    /// # Errors
    /// When the record holds something else.
    pub fn invitation(&self) -> Result<Option<InvitationId>, Abort> {
        let is_there = !self.invitation.is_empty();
        is_there.then(|| id(&self.invitation, "invitation of a registration request").map(InvitationId)).transpose()
    }

    /// The last mail to them.
    ///
    /// # Errors
    /// When the record holds something else.
    pub fn message(&self) -> Result<Option<MessageId>, Abort> {
        let is_there = !self.message.is_empty();
        is_there.then(|| id(&self.message, "message of a registration request").map(MessageId)).transpose()
    }

    /// A member who may be the same person, and was asked to say so.
    ///
    /// # Errors
    /// When the record holds something else.
    pub fn member(&self) -> Result<Option<UserId>, Abort> {
        let is_there = !self.member.is_empty();
        is_there.then(|| id(&self.member, "member of a registration request").map(UserId)).transpose()
    }

    /// The member who decided.
    ///
    /// # Errors
    /// When the record holds something else.
    pub fn decided_by(&self) -> Result<Option<UserId>, Abort> {
        let is_there = !self.decided_by.is_empty();
        is_there.then(|| id(&self.decided_by, "decider of a registration request").map(UserId)).transpose()
    }

    /// First and last name.
    #[must_use]
    pub fn full_name(&self) -> String {
        format!("{} {}", self.given_name, self.family_name).trim().to_owned()
    }
}

/// Applications by realm and id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RegistrationRequests;

impl Table for RegistrationRequests {
    type Key = (RealmId, RequestId);
    type Row = RegistrationRequest;
    type Indexes = (RequestByLink, RequestsByStatus, RequestsByAddress, RequestsByAccount);
    type Sets = (RequestsWithAddress, RequestsOfAccount);
    const ID: TableId = tables::REGISTRATION_REQUESTS;
    const NAME: &'static str = "registration requests";
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &RegistrationRequest) -> Option<Timestamp> {
        Some(Timestamp(row.ends_ms)).filter(|at| at.0 != 0)
    }
}

/// An application by the hash of the secret in its link.
#[derive(Clone, Copy, Debug)]
pub struct RequestByLink;

impl Index for RequestByLink {
    type Of = RegistrationRequests;
    type Key = (RealmId, Vec<u8>);
    const ID: IndexId = tables::REQUEST_BY_LINK;
    const NAME: &'static str = "registration request by link";
    const UNIQUE: bool = true;
    fn keys((realm, _): &(RealmId, RequestId), row: &RegistrationRequest) -> Vec<Self::Key> {
        if row.link.is_empty() { Vec::new() } else { vec![(realm.clone(), row.link.clone())] }
    }
}

impl Unique for RequestByLink {}

/// Applications by their status, the oldest first.
#[derive(Clone, Copy, Debug)]
pub struct RequestsByStatus;

impl Index for RequestsByStatus {
    type Of = RegistrationRequests;
    type Key = (RealmId, u8, u64);
    const ID: IndexId = tables::REQUESTS_BY_STATUS;
    const NAME: &'static str = "registration requests by status";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, RequestId), row: &RegistrationRequest) -> Vec<Self::Key> {
        vec![(realm.clone(), u8::try_from(row.status).unwrap_or_default(), row.created_ms)]
    }
}

/// Applications by the SHA-256 of the folded address.
#[derive(Clone, Copy, Debug)]
pub struct RequestsByAddress;

impl Index for RequestsByAddress {
    type Of = RegistrationRequests;
    type Key = (RealmId, [u8; 32]);
    const ID: IndexId = tables::REQUESTS_BY_ADDRESS;
    const NAME: &'static str = "registration requests by address";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, RequestId), row: &RegistrationRequest) -> Vec<Self::Key> {
        vec![(realm.clone(), email_key(&row.email))]
    }
}

/// The applications with one address, and a few others, under one guard. The name of a set outlives its records, so it has too
/// little of the hash to tell whose address that was.
#[derive(Clone, Copy, Debug)]
pub struct RequestsWithAddress;

impl Set for RequestsWithAddress {
    type Of = RegistrationRequests;
    type Prefix = (RealmId, [u8; 2]);
    const ID: SetId = tables::REQUESTS_WITH_ADDRESS;
    const THROUGH: Through = Through::Index(tables::REQUESTS_BY_ADDRESS);
    fn prefixes(key: &(RealmId, RequestId), row: &RegistrationRequest) -> Vec<Self::Prefix> {
        let keys = RequestsByAddress::keys(key, row).into_iter();
        keys.map(|(realm, address)| (realm, beginning(address))).collect()
    }
}

/// The part of [`email_key`] that names a set.
pub(super) const fn beginning([first, second, ..]: [u8; 32]) -> [u8; 2] {
    [first, second]
}

/// Applications by the account that came, or will come, of them.
#[derive(Clone, Copy, Debug)]
pub struct RequestsByAccount;

impl Index for RequestsByAccount {
    type Of = RegistrationRequests;
    type Key = (RealmId, UserId);
    const ID: IndexId = tables::REQUESTS_BY_ACCOUNT;
    const NAME: &'static str = "registration requests by account";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, RequestId), row: &RegistrationRequest) -> Vec<Self::Key> {
        row.account().map(|account| (realm.clone(), account)).into_iter().collect()
    }
}

/// The applications of one account, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct RequestsOfAccount;

impl Set for RequestsOfAccount {
    type Of = RegistrationRequests;
    type Prefix = (RealmId, UserId);
    const ID: SetId = tables::REQUESTS_OF_ACCOUNT;
    const THROUGH: Through = Through::Index(tables::REQUESTS_BY_ACCOUNT);
    fn prefixes(key: &(RealmId, RequestId), row: &RegistrationRequest) -> Vec<Self::Prefix> {
        RequestsByAccount::keys(key, row)
    }
}
