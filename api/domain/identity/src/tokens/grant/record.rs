//! What is stored of a grant, in the records of codes and refresh families.

use raft_store_core::{Abort, Read};

use crate::audience::Audience;
use crate::ids::{ClientId, UserId};
use crate::scope::{ClaimDestinations, ScopeList};
use crate::session::{Amr, LiveSession};
use crate::token::About;

/// What a user allowed a client.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Grant {
    /// The client.
    #[prost(string, tag = "1")]
    pub client_id: String,
    /// The user.
    #[prost(bytes = "vec", tag = "2")]
    pub user: Vec<u8>,
    /// Scopes as they were granted, in their order, separated by spaces: no token of the grant has more.
    #[prost(string, tag = "3")]
    pub scope: String,
    /// Audiences as they were granted; empty: any.
    #[prost(string, repeated, tag = "4")]
    pub audience: Vec<String>,
    /// When the user last proved who they are, cluster time in ms. Zero: not known, of an exchanged token.
    #[prost(uint64, tag = "5")]
    pub auth_time_ms: u64,
    /// How they proved it: see [`Amr`].
    #[prost(int32, repeated, tag = "6")]
    pub amr: Vec<i32>,
    /// The revision of the state in which the grant was made. A later "not before" marker ends the grant.
    #[prost(uint64, tag = "7")]
    pub born_revision: u64,
    /// Whether a later token may be for another audience: see [`Audience`].
    #[prost(bool, tag = "8")]
    pub audience_open: bool,
    /// The client that the tokens are about, if it is not a person: `user` is empty then. Only of an exchanged token.
    #[prost(string, tag = "9")]
    pub service: String,
    /// Who acts for the user or the service, the latest first: the token was exchanged. Empty: the user allowed it.
    #[prost(string, repeated, tag = "10")]
    pub actors: Vec<String>,
    /// The session that it was given in, for a client that is [told of its end](crate::backchannel); else empty.
    #[prost(string, tag = "11")]
    pub sid: String,
    /// The effect of the `claims` parameter on ID tokens.
    #[prost(message, optional, boxed, tag = "12")]
    pub claims: Option<Box<ClaimDestinations>>,
}

impl Grant {
    /// A grant by the user of a session.
    pub(crate) fn new(
        read: &impl Read,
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
            born_revision: read.revision().0,
            audience_open: audience.is_open(),
            service: String::new(),
            actors: Vec::new(),
            sid: String::new(),
            claims: None,
        }
    }

    /// The client's id.
    ///
    /// # Errors
    /// When the record holds no valid id.
    pub fn client(&self) -> Result<ClientId, Abort> {
        ClientId::parse(&self.client_id).map_err(|_| Abort::corrupt("grant client"))
    }

    /// The user's id.
    ///
    /// # Errors
    /// When the record holds no valid id.
    pub fn user(&self) -> Result<UserId, Abort> {
        <[u8; 16]>::try_from(self.user.as_slice()).map(UserId).map_err(|_| Abort::corrupt("grant user"))
    }

    /// Whether a token was exchanged for it.
    #[must_use]
    pub const fn is_exchanged(&self) -> bool {
        !self.actors.is_empty()
    }

    /// Whom its tokens are about.
    ///
    /// # Errors
    /// When the record holds no valid id.
    pub fn about(&self) -> Result<About, Abort> {
        if self.service.is_empty() {
            return self.user().map(About::Person);
        }
        ClientId::parse(&self.service).map(About::Service).map_err(|_| Abort::corrupt("grant service"))
    }

    /// The scopes granted.
    ///
    /// # Errors
    /// When the record holds no list of scopes.
    pub fn scopes(&self) -> Result<ScopeList, Abort> {
        ScopeList::parse(&self.scope).map_err(|_| Abort::corrupt("grant scope"))
    }

    /// How the user proved who they are.
    ///
    /// # Errors
    /// When the record holds a value this version does not know.
    pub fn amr(&self) -> Result<Vec<Amr>, Abort> {
        self.amr.iter().map(|value| Amr::from_stored(*value)).collect()
    }

    /// The audience for a new token: the one asked for or, if none is, the one granted. `None` if it was limited to the
    /// `resource` values granted and more is asked for. A grant without audience is for anyone, and so allows any.
    #[must_use]
    pub fn narrow(&self, asked: &Audience) -> Option<Audience> {
        if asked.values().is_empty() {
            return Some(Audience::chosen(&self.audience, self.audience_open));
        }
        let free = self.audience.is_empty() || self.audience_open;
        let within = free || asked.values().iter().all(|one| self.audience.contains(one));
        within.then(|| asked.clone())
    }
}
