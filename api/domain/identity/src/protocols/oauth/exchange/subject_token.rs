//! Validates the subject and actor tokens of an exchange.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::error::ExchangeError;
use crate::clients::client::AuthenticatedClient;
use crate::realms::realm::Realms;
use crate::tokens::keys::KeyCache;
use crate::tokens::scope::ScopeList;
use crate::tokens::token::{
    self, ActiveToken, DelegatedSubject, MAX_ACTORS, VerifiedToken, effective_scopes, parse_actors,
};

/// An active subject token.
pub(super) struct SubjectToken {
    pub(super) token: VerifiedToken,
    pub(super) active: ActiveToken,
    /// The token's scopes that are still allowed.
    pub(super) scopes: ScopeList,
}

impl SubjectToken {
    pub(super) fn validate(
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        keys: &KeyCache,
        text: &str,
    ) -> Result<Result<Self, ExchangeError>, AbortError> {
        let token = match token::verify(read, realm, keys, text)? {
            Ok(token) => token,
            Err(error) => return Ok(Err(ExchangeError::InvalidSubjectToken(error))),
        };
        let active = match token::check_active(read, &realm.key, &token)? {
            Ok(active) => active,
            Err(reason) => return Ok(Err(ExchangeError::SubjectInactive(reason))),
        };
        let scopes = effective_scopes(read, realm, &active, &token)?;
        Ok(Ok(Self { token, active, scopes }))
    }

    pub(super) fn subject(&self) -> DelegatedSubject {
        token_subject(&self.token)
    }

    /// Builds the chain of actors after the exchange, latest first: the client or the subject of its actor token, then
    /// the actors of the subject token.
    pub(super) fn build_actor_chain(
        &self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        keys: &KeyCache,
        client: &AuthenticatedClient,
        actor_token: Option<&str>,
    ) -> Result<Result<Vec<String>, ExchangeError>, AbortError> {
        let mut chain = vec![client.id().to_string()];
        if let Some(text) = actor_token {
            let actor = match token::verify(read, realm, keys, text)? {
                Ok(token) => token,
                Err(error) => return Ok(Err(ExchangeError::InvalidActorToken(error))),
            };
            if &actor.client != client.id() {
                return Ok(Err(ExchangeError::ActorClientMismatch));
            }
            if let Err(reason) = token::check_active(read, &realm.key, &actor)? {
                return Ok(Err(ExchangeError::ActorInactive(reason)));
            }
            if !client.possession().satisfies(actor.confirmation.as_ref()) {
                return Ok(Err(ExchangeError::BindingNotProven("actor_token")));
            }
            if token_subject(&actor) == self.subject() {
                return Ok(Err(ExchangeError::ActorIsSubject));
            }
            chain = vec![token_subject(&actor).to_string()];
        }
        chain.extend(parse_actors(&self.token.claims));
        Ok(if chain.len() > MAX_ACTORS { Err(ExchangeError::TooManyActors) } else { Ok(chain) })
    }
}

fn token_subject(token: &VerifiedToken) -> DelegatedSubject {
    match (token.user, &token.subject_client) {
        (Some(user), _) => DelegatedSubject::User(user),
        (None, Some(subject_client)) => DelegatedSubject::Client(subject_client.clone()),
        (None, None) => DelegatedSubject::Client(token.client.clone()),
    }
}
