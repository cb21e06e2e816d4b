//! The stored record of a registration request.

use raft_store_core::{
    AbortError, ClusterLevel, Index, IndexId, RecordSet, SetAccessPath, SetId, Table, TableId, Timestamp, UniqueIndex,
};

use crate::ids::{GroupId, InvitationId, MessageId, RealmId, RequestId, UserId};
use crate::mentions::MentionIndex;
use crate::tables;
use crate::users::user::{Certificate, Label, LinkedIdentity, email_key};

/// The status of a registration request. Approved and rejected are final.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum RequestStatus {
    /// The email address has not been verified yet.
    New,
    /// The email address is verified, and the request awaits a decision.
    Confirmed,
    /// The account has been created.
    Approved,
    /// The request was rejected.
    Rejected,
}

impl RequestStatus {
    /// All statuses, in order.
    pub const ALL: [Self; 4] = [Self::New, Self::Confirmed, Self::Approved, Self::Rejected];

    /// The name used in the API and the audit log.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::New => "new",
            Self::Confirmed => "confirmed",
            Self::Approved => "approved",
            Self::Rejected => "refused",
        }
    }

    /// Whether the request can still be decided.
    #[must_use]
    pub const fn is_open(self) -> bool {
        matches!(self, Self::New | Self::Confirmed)
    }

    /// The stored value.
    #[must_use]
    pub const fn stored(self) -> u8 {
        match self {
            Self::New => 1,
            Self::Confirmed => 2,
            Self::Approved => 3,
            Self::Rejected => 4,
        }
    }
}

/// A value for one of the realm's profile fields.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ProfileFieldValue {
    /// The field's name, such as `affiliation`.
    #[prost(string, tag = "1")]
    pub field: String,
    /// The value as it was submitted.
    #[prost(string, tag = "2")]
    pub value: String,
}

/// A request for an account. Empty and zero mean "not given".
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RegistrationRequest {
    /// The requested user name.
    #[prost(string, tag = "1")]
    pub user_name: String,
    /// The applicant's first name.
    #[prost(string, tag = "2")]
    pub given_name: String,
    /// The applicant's last name.
    #[prost(string, tag = "3")]
    pub family_name: String,
    /// The address to which all emails about the request are sent.
    #[prost(string, tag = "4")]
    pub email: String,
    /// The applicant's reason for joining.
    #[prost(string, tag = "5")]
    pub notes: String,
    /// The values of the realm's additional profile fields.
    #[prost(message, repeated, tag = "6")]
    pub values: Vec<ProfileFieldValue>,
    /// The certificate that the applicant's browser presented.
    #[prost(message, optional, tag = "7")]
    pub certificate: Option<Certificate>,
    /// The labels for the new account. Only callers who may decide every request can set them.
    #[prost(message, repeated, tag = "8")]
    pub labels: Vec<Label>,
    /// The language of emails to the applicant, such as `de`.
    #[prost(string, tag = "9")]
    pub language: String,
    /// The groups that the applicant joins in addition to the realm's default groups.
    #[prost(bytes = "vec", repeated, tag = "10")]
    pub groups: Vec<Vec<u8>>,
    /// The invitation that the request responds to.
    #[prost(bytes = "vec", tag = "11")]
    pub invitation: Vec<u8>,
    /// The ID that the account has, or will have.
    #[prost(bytes = "vec", tag = "12")]
    pub account: Vec<u8>,
    /// A [`RequestStatus`].
    #[prost(uint32, tag = "13")]
    pub status: u32,
    /// The creation time. Like all times in this record, it is in milliseconds of cluster time.
    #[prost(uint64, tag = "14")]
    pub created_ms: u64,
    /// The time of the last status change.
    #[prost(uint64, tag = "15")]
    pub changed_ms: u64,
    /// The hash of the secret in the most recently emailed link, which is the only valid one.
    #[prost(bytes = "vec", tag = "16")]
    pub link_hash: Vec<u8>,
    /// The expiry of the record; zero if it is kept until the request is decided.
    #[prost(uint64, tag = "17")]
    pub expires_ms: u64,
    /// The outbox ID of the last email to the applicant.
    #[prost(bytes = "vec", tag = "18")]
    pub message_id: Vec<u8>,
    /// Whether the applicant has verified the email address through the emailed link.
    #[prost(bool, tag = "19")]
    pub email_verified: bool,
    /// The reason for a rejection.
    #[prost(string, tag = "20")]
    pub reason: String,
    /// An existing member who may be the applicant, and was asked to confirm it.
    #[prost(bytes = "vec", tag = "21")]
    pub matching_user: Vec<u8>,
    /// The member who decided the request or offered to merge it; empty if undecided, or decided by an operator or a
    /// client.
    #[prost(bytes = "vec", tag = "22")]
    pub decided_by: Vec<u8>,
    /// The account at an upstream provider with which the applicant signed in.
    #[prost(message, optional, tag = "23")]
    pub account_elsewhere: Option<LinkedIdentity>,
    /// The attributes that registration hooks have returned for the new account.
    #[prost(btree_map = "string, string", tag = "24")]
    pub hook_attributes: std::collections::BTreeMap<String, String>,
}

fn decode_id(bytes: &[u8], label: &str) -> Result<[u8; 16], AbortError> {
    <[u8; 16]>::try_from(bytes).map_err(|_| AbortError::corrupt(label))
}

impl RegistrationRequest {
    /// Returns the request's status.
    ///
    /// # Errors
    /// When the record holds a value that this version does not know.
    pub fn status(&self) -> Result<RequestStatus, AbortError> {
        let found = RequestStatus::ALL.into_iter().find(|status| u32::from(status.stored()) == self.status);
        found.ok_or_else(|| AbortError::corrupt("status of a registration request"))
    }

    /// Returns the ID that the account has, or will have.
    ///
    /// # Errors
    /// When the record holds no valid ID.
    pub fn account(&self) -> Result<UserId, AbortError> {
        decode_id(&self.account, "account of a registration request").map(UserId)
    }

    /// Returns the groups that the applicant joins in addition to the realm's default groups. A caller who may decide
    /// for all of them may decide the request.
    ///
    /// # Errors
    /// When the record holds an invalid ID.
    pub fn groups(&self) -> Result<Vec<GroupId>, AbortError> {
        self.groups.iter().map(|group| decode_id(group, "group of a registration request").map(GroupId)).collect()
    }

    /// Returns the invitation that the request responds to.
    ///
    /// # Errors
    /// When the record holds an invalid ID.
    pub fn invitation(&self) -> Result<Option<InvitationId>, AbortError> {
        let is_set = !self.invitation.is_empty();
        is_set
            .then(|| decode_id(&self.invitation, "invitation of a registration request").map(InvitationId))
            .transpose()
    }

    /// Returns the ID of the last email to the applicant.
    ///
    /// # Errors
    /// When the record holds an invalid ID.
    pub fn message_id(&self) -> Result<Option<MessageId>, AbortError> {
        let is_set = !self.message_id.is_empty();
        is_set.then(|| decode_id(&self.message_id, "message of a registration request").map(MessageId)).transpose()
    }

    /// Returns the existing member who may be the applicant, and was asked to confirm it.
    ///
    /// # Errors
    /// When the record holds an invalid ID.
    pub fn matching_user(&self) -> Result<Option<UserId>, AbortError> {
        let is_set = !self.matching_user.is_empty();
        is_set.then(|| decode_id(&self.matching_user, "user of a registration request").map(UserId)).transpose()
    }

    /// Returns the member who decided the request.
    ///
    /// # Errors
    /// When the record holds an invalid ID.
    pub fn decided_by(&self) -> Result<Option<UserId>, AbortError> {
        let is_set = !self.decided_by.is_empty();
        is_set.then(|| decode_id(&self.decided_by, "decider of a registration request").map(UserId)).transpose()
    }

    /// Returns the first and last name.
    #[must_use]
    pub fn full_name(&self) -> String {
        format!("{} {}", self.given_name, self.family_name).trim().to_owned()
    }
}

/// Registration requests by realm and ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RegistrationRequests;

impl Table for RegistrationRequests {
    type Key = (RealmId, RequestId);
    type Row = RegistrationRequest;
    type Indexes = (RequestByLink, RequestsByStatus, RequestsByEmail, RequestsByAccount, MentionIndex<Self>);
    type Sets = (RequestsWithEmail, RequestsOfAccount);
    const ID: TableId = tables::REGISTRATION_REQUESTS;
    const NAME: &'static str = "registration requests";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &RegistrationRequest) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms)).filter(|timestamp| timestamp.0 != 0)
    }
}

/// Index of requests by the hash of the secret in their link.
#[derive(Clone, Copy, Debug)]
pub struct RequestByLink;

impl Index for RequestByLink {
    type Table = RegistrationRequests;
    type Key = (RealmId, Vec<u8>);
    const ID: IndexId = tables::REQUEST_BY_LINK;
    const NAME: &'static str = "registration request by link";
    const UNIQUE: bool = true;
    fn keys((realm, _): &(RealmId, RequestId), row: &RegistrationRequest) -> Vec<Self::Key> {
        if row.link_hash.is_empty() { Vec::new() } else { vec![(realm.clone(), row.link_hash.clone())] }
    }
}

impl UniqueIndex for RequestByLink {}

/// Index of requests by status, oldest first.
#[derive(Clone, Copy, Debug)]
pub struct RequestsByStatus;

impl Index for RequestsByStatus {
    type Table = RegistrationRequests;
    type Key = (RealmId, u8, u64);
    const ID: IndexId = tables::REQUESTS_BY_STATUS;
    const NAME: &'static str = "registration requests by status";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, RequestId), row: &RegistrationRequest) -> Vec<Self::Key> {
        vec![(realm.clone(), u8::try_from(row.status).unwrap_or_default(), row.created_ms)]
    }
}

/// Index of requests by the SHA-256 of the folded email address.
#[derive(Clone, Copy, Debug)]
pub struct RequestsByEmail;

impl Index for RequestsByEmail {
    type Table = RegistrationRequests;
    type Key = (RealmId, [u8; 32]);
    const ID: IndexId = tables::REQUESTS_BY_EMAIL;
    const NAME: &'static str = "registration requests by address";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, RequestId), row: &RegistrationRequest) -> Vec<Self::Key> {
        vec![(realm.clone(), email_key(&row.email))]
    }
}

/// The requests with one email address, and a few others, under one guard. The name of a set outlives its records, so
/// it holds too little of the hash to identify the address.
#[derive(Clone, Copy, Debug)]
pub struct RequestsWithEmail;

impl RecordSet for RequestsWithEmail {
    type Table = RegistrationRequests;
    type Prefix = (RealmId, [u8; 2]);
    const ID: SetId = tables::REQUESTS_WITH_EMAIL;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::REQUESTS_BY_EMAIL);
    fn prefixes(key: &(RealmId, RequestId), row: &RegistrationRequest) -> Vec<Self::Prefix> {
        let keys = RequestsByEmail::keys(key, row).into_iter();
        keys.map(|(realm, email_hash)| (realm, hash_prefix(email_hash))).collect()
    }
}

/// Returns the part of [`email_key`] that names a set.
pub(super) const fn hash_prefix([first, second, ..]: [u8; 32]) -> [u8; 2] {
    [first, second]
}

/// Index of requests by the account that was, or will be, created from them.
#[derive(Clone, Copy, Debug)]
pub struct RequestsByAccount;

impl Index for RequestsByAccount {
    type Table = RegistrationRequests;
    type Key = (RealmId, UserId);
    const ID: IndexId = tables::REQUESTS_BY_ACCOUNT;
    const NAME: &'static str = "registration requests by account";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, RequestId), row: &RegistrationRequest) -> Vec<Self::Key> {
        row.account().map(|account| (realm.clone(), account)).into_iter().collect()
    }
}

/// The requests of one account, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct RequestsOfAccount;

impl RecordSet for RequestsOfAccount {
    type Table = RegistrationRequests;
    type Prefix = (RealmId, UserId);
    const ID: SetId = tables::REQUESTS_OF_ACCOUNT;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::REQUESTS_BY_ACCOUNT);
    fn prefixes(key: &(RealmId, RequestId), row: &RegistrationRequest) -> Vec<Self::Prefix> {
        RequestsByAccount::keys(key, row)
    }
}
