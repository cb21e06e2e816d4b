//! The caller of an operation, and the credential it presented.

use std::net::IpAddr;
use std::sync::Arc;

use raft_store_core::{Abort, Denied};

use crate::ids::{ClientId, ManagerId, RealmId, UserId};
use crate::opaque::TokenHash;
use crate::session::LiveSession;
use crate::token::VerifiedToken;

/// The caller, as the audit log names it.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Who {
    /// An operator, by the name that the operations listener knows them under.
    Operator(String),
    /// A client of the realm.
    Client(String),
    /// A user of the realm.
    User(String),
    /// A caller who gave no identity, or did not prove it.
    Anonymous,
    /// The cluster itself.
    System,
    /// A job of the cluster, by its name.
    Job(&'static str),
    /// An identity manager of the realm.
    Manager(ManagerId),
}

/// The credential that gives a caller its rights. Whether it is still valid is checked in the state that serves the
/// request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Shown {
    /// None is needed: the operations listener admitted the caller, or it is the cluster itself.
    Operator,
    /// A browser's session.
    Session(RealmId, TokenHash),
    /// An access token.
    Token(RealmId, Arc<VerifiedToken>),
    /// A key of an identity manager's SCIM address.
    ScimKey(RealmId, TokenHash),
    /// The user who issued an invitation, with the rights that their session would have now.
    Inviter(RealmId),
    /// None, or one that only a single function accepts: a client secret, a code, a one-time link.
    Nothing,
}

/// The caller of an operation: identity, credential, address and request id.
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

    /// The cluster itself.
    #[must_use]
    pub const fn system() -> Self {
        Self { who: Who::System, shown: Shown::Operator, address: None, request_id: String::new() }
    }

    /// A job of the cluster, which may do everything. The audit log has its name.
    #[must_use]
    pub const fn job(name: &'static str) -> Self {
        Self { who: Who::Job(name), shown: Shown::Operator, address: None, request_id: String::new() }
    }

    /// An operator, by the name that the operations listener knows them under. They may do everything.
    #[must_use]
    pub fn operator(name: impl Into<String>, address: Option<IpAddr>, request_id: impl Into<String>) -> Self {
        Self::new(Who::Operator(name.into()), Shown::Operator, address, request_id)
    }

    /// A client that authenticates with its own credentials. They count only for the functions that check them, and
    /// give no rights.
    #[must_use]
    pub fn client(id: &ClientId, address: Option<IpAddr>, request_id: impl Into<String>) -> Self {
        Self::new(Who::Client(id.to_string()), Shown::Nothing, address, request_id)
    }

    /// The user of a session.
    #[must_use]
    pub fn session(session: &LiveSession, address: Option<IpAddr>, request_id: impl Into<String>) -> Self {
        let (realm, user) = &session.user().key;
        Self::new(Who::User(user.to_string()), Shown::Session(realm.clone(), *session.hash()), address, request_id)
    }

    /// The user that an access token of a realm was issued for or, if there is none, its client.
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

    /// Whoever presents this key at an identity manager's SCIM address.
    #[must_use]
    pub fn scim_key(
        (realm, manager): (&RealmId, &ManagerId),
        key: TokenHash,
        address: Option<IpAddr>,
        request_id: impl Into<String>,
    ) -> Self {
        Self::new(Who::Manager(manager.clone()), Shown::ScimKey(realm.clone(), key), address, request_id)
    }

    /// The user who issued an invitation that is being used. Only for checks: they are not present.
    pub(crate) fn inviter(realm: &RealmId, id: UserId) -> Self {
        Self::new(Who::User(id.to_string()), Shown::Inviter(realm.clone()), None, "")
    }

    /// The identity manager that acts.
    #[must_use]
    pub const fn manager(&self) -> Option<&ManagerId> {
        if let Who::Manager(id) = &self.who { Some(id) } else { None }
    }

    /// Whether the client with this id acts for itself.
    #[must_use]
    pub fn is_client(&self, id: &str) -> bool {
        matches!(&self.who, Who::Client(own) if own == id)
    }

    /// An identity manager, with every right, in what this caller's request makes it do.
    pub(crate) fn as_manager(&self, id: &ManagerId) -> Self {
        Self { who: Who::Manager(id.clone()), ..self.entrusted() }
    }

    /// A caller who has not proved who they are.
    #[must_use]
    pub fn anonymous(address: Option<IpAddr>, request_id: impl Into<String>) -> Self {
        Self::new(Who::Anonymous, Shown::Nothing, address, request_id)
    }

    /// The same caller, with every right, for what follows from something that they were allowed to do: whoever may approve an
    /// application need not be allowed to make accounts otherwise. The audit log goes on naming them.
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

    /// Where the request came from, if it is known.
    #[must_use]
    pub const fn address(&self) -> Option<IpAddr> {
        self.address
    }

    /// The person who acts, by a session or a token; `None`: a client for itself, an operator, or nobody known.
    #[must_use]
    pub fn person(&self) -> Option<UserId> {
        match (&self.who, &self.shown) {
            (Who::User(id), Shown::Session(..) | Shown::Token(..) | Shown::Inviter(_)) => UserId::parse(id).ok(),
            _ => None,
        }
    }

    /// The hash of the session that the caller shows, if they show one.
    pub(crate) const fn browser(&self) -> Option<&TokenHash> {
        match &self.shown {
            Shown::Session(_, hash) => Some(hash),
            Shown::Operator | Shown::Token(..) | Shown::ScimKey(..) | Shown::Inviter(_) | Shown::Nothing => None,
        }
    }

    /// Whether nothing is known of the caller.
    pub(crate) fn is_anonymous(&self) -> bool {
        self.who == Who::Anonymous
    }

    /// The same caller, once the request has proved which client makes it.
    pub(crate) fn as_client(&self, id: &ClientId) -> Self {
        Self { who: Who::Client(id.to_string()), ..self.clone() }
    }

    /// The same caller, once the request has proved which user makes it.
    pub(crate) fn as_user(&self, id: UserId) -> Self {
        Self { who: Who::User(id.to_string()), ..self.clone() }
    }
}
