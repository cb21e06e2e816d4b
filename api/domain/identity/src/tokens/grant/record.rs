//! The stored form of a grant, embedded in the records of codes and refresh families.

use raft_store_core::{AbortError, Read};

use crate::authentication::session::{Amr, LiveSession};
use crate::ids::{ClientId, UserId};
use crate::tokens::audience::Audience;
use crate::tokens::scope::{ClaimDestinations, ScopeList};
use crate::tokens::token::DelegatedSubject;

/// The access that a user has given a client.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Grant {
    /// The client's ID.
    #[prost(string, tag = "1")]
    pub client_id: String,
    /// The user's ID.
    #[prost(bytes = "vec", tag = "2")]
    pub user: Vec<u8>,
    /// The granted scopes in order, separated by spaces. No token under the grant has more.
    #[prost(string, tag = "3")]
    pub scope: String,
    /// The granted audiences; empty means any.
    #[prost(string, repeated, tag = "4")]
    pub audience: Vec<String>,
    /// When the user last authenticated, in ms of cluster time. Zero if unknown, which can be the case for an exchanged
    /// token.
    #[prost(uint64, tag = "5")]
    pub auth_time_ms: u64,
    /// The authentication methods used; see [`Amr`].
    #[prost(int32, repeated, tag = "6")]
    pub amr: Vec<i32>,
    /// The revision of the state in which the grant was created. A later "not before" marker revokes the grant.
    #[prost(uint64, tag = "7")]
    pub created_revision: u64,
    /// Whether later tokens may have another audience; see [`Audience`].
    #[prost(bool, tag = "8")]
    pub audience_open: bool,
    /// The ID of the client that is the subject, if the subject is not a user; `user` is then empty. Only set by token
    /// exchange.
    #[prost(string, tag = "9")]
    pub subject_client: String,
    /// The actors of a token exchange, latest first. Empty if the user gave the grant directly.
    #[prost(string, repeated, tag = "10")]
    pub actors: Vec<String>,
    /// The ID of the session in which the grant was given, for a client with [back-channel logout](crate::authentication::backchannel_logout);
    /// otherwise empty.
    #[prost(string, tag = "11")]
    pub sid: String,
    /// The effect of the `claims` parameter on ID tokens.
    #[prost(message, optional, boxed, tag = "12")]
    pub claims: Option<Box<ClaimDestinations>>,
    /// The authentication context class that an upstream provider asserted; empty if there is none. Since level 4.
    #[prost(string, tag = "13")]
    pub upstream_acr: String,
}

impl Grant {
    /// Creates a grant by the user of a session.
    pub(crate) fn new(
        read: &dyn Read,
        client: &ClientId,
        session: &LiveSession,
        scopes: &ScopeList,
        audience: &Audience,
    ) -> Self {
        Self {
            client_id: client.to_string(),
            user: session.user().key.1.0.to_vec(),
            scope: scopes.to_string(),
            audience: audience.values().to_vec(),
            auth_time_ms: session.auth_time_ms(),
            amr: session.amr().iter().map(|amr| amr.stored()).collect(),
            created_revision: read.revision().0,
            audience_open: audience.is_open(),
            subject_client: String::new(),
            actors: Vec::new(),
            sid: String::new(),
            claims: None,
            upstream_acr: session.upstream_acr().to_owned(),
        }
    }

    /// Returns the client's ID.
    ///
    /// # Errors
    /// When the stored ID is invalid.
    pub fn client(&self) -> Result<ClientId, AbortError> {
        ClientId::parse(&self.client_id).map_err(|_| AbortError::corrupt("grant client"))
    }

    /// Returns the user's ID.
    ///
    /// # Errors
    /// When the stored ID is invalid.
    pub fn user(&self) -> Result<UserId, AbortError> {
        <[u8; 16]>::try_from(self.user.as_slice()).map(UserId).map_err(|_| AbortError::corrupt("grant user"))
    }

    /// Returns whether the grant comes from a token exchange.
    #[must_use]
    pub const fn is_exchanged(&self) -> bool {
        !self.actors.is_empty()
    }

    /// Returns the subject of the grant's tokens.
    ///
    /// # Errors
    /// When the stored ID is invalid.
    pub fn subject(&self) -> Result<DelegatedSubject, AbortError> {
        if self.subject_client.is_empty() {
            return self.user().map(DelegatedSubject::User);
        }
        ClientId::parse(&self.subject_client)
            .map(DelegatedSubject::Client)
            .map_err(|_| AbortError::corrupt("grant service"))
    }

    /// Returns the granted scopes.
    ///
    /// # Errors
    /// When the stored scope list is malformed.
    pub fn scopes(&self) -> Result<ScopeList, AbortError> {
        ScopeList::parse(&self.scope).map_err(|_| AbortError::corrupt("grant scope"))
    }

    /// Returns the methods by which the user authenticated.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn amr(&self) -> Result<Vec<Amr>, AbortError> {
        self.amr.iter().map(|value| Amr::from_stored(*value)).collect()
    }

    /// Returns the audience for a new token: the requested one or, if none is requested, the granted one. Returns
    /// `None` if the grant is limited to its `resource` values and the request exceeds them. A grant without an
    /// audience allows any.
    #[must_use]
    pub fn narrow_audience(&self, requested: &Audience) -> Option<Audience> {
        if requested.values().is_empty() {
            return Some(Audience::from_stored(&self.audience, self.audience_open));
        }
        let is_unrestricted = self.audience.is_empty() || self.audience_open;
        let is_allowed = is_unrestricted || requested.values().iter().all(|audience| self.audience.contains(audience));
        is_allowed.then(|| requested.clone())
    }
}
