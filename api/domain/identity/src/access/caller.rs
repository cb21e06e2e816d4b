//! The caller of an operation, and the credential it presented.

use std::net::IpAddr;
use std::sync::Arc;

use raft_store_core::{AbortError, PermissionDenial};

use crate::authentication::session::LiveSession;
use crate::ids::{ClientId, RealmId, SourceId, UserId};
use crate::opaque_token::TokenHash;
use crate::tokens::token::VerifiedToken;

/// The identity of a caller, as recorded in the audit log.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Principal {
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
    IdentitySource(SourceId),
}

/// The credential from which a caller's permissions derive. Its validity is checked against the state that serves the
/// request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum CallerCredential {
    /// No credential is needed: the operations listener admitted the caller, or the caller is the cluster itself.
    Operator,
    /// A browser session.
    Session(RealmId, TokenHash),
    /// An administrator's session, while it views a user's pages. It can only read.
    UserView(RealmId, TokenHash),
    /// An access token.
    Token(RealmId, Arc<VerifiedToken>),
    /// A key for an identity source's SCIM endpoint.
    ScimKey(RealmId, TokenHash),
    /// The user who issued an invitation, with the permissions that their session would have now.
    Inviter(RealmId),
    /// No credential, or one that only a specific function accepts: a client secret, a code or a one-time link.
    None,
}

/// The caller of an operation: identity, credential, IP address and request ID.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Caller {
    pub(crate) principal: Principal,
    pub(super) credential: CallerCredential,
    pub(crate) ip: Option<IpAddr>,
    pub(crate) request_id: String,
    /// Whether the request is for the admin API.
    pub(super) is_at_admin_api: bool,
}

impl Caller {
    fn new(
        principal: Principal,
        credential: CallerCredential,
        ip: Option<IpAddr>,
        request_id: impl Into<String>,
    ) -> Self {
        Self { principal, credential, ip, request_id: request_id.into(), is_at_admin_api: false }
    }

    /// Creates a caller for the cluster itself.
    #[must_use]
    pub const fn system() -> Self {
        Self {
            principal: Principal::System,
            credential: CallerCredential::Operator,
            ip: None,
            request_id: String::new(),
            is_at_admin_api: false,
        }
    }

    /// Creates a caller for a cluster job, which has all permissions. The audit log records the job's name.
    #[must_use]
    pub const fn job(name: &'static str) -> Self {
        Self {
            principal: Principal::Job(name),
            credential: CallerCredential::Operator,
            ip: None,
            request_id: String::new(),
            is_at_admin_api: false,
        }
    }

    /// Creates a caller for an operator, who has all permissions. `name` is the name under which the operations
    /// listener authenticated them.
    #[must_use]
    pub fn operator(name: impl Into<String>, ip: Option<IpAddr>, request_id: impl Into<String>) -> Self {
        Self::new(Principal::Operator(name.into()), CallerCredential::Operator, ip, request_id)
    }

    /// Creates a caller for a client that authenticates with its own credentials. They apply only in the functions that
    /// check them, and grant no permissions.
    #[must_use]
    pub fn client(id: &ClientId, ip: Option<IpAddr>, request_id: impl Into<String>) -> Self {
        Self::new(Principal::Client(id.to_string()), CallerCredential::None, ip, request_id)
    }

    /// Creates a caller for the user of a session.
    #[must_use]
    pub fn session(session: &LiveSession, ip: Option<IpAddr>, request_id: impl Into<String>) -> Self {
        let (realm, user) = &session.user().key;
        let credential =
            if session.user_view_end().is_some() { CallerCredential::UserView } else { CallerCredential::Session };
        Self::new(Principal::User(user.to_string()), credential(realm.clone(), *session.hash()), ip, request_id)
    }

    /// Creates a caller for the user of an access token or, if the token has no user, for its client.
    #[must_use]
    pub fn token(
        realm: &RealmId,
        token: Arc<VerifiedToken>,
        ip: Option<IpAddr>,
        request_id: impl Into<String>,
    ) -> Self {
        let principal = match token.user {
            Some(user) => Principal::User(user.to_string()),
            None => Principal::Client(token.client.to_string()),
        };
        Self::new(principal, CallerCredential::Token(realm.clone(), token), ip, request_id)
    }

    /// Returns the same caller for a request to the admin API. Only there does [`CLI_SCOPE`](super::CLI_SCOPE) grant
    /// permissions, because the other APIs are meant for scripts and never ask for a recent sign-in.
    #[must_use]
    pub fn at_admin_api(self) -> Self {
        Self { is_at_admin_api: true, ..self }
    }

    /// Creates a caller that presents `key` at an identity source's SCIM endpoint.
    #[must_use]
    pub fn scim_key(
        realm: &RealmId,
        source: &SourceId,
        key: TokenHash,
        ip: Option<IpAddr>,
        request_id: impl Into<String>,
    ) -> Self {
        Self::new(
            Principal::IdentitySource(source.clone()),
            CallerCredential::ScimKey(realm.clone(), key),
            ip,
            request_id,
        )
    }

    /// Creates a caller for the issuer of an invitation that is being redeemed. Only for permission checks: the user is
    /// not present.
    pub(crate) fn inviter(realm: &RealmId, id: UserId) -> Self {
        Self::new(Principal::User(id.to_string()), CallerCredential::Inviter(realm.clone()), None, "")
    }

    /// The ID of the identity source, if the caller is one.
    #[must_use]
    pub const fn source_id(&self) -> Option<&SourceId> {
        if let Principal::IdentitySource(id) = &self.principal { Some(id) } else { None }
    }

    /// Whether the caller is the client with this ID, acting for itself.
    #[must_use]
    pub fn is_client(&self, id: &str) -> bool {
        matches!(&self.principal, Principal::Client(client_id) if client_id == id)
    }

    /// Returns a caller that acts as an identity source, with all permissions, as part of this caller's request.
    pub(crate) fn as_source(&self, id: &SourceId) -> Self {
        Self { principal: Principal::IdentitySource(id.clone()), ..self.elevated() }
    }

    /// Creates an unauthenticated caller.
    #[must_use]
    pub fn anonymous(ip: Option<IpAddr>, request_id: impl Into<String>) -> Self {
        Self::new(Principal::Anonymous, CallerCredential::None, ip, request_id)
    }

    /// Returns the same caller with all permissions, for the consequences of an authorized action: a user who may
    /// approve a registration request need not be allowed to create accounts otherwise. The audit log still names the
    /// original caller.
    pub(crate) fn elevated(&self) -> Self {
        if matches!(self.credential, CallerCredential::UserView(..)) {
            return self.clone();
        }
        Self { credential: CallerCredential::Operator, ..self.clone() }
    }

    /// Requires an operator. For operations that belong to no realm.
    pub(crate) fn require_operator(&self) -> Result<(), AbortError> {
        if self.credential == CallerCredential::Operator {
            Ok(())
        } else {
            Err(AbortError::denied(PermissionDenial::MissingPermission("operator")))
        }
    }

    /// The name or ID of the caller; empty for an anonymous caller and the cluster itself.
    #[must_use]
    pub fn name(&self) -> &str {
        match &self.principal {
            Principal::Operator(name) | Principal::Client(name) | Principal::User(name) => name,
            Principal::IdentitySource(id) => id.as_str(),
            Principal::Anonymous | Principal::System | Principal::Job(_) => "",
        }
    }

    /// The IP address that the request came from, if known.
    #[must_use]
    pub const fn ip(&self) -> Option<IpAddr> {
        self.ip
    }

    /// The user who acts through a session or a token. `None` for a client acting for itself, an operator or an unknown
    /// caller.
    #[must_use]
    pub fn user_id(&self) -> Option<UserId> {
        match (&self.principal, &self.credential) {
            (
                Principal::User(id),
                CallerCredential::Session(..)
                | CallerCredential::UserView(..)
                | CallerCredential::Token(..)
                | CallerCredential::Inviter(_),
            ) => UserId::parse(id).ok(),
            _ => None,
        }
    }

    /// The caller's access token, if they presented one.
    pub(crate) fn access_token(&self) -> Option<&VerifiedToken> {
        if let CallerCredential::Token(_, token) = &self.credential { Some(token) } else { None }
    }

    /// The hash of the caller's session, if they presented one.
    pub(crate) const fn session_hash(&self) -> Option<&TokenHash> {
        match &self.credential {
            CallerCredential::Session(_, hash) => Some(hash),
            CallerCredential::Operator
            | CallerCredential::UserView(..)
            | CallerCredential::Token(..)
            | CallerCredential::ScimKey(..)
            | CallerCredential::Inviter(_)
            | CallerCredential::None => None,
        }
    }

    pub(crate) fn is_anonymous(&self) -> bool {
        self.principal == Principal::Anonymous
    }

    /// Returns the same caller, attributed to the client that the request has authenticated.
    pub(crate) fn as_client(&self, id: &ClientId) -> Self {
        Self { principal: Principal::Client(id.to_string()), ..self.clone() }
    }

    /// Returns the same caller, attributed to the user that the request has authenticated.
    pub(crate) fn as_user(&self, id: UserId) -> Self {
        Self { principal: Principal::User(id.to_string()), ..self.clone() }
    }
}
