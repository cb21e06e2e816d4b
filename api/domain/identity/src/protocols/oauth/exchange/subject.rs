//! Validates the subject and actor tokens of an exchange.

use raft_store_core::{Abort, Read, Stored};

use super::error::ExchangeError;
use crate::client::AuthenticatedClient;
use crate::keys::KeyCache;
use crate::realm::Realms;
use crate::scope::ScopeList;
use crate::token::{self, About, Live, MAX_ACTORS, VerifiedToken, actors, present_scopes};

/// An active subject token.
pub(super) struct Subject {
    pub(super) token: VerifiedToken,
    pub(super) live: Live,
    /// The token's scopes that are still allowed.
    pub(super) scopes: ScopeList,
}

impl Subject {
    pub(super) fn of(
        read: &impl Read,
        realm: &Stored<Realms>,
        keys: &KeyCache,
        text: &str,
    ) -> Result<Result<Self, ExchangeError>, Abort> {
        let token = match token::verify(read, realm, keys, text)? {
            Ok(token) => token,
            Err(fault) => return Ok(Err(ExchangeError::Subject(fault))),
        };
        let live = match token::live(read, &realm.key, &token)? {
            Ok(live) => live,
            Err(inactive) => return Ok(Err(ExchangeError::SubjectInactive(inactive))),
        };
        let scopes = present_scopes(read, realm, &live, &token)?;
        Ok(Ok(Self { token, live, scopes }))
    }

    pub(super) fn about(&self) -> About {
        about(&self.token)
    }

    /// Builds the chain of actors after the exchange, latest first: the client or the subject of its actor token, then
    /// the actors of the subject token.
    pub(super) fn actors(
        &self,
        read: &impl Read,
        realm: &Stored<Realms>,
        keys: &KeyCache,
        client: &AuthenticatedClient,
        actor_token: Option<&str>,
    ) -> Result<Result<Vec<String>, ExchangeError>, Abort> {
        let mut all = vec![client.id().to_string()];
        if let Some(text) = actor_token {
            let actor = match token::verify(read, realm, keys, text)? {
                Ok(token) => token,
                Err(fault) => return Ok(Err(ExchangeError::Actor(fault))),
            };
            if &actor.client != client.id() {
                return Ok(Err(ExchangeError::ActorOfOther));
            }
            if let Err(inactive) = token::live(read, &realm.key, &actor)? {
                return Ok(Err(ExchangeError::ActorInactive(inactive)));
            }
            if !client.possession().proves(actor.confirmation.as_ref()) {
                return Ok(Err(ExchangeError::Unproven("actor_token")));
            }
            if about(&actor) == self.about() {
                return Ok(Err(ExchangeError::ActorIsSubject));
            }
            all = vec![about(&actor).to_string()];
        }
        all.extend(actors(&self.token.claims));
        Ok(if all.len() > MAX_ACTORS { Err(ExchangeError::TooManyActors) } else { Ok(all) })
    }
}

fn about(token: &VerifiedToken) -> About {
    match (token.user, &token.service) {
        (Some(user), _) => About::Person(user),
        (None, Some(service)) => About::Service(service.clone()),
        (None, None) => About::Service(token.client.clone()),
    }
}
