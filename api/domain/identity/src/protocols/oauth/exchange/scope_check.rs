//! Decides which scopes a token exchange may grant, based on the two clients and the policy.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::error::ExchangeError;
use super::policy::{self, ExchangePolicy, ScopeRules};
use super::redeem::OFFLINE_ACCESS;
use crate::RecordKey as _;
use crate::clients::client::Clients;
use crate::realms::realm::Realms;
use crate::tokens::scope::{GrantedScopes, HeldScopes, Scope, ScopeList, canonicalise};
use crate::tokens::scope_policy::PolicyRule;
use crate::tokens::token::IssueTokenError;

/// Finds the policy that permits an exchange between these clients.
pub(super) fn find_permitting_policy(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    origin: &StoredRecord<Clients>,
    destination: &StoredRecord<Clients>,
) -> Result<Result<ExchangePolicy, ExchangeError>, AbortError> {
    Ok(match policy::find_deciding_policy(read, realm, origin, destination)? {
        None => Err(ExchangeError::NoPolicy),
        Some(policy) if policy.row.rule()? == PolicyRule::Deny => Err(ExchangeError::Denied(policy.id())),
        Some(policy) => Ok(policy.row),
    })
}

/// The inputs that decide whether a scope may be exchanged.
pub(super) struct ScopeChecker<'a> {
    /// The scopes of the exchanging client.
    pub(super) destination: HeldScopes<'a>,
    /// The scopes of the client that the subject token was issued to.
    pub(super) origin: HeldScopes<'a>,
    /// The scopes of the subject token; `None` if the client may request more (up-scoping).
    pub(super) subject_token: Option<GrantedScopes<'a>>,
    pub(super) policy: ScopeRules,
    /// The realm's custom path scopes.
    pub(super) path_scopes: &'a [String],
}

impl ScopeChecker<'_> {
    /// Returns the scope in canonical form, if it may be exchanged. `offline_access` depends only on the exchanging
    /// client.
    pub(super) fn check(&self, scope: &Scope) -> Result<Scope, ExchangeError> {
        let scope = canonicalise(scope, self.path_scopes).map_err(|error| IssueTokenError::Scope(error.into()))?;
        if !self.destination.allows(&scope) {
            return Err(ExchangeError::ScopeNotHeldByClient(scope));
        }
        if scope.as_str() == OFFLINE_ACCESS {
            return Ok(scope);
        }
        if self.subject_token.as_ref().is_some_and(|granted| !granted.allows(&scope)) {
            return Err(ExchangeError::ScopeNotInSubjectToken(scope));
        }
        if !self.origin.allows(&scope) {
            return Err(ExchangeError::ScopeNotHeldByOrigin(scope));
        }
        if self.policy.permits(&scope) { Ok(scope) } else { Err(ExchangeError::ScopeDeniedByPolicy(scope)) }
    }
}

/// A scope, with the reason it is rejected, if it is.
pub type ScopeCheckOutcome = (Scope, Option<ExchangeError>);

/// Explains, for each scope, whether `destination` would get it by exchanging a token of `origin` that has all of the
/// scopes, and if not, why.
///
/// # Errors
/// Inner error: the reason no exchange is permitted at all. Outer error: when storage fails.
pub fn explain(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    origin: &StoredRecord<Clients>,
    destination: &StoredRecord<Clients>,
    scopes: &ScopeList,
) -> Result<Result<Vec<ScopeCheckOutcome>, ExchangeError>, AbortError> {
    let policy = match find_permitting_policy(read, realm, origin, destination)? {
        Ok(policy) => policy.parse_scope_rules()?,
        Err(error) => return Ok(Err(error)),
    };
    let destination_scopes = destination.row.scopes()?;
    let origin_scopes = origin.row.scopes()?;
    let path_scopes = realm.row.path_scopes.as_slice();
    let checker = ScopeChecker {
        destination: HeldScopes::new(&destination_scopes, path_scopes),
        origin: HeldScopes::new(&origin_scopes, path_scopes),
        subject_token: None,
        policy,
        path_scopes,
    };
    Ok(Ok(scopes.iter().map(|scope| (scope.clone(), checker.check(scope).err())).collect()))
}
