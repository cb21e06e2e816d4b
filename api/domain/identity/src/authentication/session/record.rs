//! The stored record of a session.

use raft_store_core::{AbortError, Index, IndexId, RecordSet, SetAccessPath, SetId, Table, TableId, Timestamp};

use super::list::SessionId;
use super::upstream_evidence::UpstreamEvidence;
use crate::ids::{RealmId, UserId};
use crate::opaque_token::TokenHash;
use crate::tables;

/// An authentication method reference (RFC 8176).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Amr {
    /// A password: `pwd` in RFC 8176.
    Password,
    /// The key of a certificate. RFC 8176 uses `swk` for a key that may be kept in software; whether this key is in
    /// hardware is unknown.
    Certificate,
    /// A code from an authenticator app, or a recovery code.
    OneTimePassword,
    /// The key of a passkey. It is reported as `pop` (proof of possession), since the key may or may not be in
    /// hardware.
    Passkey,
    /// Several factors were verified in one step: by a passkey with a PIN or biometrics, or by an identity provider.
    /// Reported as `mfa`.
    MultiFactor,
    /// A sign-in at an upstream provider, reported as `ext` like INDIGO IAM does. It is combined with
    /// [`Self::MultiFactor`] if the provider has verified two factors.
    External,
}

impl Amr {
    const ALL: [Self; 6] =
        [Self::Password, Self::Certificate, Self::OneTimePassword, Self::Passkey, Self::MultiFactor, Self::External];

    /// Returns whether these methods together amount to two factors.
    #[must_use]
    pub fn is_multi_factor(methods: &[Self]) -> bool {
        let has_any = |candidates: &[Self]| candidates.iter().any(|method| methods.contains(method));
        let first = has_any(&[Self::Password, Self::Certificate, Self::MultiFactor, Self::External]);
        (first && has_any(&[Self::OneTimePassword, Self::Passkey]))
            || (has_any(&[Self::External]) && has_any(&[Self::MultiFactor]))
    }

    /// Returns the value used in the `amr` claim.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Password => "pwd",
            Self::Certificate => "swk",
            Self::OneTimePassword => "otp",
            Self::Passkey => "pop",
            Self::MultiFactor => "mfa",
            Self::External => "ext",
        }
    }

    pub(crate) const fn stored(self) -> i32 {
        match self {
            Self::Password => 1,
            Self::Certificate => 2,
            Self::OneTimePassword => 3,
            Self::Passkey => 4,
            Self::MultiFactor => 5,
            Self::External => 6,
        }
    }

    pub(crate) fn from_stored(value: i32) -> Result<Self, AbortError> {
        Self::ALL.into_iter().find(|amr| amr.stored() == value).ok_or_else(|| AbortError::corrupt("amr"))
    }

    /// Returns the method with this name in the `amr` claim.
    pub(crate) fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|amr| amr.name() == name)
    }
}

/// The method and time of one successful authentication.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AuthenticationEvidence {
    /// An [`Amr`].
    #[prost(int32, tag = "1")]
    pub method: i32,
    /// When the user authenticated, cluster time in ms; zero if an upstream provider did not say.
    #[prost(uint64, tag = "2")]
    pub authenticated_at_ms: u64,
    /// The details of a sign-in at an upstream provider.
    #[prost(message, optional, boxed, tag = "3")]
    pub upstream: Option<Box<UpstreamEvidence>>,
}

impl AuthenticationEvidence {
    /// Creates the evidence for a method at a given time.
    #[must_use]
    pub const fn new(amr: Amr, authenticated_at: Timestamp) -> Self {
        Self { method: amr.stored(), authenticated_at_ms: authenticated_at.0, upstream: None }
    }

    /// Returns the authentication method.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn amr(&self) -> Result<Amr, AbortError> {
        Amr::from_stored(self.method)
    }
}

/// A session at a SAML identity provider. Values that the provider did not send are empty.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SamlIdpSession {
    /// The ID of the identity source.
    #[prost(string, tag = "1")]
    pub source: String,
    /// The identity provider's entity ID.
    #[prost(string, tag = "2")]
    pub idp_entity_id: String,
    /// The user's `NameID`.
    #[prost(string, tag = "3")]
    pub name_id: String,
    /// The `Format` of the `NameID`.
    #[prost(string, tag = "4")]
    pub format: String,
    /// The `NameQualifier` of the `NameID`.
    #[prost(string, tag = "5")]
    pub name_qualifier: String,
    /// The `SPNameQualifier` of the `NameID`.
    #[prost(string, tag = "6")]
    pub sp_name_qualifier: String,
    /// The `SessionIndex`, by which the provider identifies this session.
    #[prost(string, tag = "7")]
    pub session_index: String,
}

/// The stored record of a browser session.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Session {
    /// The user's ID.
    #[prost(bytes = "vec", tag = "1")]
    pub user: Vec<u8>,
    /// When the session began, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub created_ms: u64,
    /// When the user last authenticated, cluster time in ms; zero if an upstream provider did not say.
    #[prost(uint64, tag = "3")]
    pub auth_time_ms: u64,
    /// When the session was last used, to within [`super::TOUCH_INTERVAL_MS`]; cluster time in ms.
    #[prost(uint64, tag = "4")]
    pub last_seen_ms: u64,
    /// When the session expires unless it is used, cluster time in ms.
    #[prost(uint64, tag = "5")]
    pub idle_expires_ms: u64,
    /// When the session expires regardless of use, cluster time in ms.
    #[prost(uint64, tag = "6")]
    pub absolute_expires_ms: u64,
    /// The authentication methods, as stored [`Amr`] values.
    #[prost(int32, repeated, tag = "7")]
    pub amr: Vec<i32>,
    /// The revision of the state at which the session was created. A later "not before" marker invalidates the session.
    #[prost(uint64, tag = "8")]
    pub created_revision: u64,
    /// The IP address from which the session began; empty if unknown.
    #[prost(string, tag = "9")]
    pub ip: String,
    /// The browser's user agent, truncated.
    #[prost(string, tag = "10")]
    pub user_agent: String,
    /// The individual authentications, if they did not all happen at `auth_time_ms`. See [`Self::evidence`].
    #[prost(message, repeated, tag = "11")]
    pub separate_evidence: Vec<AuthenticationEvidence>,
    /// The `sid` of the session that this one replaced when its user signed in again; empty if the `sid` is the
    /// session's own public ID.
    #[prost(string, tag = "12")]
    pub inherited_sid: String,
    /// The session at the SAML identity provider where the user signed in, if any.
    #[prost(message, optional, boxed, tag = "13")]
    pub idp_session: Option<Box<SamlIdpSession>>,
    /// The token hash of the trusted device on which the second factor was skipped; empty if it was not skipped.
    #[prost(bytes = "vec", tag = "14")]
    pub trusted_device: Vec<u8>,
    /// The other user whose pages the session's user is viewing, if any.
    #[prost(message, optional, tag = "15")]
    pub user_view: Option<UserView>,
}

impl Session {
    /// Returns the user's ID.
    ///
    /// # Errors
    /// When the record holds no valid ID.
    pub fn user(&self) -> Result<UserId, AbortError> {
        <[u8; 16]>::try_from(self.user.as_slice()).map(UserId).map_err(|_| AbortError::corrupt("session user"))
    }

    /// Returns the `sid` by which clients know the session that is stored under this hash.
    pub(super) fn sid(&self, hash: &TokenHash) -> String {
        if self.inherited_sid.is_empty() { SessionId::from_hash(hash).to_string() } else { self.inherited_sid.clone() }
    }

    /// Returns the authentication methods that the user passed.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn amr(&self) -> Result<Vec<Amr>, AbortError> {
        self.amr.iter().map(|value| Amr::from_stored(*value)).collect()
    }

    /// Returns the session's authentication evidence, in order.
    #[must_use]
    pub fn evidence(&self) -> Vec<AuthenticationEvidence> {
        if !self.separate_evidence.is_empty() {
            return self.separate_evidence.clone();
        }
        self.amr
            .iter()
            .map(|method| AuthenticationEvidence {
                method: *method,
                authenticated_at_ms: self.auth_time_ms,
                upstream: None,
            })
            .collect()
    }

    /// Replaces the session's authentication evidence, and updates its methods and authentication time.
    pub(super) fn set_evidence(&mut self, evidence: Vec<AuthenticationEvidence>) {
        self.auth_time_ms = evidence.iter().map(|proof| proof.authenticated_at_ms).max().unwrap_or_default();
        self.amr.clear();
        for proof in &evidence {
            if !self.amr.contains(&proof.method) {
                self.amr.push(proof.method);
            }
        }
        let is_simultaneous = evidence.len() == self.amr.len()
            && evidence.iter().all(|proof| proof.authenticated_at_ms == self.auth_time_ms && proof.upstream.is_none());
        self.separate_evidence = if is_simultaneous { Vec::new() } else { evidence };
    }

    /// Returns the earlier of the idle and the absolute expiry, cluster time in ms.
    #[must_use]
    pub fn expires_at_ms(&self) -> u64 {
        self.idle_expires_ms.min(self.absolute_expires_ms)
    }
}

/// Sessions by realm and token hash.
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
        Some(Timestamp(row.expires_at_ms()))
    }
}

/// An index of sessions by user.
#[derive(Clone, Copy, Debug)]
pub struct SessionsByUser;

impl Index for SessionsByUser {
    type Table = Sessions;
    type Key = (RealmId, UserId);
    const ID: IndexId = tables::SESSIONS_BY_USER;
    const NAME: &'static str = "sessions by user";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, TokenHash), row: &Session) -> Vec<(RealmId, UserId)> {
        row.user().map(|user| (realm.clone(), user)).into_iter().collect()
    }
}

/// A user's sessions, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct SessionsOfUser;

impl RecordSet for SessionsOfUser {
    type Table = Sessions;
    type Prefix = (RealmId, UserId);
    const ID: SetId = tables::SESSIONS_OF_USER;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::SESSIONS_BY_USER);
    fn prefixes(key: &(RealmId, TokenHash), row: &Session) -> Vec<(RealmId, UserId)> {
        SessionsByUser::keys(key, row)
    }
}

/// The view that a session has started.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct UserView {
    /// The viewed user's ID.
    #[prost(bytes = "vec", tag = "1")]
    pub user: Vec<u8>,
    /// The end of the view, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub expires_ms: u64,
    /// The revision of the realm's settings at the start. Any change of them ends the view, so that it can neither
    /// exceed a lowered limit nor resume after views were turned off.
    #[prost(uint64, tag = "3")]
    pub realm_revision: u64,
}

impl UserView {
    pub(crate) fn user_id(&self) -> Result<UserId, AbortError> {
        <[u8; 16]>::try_from(self.user.as_slice()).map(UserId).map_err(|_| AbortError::corrupt("viewed user"))
    }
}
