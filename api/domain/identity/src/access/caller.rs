//! The caller of an operation, and the credential it presented.

use std::net::IpAddr;
use std::sync::Arc;

use raft_store_core::{Abort, Denied};

use crate::ids::{ClientId, ManagerId, RealmId, UserId};
use crate::opaque::TokenHash;
use crate::session::LiveSession;
use crate::token::VerifiedToken;

/// The identity of a caller, as recorded in the audit log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Who {
    /// An operator, by the name under which the operations listener authenticated them.
    Operator(String),
    /// A client of the realm.
    Client(String),
    /// A user of the realm.
    User(String),
    /// An unidentified or unauthenticated caller.
    Anonymous,
    /// The cluster itself.
    System,
    /// A cluster job, by name.
    Job(&'static str),
    /// An identity source of the realm.
    Manager(ManagerId),
}

/// The credential from which a caller's permissions derive. Its validity is checked against the state that serves the
/// request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Shown {
    /// No credential is needed: the operations listener admitted the caller, or the caller is the cluster itself.
    Operator,
    /// A browser session.
    Session(RealmId, TokenHash),
    /// An access token.
    Token(RealmId, Arc<VerifiedToken>),
    /// A key for an identity source's SCIM endpoint.
    ScimKey(RealmId, TokenHash),
    /// The user who issued an invitation, with the permissions that their session would have now.
    Inviter(RealmId),
    /// No credential, or one that only a specific function accepts: a client secret, a code or a one-time link.
    Nothing,
}

/// The caller of an operation: identity, credential, IP address and request id.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caller {
    pub(crate) who: Who,
    pub(super) shown: Shown,
    pub(crate) address: Option<IpAddr>,
    pub(crate) request_id: String,
}

impl Caller {
    fn new(who: Who, shown: Shown, address: Option<IpAddr>, request_id: impl Into<String>) -> Self {
        Self { who, shown, address, request_id: request_id.into() }
    }

    /// Creates a caller for the cluster itself.
    #[must_use]
    pub const fn system() -> Self {
        Self { who: Who::System, shown: Shown::Operator, address: None, request_id: String::new() }
    }

    /// Creates a caller for a cluster job, which has all permissions. The audit log records the job's name.
    #[must_use]
    pub const fn job(name: &'static str) -> Self {
        Self { who: Who::Job(name), shown: Shown::Operator, address: None, request_id: String::new() }
    }

    /// Creates a caller for an operator, who has all permissions. `name` is the name under which the operations
    /// listener authenticated them.
    #[must_use]
    pub fn operator(name: impl Into<String>, address: Option<IpAddr>, request_id: impl Into<String>) -> Self {
        Self::new(Who::Operator(name.into()), Shown::Operator, address, request_id)
    }

    /// Creates a caller for a client that authenticates with its own credentials. They apply only in the functions that
    /// check them, and grant no permissions.
    #[must_use]
    pub fn client(id: &ClientId, address: Option<IpAddr>, request_id: impl Into<String>) -> Self {
        Self::new(Who::Client(id.to_string()), Shown::Nothing, address, request_id)
    }

    /// Creates a caller for the user of a session.
    #[must_use]
    pub fn session(session: &LiveSession, address: Option<IpAddr>, request_id: impl Into<String>) -> Self {
        let (realm, user) = &session.user().key;
        Self::new(Who::User(user.to_string()), Shown::Session(realm.clone(), *session.hash()), address, request_id)
    }

    /// Creates a caller for the user of an access token or, if the token has no user, for its client.
    #[must_use]
    pub fn token(
        realm: &RealmId,
        token: Arc<VerifiedToken>,
        address: Option<IpAddr>,
        request_id: impl Into<String>,
    ) -> Self {
        let who = match token.user {
            Some(user) => Who::User(user.to_string()),
            None => Who::Client(token.client.to_string()),
        };
        Self::new(who, Shown::Token(realm.clone(), token), address, request_id)
    }

    /// Creates a caller that presents `key` at an identity source's SCIM endpoint.
    #[must_use]
    pub fn scim_key(
        (realm, manager): (&RealmId, &ManagerId),
        key: TokenHash,
        address: Option<IpAddr>,
        request_id: impl Into<String>,
    ) -> Self {
        Self::new(Who::Manager(manager.clone()), Shown::ScimKey(realm.clone(), key), address, request_id)
    }

    /// Creates a caller for the issuer of an invitation that is being redeemed. Only for permission checks: the user is
    /// not present.
    pub(crate) fn inviter(realm: &RealmId, id: UserId) -> Self {
        Self::new(Who::User(id.to_string()), Shown::Inviter(realm.clone()), None, "")
    }

    /// The id of the identity source, if the caller is one.
    #[must_use]
    pub const fn manager(&self) -> Option<&ManagerId> {
        if let Who::Manager(id) = &self.who { Some(id) } else { None }
    }

    /// Whether the caller is the client with this id, acting for itself.
    #[must_use]
    pub fn is_client(&self, id: &str) -> bool {
        matches!(&self.who, Who::Client(own) if own == id)
    }

    /// Returns a caller that acts as an identity source, with all permissions, as part of this caller's request.
    pub(crate) fn as_manager(&self, id: &ManagerId) -> Self {
        Self { who: Who::Manager(id.clone()), ..self.entrusted() }
    }

    /// Creates an unauthenticated caller.
    #[must_use]
    pub fn anonymous(address: Option<IpAddr>, request_id: impl Into<String>) -> Self {
        Self::new(Who::Anonymous, Shown::Nothing, address, request_id)
    }

    /// Returns the same caller with all permissions, for the consequences of an authorized action: a user who may
    /// approve a registration request need not be allowed to create accounts otherwise. The audit log still names the
    /// original caller.
    pub(crate) fn entrusted(&self) -> Self {
        Self { shown: Shown::Operator, ..self.clone() }
    }

    /// Requires an operator. For operations that belong to no realm.
    pub(crate) fn may_operate(&self) -> Result<(), Abort> {
        if self.shown == Shown::Operator { Ok(()) } else { Err(Abort::denied(Denied::Needs("operator"))) }
    }

    /// The name or id of the caller; empty for an anonymous caller and the cluster itself.
    #[must_use]
    pub fn name(&self) -> &str {
        match &self.who {
            Who::Operator(name) | Who::Client(name) | Who::User(name) => name,
            Who::Manager(id) => id.as_str(),
            Who::Anonymous | Who::System | Who::Job(_) => "",
        }
    }

    /// The IP address that the request came from, if known.
    #[must_use]
    pub const fn address(&self) -> Option<IpAddr> {
        self.address
    }

    /// The user who acts through a session or a token. `None` for a client acting for itself, an operator or an unknown
    /// caller.
    #[must_use]
    pub fn person(&self) -> Option<UserId> {
        match (&self.who, &self.shown) {
            (Who::User(id), Shown::Session(..) | Shown::Token(..) | Shown::Inviter(_)) => UserId::parse(id).ok(),
            _ => None,
        }
    }

    /// The hash of the caller's session, if they presented one.
    pub(crate) const fn browser(&self) -> Option<&TokenHash> {
        match &self.shown {
            Shown::Session(_, hash) => Some(hash),
            Shown::Operator | Shown::Token(..) | Shown::ScimKey(..) | Shown::Inviter(_) | Shown::Nothing => None,
        }
    }

    pub(crate) fn is_anonymous(&self) -> bool {
        self.who == Who::Anonymous
    }

    /// Returns the same caller, attributed to the client that the request has authenticated.
    pub(crate) fn as_client(&self, id: &ClientId) -> Self {
        Self { who: Who::Client(id.to_string()), ..self.clone() }
    }

    /// Returns the same caller, attributed to the user that the request has authenticated.
    pub(crate) fn as_user(&self, id: UserId) -> Self {
        Self { who: Who::User(id.to_string()), ..self.clone() }
    }
}
