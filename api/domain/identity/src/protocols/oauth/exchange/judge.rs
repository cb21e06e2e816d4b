//! Decides which scopes a token exchange may grant, based on the two clients and the policy.

use raft_store_core::{Abort, Read, Stored};

use super::error::ExchangeError;
use super::policy::{self, ExchangePolicy, ScopeRules};
use super::redeem::OFFLINE;
use crate::client::Clients;
use crate::policy::Rule;
use crate::realm::Realms;
use crate::scope::{Granted, Held, Scope, ScopeList, canonical};
use crate::token::IssueRefused;

/// Finds the policy that permits an exchange between these clients.
pub(super) fn permitted(
    read: &impl Read,
    realm: &Stored<Realms>,
    origin: &Stored<Clients>,
    destination: &Stored<Clients>,
) -> Result<Result<ExchangePolicy, ExchangeError>, Abort> {
    Ok(match policy::decide(read, realm, origin, destination)? {
        None => Err(ExchangeError::NoPolicy),
        Some(policy) if policy.row.rule()? == Rule::Deny => Err(ExchangeError::Denied(policy.key.1)),
        Some(policy) => Ok(policy.row),
    })
}

/// The inputs that decide whether a scope may be exchanged.
pub(super) struct Judge<'a> {
    /// The scopes of the exchanging client.
    pub(super) own: Held<'a>,
    /// The scopes of the client that the subject token was issued to.
    pub(super) origin: Held<'a>,
    /// The scopes of the subject token; `None` if the client may request more (up-scoping).
    pub(super) had: Option<Granted<'a>>,
    pub(super) policy: ScopeRules,
    /// The realm's custom path scopes.
    pub(super) paths: &'a [String],
}

impl Judge<'_> {
    /// Returns the scope in canonical form, if it may be exchanged. `offline_access` depends only on the exchanging
    /// client.
    pub(super) fn scope(&self, scope: &Scope) -> Result<Scope, ExchangeError> {
        let scope = canonical(scope, self.paths).map_err(|fault| IssueRefused::Scope(fault.into()))?;
        if !self.own.allow(&scope) {
            return Err(ExchangeError::OwnScope(scope));
        }
        if scope.as_str() == OFFLINE {
            return Ok(scope);
        }
        if self.had.as_ref().is_some_and(|had| !had.allow(&scope)) {
            return Err(ExchangeError::AddedScope(scope));
        }
        if !self.origin.allow(&scope) {
            return Err(ExchangeError::OriginScope(scope));
        }
        if self.policy.permit(&scope) { Ok(scope) } else { Err(ExchangeError::PolicyScope(scope)) }
    }
}

/// A scope, with the reason it is rejected, if it is.
pub type ScopeJudged = (Scope, Option<ExchangeError>);

/// Explains, for each scope, whether `destination` would get it by exchanging a token of `origin` that has all of the
/// scopes, and if not, why.
///
/// # Errors
/// Inner: the reason no exchange is permitted at all. Outer: when storage fails.
pub fn explain(
    read: &impl Read,
    realm: &Stored<Realms>,
    origin: &Stored<Clients>,
    destination: &Stored<Clients>,
    scopes: &ScopeList,
) -> Result<Result<Vec<ScopeJudged>, ExchangeError>, Abort> {
    let policy = match permitted(read, realm, origin, destination)? {
        Ok(policy) => policy.scopes()?,
        Err(error) => return Ok(Err(error)),
    };
    let (own, before, paths) = (destination.row.scopes()?, origin.row.scopes()?, realm.row.path_scopes.as_slice());
    let judge = Judge { own: Held::new(&own, paths), origin: Held::new(&before, paths), had: None, policy, paths };
    Ok(Ok(scopes.iter().map(|scope| (scope.clone(), judge.scope(scope).err())).collect()))
}
