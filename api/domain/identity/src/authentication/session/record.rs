//! The stored record of a session.

use raft_store_core::{Abort, Index, IndexId, Set, SetId, Table, TableId, Through, Timestamp};

use super::list::SessionId;
use crate::ids::{RealmId, UserId};
use crate::opaque::TokenHash;
use crate::tables;

/// How somebody proved who they are (RFC 8176).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Amr {
    /// By password.
    Password,
    /// By the key of a certificate. RFC 8176 calls a key that may be kept in software `swk`; whether this one is in
    /// hardware is not known.
    Certificate,
    /// By the code of an authenticator app, or by a recovery code.
    OneTimePassword,
    /// By the key of a passkey: `pop`, proof of possession, since it may be in hardware or not.
    Passkey,
    /// By the PIN, finger or face that a passkey checked before it signed: `mfa`, since that makes it two factors in one.
    UserVerified,
    /// At another provider: `ext`, as INDIGO IAM calls it. With [`Self::UserVerified`] if that has checked two factors.
    External,
}

impl Amr {
    const ALL: [Self; 6] =
        [Self::Password, Self::Certificate, Self::OneTimePassword, Self::Passkey, Self::UserVerified, Self::External];

    /// Whether these together are two factors.
    #[must_use]
    pub fn are_two_factors(methods: &[Self]) -> bool {
        let has = |some: &[Self]| some.iter().any(|one| methods.contains(one));
        let first = has(&[Self::Password, Self::Certificate, Self::UserVerified, Self::External]);
        (first && has(&[Self::OneTimePassword, Self::Passkey]))
            || (has(&[Self::External]) && has(&[Self::UserVerified]))
    }

    /// As it stands in the `amr` claim.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Password => "pwd",
            Self::Certificate => "swk",
            Self::OneTimePassword => "otp",
            Self::Passkey => "pop",
            Self::UserVerified => "mfa",
            Self::External => "ext",
        }
    }

    pub(crate) const fn stored(self) -> i32 {
        match self {
            Self::Password => 1,
            Self::Certificate => 2,
            Self::OneTimePassword => 3,
            Self::Passkey => 4,
            Self::UserVerified => 5,
            Self::External => 6,
        }
    }

    pub(crate) fn from_stored(value: i32) -> Result<Self, Abort> {
        Self::ALL.into_iter().find(|amr| amr.stored() == value).ok_or_else(|| Abort::corrupt("amr"))
    }

    /// By its name in the `amr` claim.
    pub(crate) fn by_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|amr| amr.name() == name)
    }
}

/// That somebody proved who they are: how, and when.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Evidence {
    /// An [`Amr`].
    #[prost(int32, tag = "1")]
    pub method: i32,
    /// Cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub at_ms: u64,
}

impl Evidence {
    /// Of this method at this moment.
    #[must_use]
    pub const fn new(amr: Amr, at: Timestamp) -> Self {
        Self { method: amr.stored(), at_ms: at.0 }
    }

    /// How they proved it.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn amr(&self) -> Result<Amr, Abort> {
        Amr::from_stored(self.method)
    }
}

/// A session at an institute. Parts that were not named are empty.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct InstituteSession {
    /// The identity manager.
    #[prost(string, tag = "1")]
    pub manager: String,
    /// The institute's entity id.
    #[prost(string, tag = "2")]
    pub institute: String,
    /// The person's `NameID`.
    #[prost(string, tag = "3")]
    pub name: String,
    /// Its `Format`.
    #[prost(string, tag = "4")]
    pub format: String,
    /// Its `NameQualifier`.
    #[prost(string, tag = "5")]
    pub name_qualifier: String,
    /// Its `SPNameQualifier`.
    #[prost(string, tag = "6")]
    pub sp_name_qualifier: String,
    /// The `SessionIndex`.
    #[prost(string, tag = "7")]
    pub index: String,
}

/// A session's record.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Session {
    /// The person.
    #[prost(bytes = "vec", tag = "1")]
    pub user: Vec<u8>,
    /// When it began, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub created_ms: u64,
    /// When the person last proved who they are, cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub auth_time_ms: u64,
    /// When it was last used, to within [`super::TOUCH_EVERY_MS`]; cluster time in ms.
    #[prost(uint64, tag = "4")]
    pub last_seen_ms: u64,
    /// When it ends unless it is used, cluster time in ms.
    #[prost(uint64, tag = "5")]
    pub idle_end_ms: u64,
    /// When it ends however it is used, cluster time in ms.
    #[prost(uint64, tag = "6")]
    pub absolute_end_ms: u64,
    /// [`Amr`]s: how they proved it.
    #[prost(int32, repeated, tag = "7")]
    pub amr: Vec<i32>,
    /// The revision of the state it was made from: a "not before" marker above it kills it.
    #[prost(uint64, tag = "8")]
    pub born_revision: u64,
    /// Where it began; empty: not known.
    #[prost(string, tag = "9")]
    pub address: String,
    /// The browser, as it calls itself, cut.
    #[prost(string, tag = "10")]
    pub user_agent: String,
    /// Each proof, where they were not all given at `auth_time_ms`: see [`Self::evidence`].
    #[prost(message, repeated, tag = "11")]
    pub separate: Vec<Evidence>,
    /// The `sid` of the session that it took the place of, when its person signed in again; empty: it is its own public name.
    #[prost(string, tag = "12")]
    pub inherited_sid: String,
    /// The session at the institute where its person signed in, if they did.
    #[prost(message, optional, boxed, tag = "13")]
    pub institute: Option<Box<InstituteSession>>,
}

impl Session {
    /// The person.
    ///
    /// # Errors
    /// When the record holds no id.
    pub fn user(&self) -> Result<UserId, Abort> {
        <[u8; 16]>::try_from(self.user.as_slice()).map(UserId).map_err(|_| Abort::corrupt("session user"))
    }

    /// What clients call the session that is stored under this hash.
    pub(super) fn sid(&self, hash: &TokenHash) -> String {
        if self.inherited_sid.is_empty() { SessionId::of(hash).to_string() } else { self.inherited_sid.clone() }
    }

    /// How they proved who they are.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn amr(&self) -> Result<Vec<Amr>, Abort> {
        self.amr.iter().map(|value| Amr::from_stored(*value)).collect()
    }

    /// Each proof that it rests on, in their order.
    #[must_use]
    pub fn evidence(&self) -> Vec<Evidence> {
        if !self.separate.is_empty() {
            return self.separate.clone();
        }
        self.amr.iter().map(|method| Evidence { method: *method, at_ms: self.auth_time_ms }).collect()
    }

    /// Lets it rest on these proofs.
    pub(super) fn rest_on(&mut self, evidence: Vec<Evidence>) {
        self.auth_time_ms = evidence.iter().map(|one| one.at_ms).max().unwrap_or_default();
        self.amr.clear();
        for one in &evidence {
            if !self.amr.contains(&one.method) {
                self.amr.push(one.method);
            }
        }
        let at_once = evidence.len() == self.amr.len() && evidence.iter().all(|one| one.at_ms == self.auth_time_ms);
        self.separate = if at_once { Vec::new() } else { evidence };
    }

    /// When it ends unless it is used, or however it is used; cluster time in ms.
    #[must_use]
    pub fn end_ms(&self) -> u64 {
        self.idle_end_ms.min(self.absolute_end_ms)
    }
}

/// Sessions by realm and the hash of their token.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sessions;

impl Table for Sessions {
    type Key = (RealmId, TokenHash);
    type Row = Session;
    type Indexes = (SessionsByUser,);
    type Sets = (SessionsOfUser,);
    const ID: TableId = tables::SESSIONS;
    const NAME: &'static str = "sessions";
    fn expires(row: &Session) -> Option<Timestamp> {
        Some(Timestamp(row.end_ms()))
    }
}

/// A person's sessions.
#[derive(Clone, Copy, Debug)]
pub struct SessionsByUser;

impl Index for SessionsByUser {
    type Of = Sessions;
    type Key = (RealmId, UserId);
    const ID: IndexId = tables::SESSIONS_BY_USER;
    const NAME: &'static str = "sessions by user";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, TokenHash), row: &Session) -> Vec<(RealmId, UserId)> {
        row.user().map(|user| (realm.clone(), user)).into_iter().collect()
    }
}

/// A person's sessions, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct SessionsOfUser;

impl Set for SessionsOfUser {
    type Of = Sessions;
    type Prefix = (RealmId, UserId);
    const ID: SetId = tables::SESSIONS_OF_USER;
    const THROUGH: Through = Through::Index(tables::SESSIONS_BY_USER);
    fn prefixes(key: &(RealmId, TokenHash), row: &Session) -> Vec<(RealmId, UserId)> {
        SessionsByUser::keys(key, row)
    }
}
