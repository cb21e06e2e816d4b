//! The stored record of a user.

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::{
    AbortError, Index, IndexId, Marker, MarkerId, RecordSet, SetAccessPath, SetId, Table, TableId, UniqueIndex,
};

use super::parts::{
    Attribute, Certificate, Email, EnterpriseAttributes, ExternalRole, Label, LinkedIdentity, NameParts, Phone, Photo,
    PostalAddress, SshKey,
};
use super::similar_names::UsersByFullName;
use super::source_link::SourceLink;
use crate::ids::{RealmId, SourceId, UserId};
use crate::mentions::MentionIndex;
use crate::tables;
use crate::text::fold;

/// The status of a user. For its transitions see [`UserStatus::can_transition_to`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UserStatus {
    /// The user may sign in, unless their end time has passed.
    Active,
    /// The user may do nothing, but their record is kept.
    Suspended,
    /// The user is deleted and treated as absent everywhere, while a job removes the records that belong to them.
    Deleting,
}

impl UserStatus {
    pub(crate) const fn to_stored(self) -> i32 {
        match self {
            Self::Active => 1,
            Self::Suspended => 2,
            Self::Deleting => 3,
        }
    }

    pub(crate) fn from_stored(value: i32) -> Result<Self, AbortError> {
        [Self::Active, Self::Suspended, Self::Deleting]
            .into_iter()
            .find(|status| status.to_stored() == value)
            .ok_or_else(|| AbortError::corrupt("user status"))
    }

    /// Returns whether the status may change to `next`. A deleted user never comes back.
    #[must_use]
    pub const fn can_transition_to(self, next: Self) -> bool {
        match self {
            Self::Active | Self::Suspended => true,
            Self::Deleting => matches!(next, Self::Deleting),
        }
    }
}

/// A user's record. Empty and zero values mean "not set".
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct User {
    /// The user name as it was given, in NFC. Its folded form is unique.
    #[prost(string, tag = "1")]
    pub user_name: String,
    /// The status, as a stored [`UserStatus`].
    #[prost(int32, tag = "2")]
    pub status: i32,
    /// The account's end time, as cluster time in ms; zero means never.
    #[prost(uint64, tag = "3")]
    pub end_time_ms: u64,
    /// The parts of the name.
    #[prost(message, optional, tag = "4")]
    pub name: Option<NameParts>,
    /// The name shown to users.
    #[prost(string, tag = "5")]
    pub display_name: String,
    /// The user's nickname.
    #[prost(string, tag = "6")]
    pub nick_name: String,
    /// The URL of a profile page about the user.
    #[prost(string, tag = "7")]
    pub profile_url: String,
    /// The job title, such as "Vice President".
    #[prost(string, tag = "8")]
    pub title: String,
    /// The user type, such as "Employee" or "Contractor".
    #[prost(string, tag = "9")]
    pub user_type: String,
    /// The preferred languages, in the format of the `Accept-Language` header.
    #[prost(string, tag = "10")]
    pub preferred_language: String,
    /// The locale, as an RFC 5646 tag.
    #[prost(string, tag = "11")]
    pub locale: String,
    /// The IANA time zone.
    #[prost(string, tag = "12")]
    pub timezone: String,
    /// Email addresses. The one to use is the first that is primary, or else the first.
    #[prost(message, repeated, tag = "13")]
    pub emails: Vec<Email>,
    /// Telephone numbers.
    #[prost(message, repeated, tag = "14")]
    pub phones: Vec<Phone>,
    /// Postal addresses.
    #[prost(message, repeated, tag = "15")]
    pub addresses: Vec<PostalAddress>,
    /// Photos, by URL.
    #[prost(message, repeated, tag = "16")]
    pub photos: Vec<Photo>,
    /// The external ID assigned by the provisioning client.
    #[prost(string, tag = "17")]
    pub external_id: String,
    /// Attributes, with unique names. VOMS calls them generic attributes.
    #[prost(message, repeated, tag = "18")]
    pub attributes: Vec<Attribute>,
    /// Labels, each with a unique combination of prefix and name.
    #[prost(message, repeated, tag = "19")]
    pub labels: Vec<Label>,
    /// Whether the user has `ROLE_ADMIN`.
    #[prost(bool, tag = "20")]
    pub administrator: bool,
    /// Whether the user has `ROLE_READER`.
    #[prost(bool, tag = "21")]
    pub reader: bool,
    /// X.509 certificates.
    #[prost(message, repeated, tag = "22")]
    pub certificates: Vec<Certificate>,
    /// SSH public keys.
    #[prost(message, repeated, tag = "23")]
    pub ssh_keys: Vec<SshKey>,
    /// Identities at other providers.
    #[prost(message, repeated, tag = "24")]
    pub linked: Vec<LinkedIdentity>,
    /// Whether the account belongs to a program rather than a human.
    #[prost(bool, tag = "25")]
    pub service_account: bool,
    /// The user's institution.
    #[prost(string, tag = "26")]
    pub affiliation: String,
    /// When the user last signed the AUP, as cluster time in ms.
    #[prost(uint64, tag = "27")]
    pub aup_signed_ms: u64,
    /// The creation time, as cluster time in ms.
    #[prost(uint64, tag = "28")]
    pub created_ms: u64,
    /// When any field last changed, as cluster time in ms.
    #[prost(uint64, tag = "29")]
    pub modified_ms: u64,
    /// When `status` last changed, as cluster time in ms.
    #[prost(uint64, tag = "30")]
    pub status_changed_ms: u64,
    /// The attributes of the SCIM enterprise user extension.
    #[prost(message, optional, tag = "31")]
    pub enterprise: Option<EnterpriseAttributes>,
    /// The user's roles in other systems.
    #[prost(message, repeated, tag = "32")]
    pub roles: Vec<ExternalRole>,
    /// The user's entitlements in other systems.
    #[prost(message, repeated, tag = "33")]
    pub entitlements: Vec<ExternalRole>,
    /// How well the user's identity was verified, as values of the REFEDS assurance framework.
    #[prost(string, repeated, tag = "34")]
    pub assurance: Vec<String>,
    /// The domain name of the user's home organisation, as `schacHomeOrganization` states it.
    #[prost(string, tag = "39")]
    pub home_organization: String,
    /// The URL of the user's website.
    #[prost(string, tag = "35")]
    pub website: String,
    /// The gender, in the user's own words. OpenID Connect defines `female` and `male`.
    #[prost(string, tag = "36")]
    pub gender: String,
    /// The date of birth: `2000-12-31`, `0000-12-31` without the year, or only the year (OpenID Connect Core §5.1).
    #[prost(string, tag = "37")]
    pub birthdate: String,
    /// The link to the user's identity source; `None` for a local user.
    #[prost(message, optional, boxed, tag = "38")]
    pub managed: Option<Box<SourceLink>>,
}

impl User {
    /// Returns the ID of the user's identity source, or `None` for a local user.
    ///
    /// # Errors
    /// When the record holds an invalid source ID.
    pub fn source_id(&self) -> Result<Option<SourceId>, AbortError> {
        let id = self.managed.as_ref().map(|managed| SourceId::parse(&managed.source_id));
        id.transpose().map_err(|_| AbortError::corrupt("identity source of a user"))
    }

    /// Returns whether the user belongs to this identity source.
    #[must_use]
    pub fn is_from_source(&self, source: &SourceId) -> bool {
        self.managed.as_ref().is_some_and(|managed| managed.source_id == source.as_str())
    }

    /// Returns the user's status.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn status(&self) -> Result<UserStatus, AbortError> {
        UserStatus::from_stored(self.status)
    }

    /// Returns the email address to use: the primary one, or else the first.
    #[must_use]
    pub fn primary_email(&self) -> Option<&Email> {
        self.emails.iter().find(|email| email.primary).or_else(|| self.emails.first())
    }
}

/// Users by realm and ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Users;

impl Table for Users {
    type Key = (RealmId, UserId);
    type Row = User;
    type Indexes = (
        UserByName,
        UserByEmail,
        UserByExternalId,
        UserByLinkedIdentity,
        Administrators,
        UsersBeingDeleted,
        UsersByFullName,
        super::UsersByCanonicalIdentity,
        MentionIndex<Self>,
    );
    type Sets = (UsersWithEmail, RealmAdministrators);
    const ID: TableId = tables::USERS;
    const NAME: &'static str = "users";
}

/// The index of users by folded user name.
#[derive(Clone, Copy, Debug)]
pub struct UserByName;

impl Index for UserByName {
    type Table = Users;
    type Key = (RealmId, String);
    const ID: IndexId = tables::USER_BY_NAME;
    const NAME: &'static str = "userName";
    const UNIQUE: bool = true;
    fn keys((realm, _): &(RealmId, UserId), row: &User) -> Vec<(RealmId, String)> {
        if row.user_name.is_empty() { Vec::new() } else { vec![(realm.clone(), fold::user_name(&row.user_name))] }
    }
}

impl UniqueIndex for UserByName {}

/// Returns the index key for an email address: the SHA-256 hash of its folded form. It is hashed because the key of a
/// set outlives the records in the set, and an address is personal data.
pub(crate) fn email_key(address: &str) -> [u8; 32] {
    let mut key = [0; 32];
    let digest = digest(&SHA256, fold::email(address).as_bytes());
    key.iter_mut().zip(digest.as_ref()).for_each(|(to, from)| *to = *from);
    key
}

/// The index of users by the SHA-256 hash of a folded email address. A realm setting decides whether two users may
/// share an address.
#[derive(Clone, Copy, Debug)]
pub struct UserByEmail;

impl Index for UserByEmail {
    type Table = Users;
    type Key = (RealmId, [u8; 32]);
    const ID: IndexId = tables::USER_BY_EMAIL;
    const NAME: &'static str = "email";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, UserId), row: &User) -> Vec<(RealmId, [u8; 32])> {
        let mut keys: Vec<_> = row.emails.iter().map(|email| email_key(&email.value)).collect();
        keys.sort_unstable();
        keys.dedup();
        keys.into_iter().map(|email| (realm.clone(), email)).collect()
    }
}

/// The users with one email address, as a set, so that a transaction that reads it conflicts with any change to it.
#[derive(Clone, Copy, Debug)]
pub struct UsersWithEmail;

impl RecordSet for UsersWithEmail {
    type Table = Users;
    type Prefix = (RealmId, [u8; 32]);
    const ID: SetId = tables::USERS_WITH_EMAIL;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::USER_BY_EMAIL);
    fn prefixes(key: &(RealmId, UserId), row: &User) -> Vec<(RealmId, [u8; 32])> {
        UserByEmail::keys(key, row)
    }
}

/// The index of users by external ID. Two users may share one, because provisioning clients assign IDs independently.
#[derive(Clone, Copy, Debug)]
pub struct UserByExternalId;

impl Index for UserByExternalId {
    type Table = Users;
    type Key = (RealmId, String);
    const ID: IndexId = tables::USER_BY_EXTERNAL_ID;
    const NAME: &'static str = "externalId";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, UserId), row: &User) -> Vec<(RealmId, String)> {
        if row.external_id.is_empty() { Vec::new() } else { vec![(realm.clone(), row.external_id.clone())] }
    }
}

/// The unique index of users by certificate, SSH key or external identity. It also lists the users of each identity
/// source.
#[derive(Clone, Copy, Debug)]
pub struct UserByLinkedIdentity;

impl Index for UserByLinkedIdentity {
    type Table = Users;
    type Key = (RealmId, u8, String, String);
    const ID: IndexId = tables::USER_BY_LINKED_IDENTITY;
    const NAME: &'static str = "linked identity";
    const UNIQUE: bool = true;
    fn keys((realm, id): &(RealmId, UserId), row: &User) -> Vec<(RealmId, u8, String, String)> {
        let certificates = row.certificates.iter().map(Certificate::identity_key);
        let ssh_keys = row.ssh_keys.iter().map(SshKey::identity_key);
        let linked = row.linked.iter().map(LinkedIdentity::identity_key);
        let managed = row.managed.iter().flat_map(|managed| managed.identity_keys(*id));
        let mut keys: Vec<_> = certificates.chain(ssh_keys).chain(linked).chain(managed).collect();
        keys.sort();
        keys.dedup();
        keys.into_iter().map(|(kind, first, second)| (realm.clone(), kind, first, second)).collect()
    }
}

impl UniqueIndex for UserByLinkedIdentity {}

/// The active administrators of a realm.
#[derive(Clone, Copy, Debug)]
pub struct Administrators;

impl Index for Administrators {
    type Table = Users;
    type Key = RealmId;
    const ID: IndexId = tables::ADMINISTRATORS;
    const NAME: &'static str = "administrators";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, UserId), row: &User) -> Vec<RealmId> {
        let is_active_administrator = row.administrator && row.status == UserStatus::Active.to_stored();
        if is_active_administrator { vec![realm.clone()] } else { Vec::new() }
    }
}

/// The active administrators of a realm, as a set. A transaction that reads it conflicts with any change to it, so that
/// two transactions cannot remove the last two administrators concurrently.
#[derive(Clone, Copy, Debug)]
pub struct RealmAdministrators;

impl RecordSet for RealmAdministrators {
    type Table = Users;
    type Prefix = RealmId;
    const ID: SetId = tables::REALM_ADMINISTRATORS;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::ADMINISTRATORS);
    fn prefixes(key: &(RealmId, UserId), row: &User) -> Vec<RealmId> {
        Administrators::keys(key, row)
    }
}

/// The users of all realms whose deletion is not complete, for the job that completes it.
#[derive(Clone, Copy, Debug)]
pub struct UsersBeingDeleted;

impl Index for UsersBeingDeleted {
    type Table = Users;
    type Key = ();
    const ID: IndexId = tables::USERS_BEING_DELETED;
    const NAME: &'static str = "users being deleted";
    const UNIQUE: bool = false;
    fn keys(_: &(RealmId, UserId), row: &User) -> Vec<()> {
        if row.status == UserStatus::Deleting.to_stored() { vec![()] } else { Vec::new() }
    }
}

/// A marker that invalidates everything issued to the user before it was last touched: sessions, codes, refresh token
/// families and access tokens. The marker is never deleted.
#[derive(Clone, Copy, Debug)]
pub struct UserNotBefore;

impl Marker for UserNotBefore {
    type Key = (RealmId, UserId);
    const ID: MarkerId = tables::USER_NOT_BEFORE;
}
