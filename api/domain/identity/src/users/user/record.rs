//! The stored record of a person.

use aws_lc_rs::digest::{SHA256, digest};
use raft_store_core::{Abort, Index, IndexId, Marker, MarkerId, Set, SetId, Table, TableId, Through, Unique};

use super::full_name::UsersByFullName;
use super::origin::Managed;
use super::parts::{
    Address, Attribute, Certificate, Email, Enterprise, Label, LinkedIdentity, Name, Phone, Photo, Role, SshKey,
};
use crate::ids::{ManagerId, RealmId, UserId};
use crate::tables;
use crate::text::fold;

/// The status of a user. For its transitions see [`Status::may_become`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Status {
    /// May sign in, unless its end time has passed.
    Active,
    /// May do nothing; its record stays.
    Suspended,
    /// Deleted: treated as absent everywhere, while a job removes the records that belong to the user.
    Deleting,
}

impl Status {
    pub(crate) const fn stored(self) -> i32 {
        match self {
            Self::Active => 1,
            Self::Suspended => 2,
            Self::Deleting => 3,
        }
    }

    pub(crate) fn from_stored(value: i32) -> Result<Self, Abort> {
        [Self::Active, Self::Suspended, Self::Deleting]
            .into_iter()
            .find(|status| status.stored() == value)
            .ok_or_else(|| Abort::corrupt("user status"))
    }

    /// Whether the status may change like this: a deleted user never comes back.
    #[must_use]
    pub const fn may_become(self, next: Self) -> bool {
        match self {
            Self::Active | Self::Suspended => true,
            Self::Deleting => matches!(next, Self::Deleting),
        }
    }
}

/// A person's record. Empty and zero mean "not set".
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct User {
    /// As it was given, in NFC. Unique in its folded form.
    #[prost(string, tag = "1")]
    pub user_name: String,
    /// A [`Status`].
    #[prost(int32, tag = "2")]
    pub status: i32,
    /// When the account ends, cluster time in ms; zero: never.
    #[prost(uint64, tag = "3")]
    pub end_time_ms: u64,
    /// The parts of the name.
    #[prost(message, optional, tag = "4")]
    pub name: Option<Name>,
    /// Name shown to users.
    #[prost(string, tag = "5")]
    pub display_name: String,
    /// What the user is usually called.
    #[prost(string, tag = "6")]
    pub nick_name: String,
    /// A page about them.
    #[prost(string, tag = "7")]
    pub profile_url: String,
    /// "Vice President".
    #[prost(string, tag = "8")]
    pub title: String,
    /// "Employee", "Contractor".
    #[prost(string, tag = "9")]
    pub user_type: String,
    /// As in the `Accept-Language` header.
    #[prost(string, tag = "10")]
    pub preferred_language: String,
    /// RFC 5646 tag.
    #[prost(string, tag = "11")]
    pub locale: String,
    /// IANA time zone.
    #[prost(string, tag = "12")]
    pub timezone: String,
    /// E-mail addresses. The one to use is the first that is primary, or else the first.
    #[prost(message, repeated, tag = "13")]
    pub emails: Vec<Email>,
    /// Telephone numbers.
    #[prost(message, repeated, tag = "14")]
    pub phones: Vec<Phone>,
    /// Postal addresses.
    #[prost(message, repeated, tag = "15")]
    pub addresses: Vec<Address>,
    /// Pictures, by URL.
    #[prost(message, repeated, tag = "16")]
    pub photos: Vec<Photo>,
    /// The provisioning client's own id of the user.
    #[prost(string, tag = "17")]
    pub external_id: String,
    /// Attributes, each name once; VOMS calls them generic attributes.
    #[prost(message, repeated, tag = "18")]
    pub attributes: Vec<Attribute>,
    /// Labels, each prefix and name once.
    #[prost(message, repeated, tag = "19")]
    pub labels: Vec<Label>,
    /// Whether they have `ROLE_ADMIN`.
    #[prost(bool, tag = "20")]
    pub administrator: bool,
    /// Whether they have `ROLE_READER`.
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
    /// Not a person but a program with an account.
    #[prost(bool, tag = "25")]
    pub service_account: bool,
    /// Institute.
    #[prost(string, tag = "26")]
    pub affiliation: String,
    /// When they last signed the usage policy, cluster time in ms.
    #[prost(uint64, tag = "27")]
    pub aup_signed_ms: u64,
    /// Cluster time in ms.
    #[prost(uint64, tag = "28")]
    pub created_ms: u64,
    /// When any field last changed, cluster time in ms.
    #[prost(uint64, tag = "29")]
    pub modified_ms: u64,
    /// When `status` last changed, cluster time in ms.
    #[prost(uint64, tag = "30")]
    pub status_changed_ms: u64,
    /// What their organisation knows of them.
    #[prost(message, optional, tag = "31")]
    pub enterprise: Option<Enterprise>,
    /// Their roles elsewhere.
    #[prost(message, repeated, tag = "32")]
    pub roles: Vec<Role>,
    /// What they are entitled to elsewhere.
    #[prost(message, repeated, tag = "33")]
    pub entitlements: Vec<Role>,
    /// How well their identity was checked: values of the REFEDS assurance framework.
    #[prost(string, repeated, tag = "34")]
    pub assurance: Vec<String>,
    /// A page of theirs.
    #[prost(string, tag = "35")]
    pub website: String,
    /// In their own words; `female` and `male` are those that OpenID Connect knows.
    #[prost(string, tag = "36")]
    pub gender: String,
    /// `2000-12-31`; `0000-12-31` without the year, or the year alone (OpenID Connect Core §5.1).
    #[prost(string, tag = "37")]
    pub birthdate: String,
    /// Their identity manager; `None`: they are the realm's own.
    #[prost(message, optional, boxed, tag = "38")]
    pub managed: Option<Box<Managed>>,
}

impl User {
    /// Their identity manager; `None`: they are the realm's own.
    ///
    /// # Errors
    /// When the record holds no such id.
    pub fn manager(&self) -> Result<Option<ManagerId>, Abort> {
        let id = self.managed.as_ref().map(|managed| ManagerId::parse(&managed.manager));
        id.transpose().map_err(|_| Abort::corrupt("identity manager of a user"))
    }

    /// Whether they are this identity manager's.
    #[must_use]
    pub fn is_of(&self, manager: &ManagerId) -> bool {
        self.managed.as_ref().is_some_and(|managed| managed.manager == manager.as_str())
    }

    /// The user's status.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn status(&self) -> Result<Status, Abort> {
        Status::from_stored(self.status)
    }

    /// The e-mail address to use: the primary one, or else the first.
    #[must_use]
    pub fn primary_email(&self) -> Option<&Email> {
        self.emails.iter().find(|email| email.primary).or_else(|| self.emails.first())
    }
}

/// People by realm and id.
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
    );
    type Sets = (UsersWithEmail, RealmAdministrators);
    const ID: TableId = tables::USERS;
    const NAME: &'static str = "users";
}

/// A person by folded user name.
#[derive(Clone, Copy, Debug)]
pub struct UserByName;

impl Index for UserByName {
    type Of = Users;
    type Key = (RealmId, String);
    const ID: IndexId = tables::USER_BY_NAME;
    const NAME: &'static str = "userName";
    const UNIQUE: bool = true;
    fn keys((realm, _): &(RealmId, UserId), row: &User) -> Vec<(RealmId, String)> {
        if row.user_name.is_empty() { Vec::new() } else { vec![(realm.clone(), fold::user_name(&row.user_name))] }
    }
}

impl Unique for UserByName {}

/// The key for an e-mail address: the SHA-256 of its folded form. It is hashed because the key of a set outlives the
/// records in the set, and an address is personal data.
pub(crate) fn email_key(address: &str) -> [u8; 32] {
    let mut key = [0; 32];
    let digest = digest(&SHA256, fold::email(address).as_bytes());
    key.iter_mut().zip(digest.as_ref()).for_each(|(to, from)| *to = *from);
    key
}

/// People by the SHA-256 of the folded address. Whether two may share an address is the realm's setting.
#[derive(Clone, Copy, Debug)]
pub struct UserByEmail;

impl Index for UserByEmail {
    type Of = Users;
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

/// The users with one e-mail address, as a set: a transaction that reads it conflicts with any change of it.
#[derive(Clone, Copy, Debug)]
pub struct UsersWithEmail;

impl Set for UsersWithEmail {
    type Of = Users;
    type Prefix = (RealmId, [u8; 32]);
    const ID: SetId = tables::USERS_WITH_EMAIL;
    const THROUGH: Through = Through::Index(tables::USER_BY_EMAIL);
    fn prefixes(key: &(RealmId, UserId), row: &User) -> Vec<(RealmId, [u8; 32])> {
        UserByEmail::keys(key, row)
    }
}

/// People by the provisioning client's id. Two may share one: clients have separate numberings.
#[derive(Clone, Copy, Debug)]
pub struct UserByExternalId;

impl Index for UserByExternalId {
    type Of = Users;
    type Key = (RealmId, String);
    const ID: IndexId = tables::USER_BY_EXTERNAL_ID;
    const NAME: &'static str = "externalId";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, UserId), row: &User) -> Vec<(RealmId, String)> {
        if row.external_id.is_empty() { Vec::new() } else { vec![(realm.clone(), row.external_id.clone())] }
    }
}

/// The person that a certificate, SSH key or identity elsewhere belongs to: one at most. It also lists the people of each
/// identity manager.
#[derive(Clone, Copy, Debug)]
pub struct UserByLinkedIdentity;

impl Index for UserByLinkedIdentity {
    type Of = Users;
    type Key = (RealmId, u8, String, String);
    const ID: IndexId = tables::USER_BY_LINKED_IDENTITY;
    const NAME: &'static str = "linked identity";
    const UNIQUE: bool = true;
    fn keys((realm, id): &(RealmId, UserId), row: &User) -> Vec<(RealmId, u8, String, String)> {
        let certificates = row.certificates.iter().map(Certificate::identity);
        let ssh_keys = row.ssh_keys.iter().map(SshKey::identity);
        let linked = row.linked.iter().map(LinkedIdentity::identity);
        let managed = row.managed.iter().flat_map(|managed| managed.identities(*id));
        let mut keys: Vec<_> = certificates.chain(ssh_keys).chain(linked).chain(managed).collect();
        keys.sort();
        keys.dedup();
        keys.into_iter().map(|(kind, first, second)| (realm.clone(), kind, first, second)).collect()
    }
}

impl Unique for UserByLinkedIdentity {}

/// The active administrators of a realm.
#[derive(Clone, Copy, Debug)]
pub struct Administrators;

impl Index for Administrators {
    type Of = Users;
    type Key = RealmId;
    const ID: IndexId = tables::ADMINISTRATORS;
    const NAME: &'static str = "administrators";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, UserId), row: &User) -> Vec<RealmId> {
        let counts = row.administrator && row.status == Status::Active.stored();
        if counts { vec![realm.clone()] } else { Vec::new() }
    }
}

/// The active administrators of a realm, as a set: a transaction that reads it conflicts with any change of it, so that
/// two cannot remove the last two administrators at once.
#[derive(Clone, Copy, Debug)]
pub struct RealmAdministrators;

impl Set for RealmAdministrators {
    type Of = Users;
    type Prefix = RealmId;
    const ID: SetId = tables::REALM_ADMINISTRATORS;
    const THROUGH: Through = Through::Index(tables::ADMINISTRATORS);
    fn prefixes(key: &(RealmId, UserId), row: &User) -> Vec<RealmId> {
        Administrators::keys(key, row)
    }
}

/// The users of all realms whose deletion is not complete, for the job that completes it.
#[derive(Clone, Copy, Debug)]
pub struct UsersBeingDeleted;

impl Index for UsersBeingDeleted {
    type Of = Users;
    type Key = ();
    const ID: IndexId = tables::USERS_BEING_DELETED;
    const NAME: &'static str = "users being deleted";
    const UNIQUE: bool = false;
    fn keys(_: &(RealmId, UserId), row: &User) -> Vec<()> {
        if row.status == Status::Deleting.stored() { vec![()] } else { Vec::new() }
    }
}

/// Everything that was issued to the user before this marker was touched is invalid: sessions, codes, refresh families,
/// access tokens. The marker is never deleted.
#[derive(Clone, Copy, Debug)]
pub struct UserNotBefore;

impl Marker for UserNotBefore {
    type Key = (RealmId, UserId);
    const ID: MarkerId = tables::USER_NOT_BEFORE;
}
