//! Determines the scopes that a user may have regardless of the client, both now and after a change to a scope policy.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read, StoredRecord, View};

use super::scope_evaluation::{ScopeGrantReason, ScopeVerdict, evaluate_for_user, load_roles};
use super::user_claims::TokenUser;
use crate::RecordKey as _;
use crate::clients::client;
use crate::ids::RealmId;
use crate::listing::RealmLists;
use crate::realms::realm::Realms;
use crate::tokens::realm_scope;
use crate::tokens::scope::{Scope, ScopeList};
use crate::tokens::scope_policy::{self, ApplicablePolicies, ScopePolicies, ScopePolicyDecision, ScopePolicyDraft};
use crate::users::user::Users;

/// Lists the scopes that a realm knows, that its clients hold, and that its policies name. Without `lists`, every
/// client is read.
///
/// # Errors
/// When storage fails.
pub fn list_scopes_in_use(
    view: &View<'_>,
    realm: &RealmId,
    lists: Option<&RealmLists>,
) -> Result<Vec<Scope>, AbortError> {
    let mut scope_names: BTreeSet<String> =
        realm_scope::list_known(view, realm)?.into_iter().map(|candidate| candidate.value).collect();
    for stored in scope_policy::list(view, realm)? {
        scope_names.extend(scope_policy::list_named_scopes(&stored.row)?.iter().map(ToString::to_string));
    }
    match lists {
        Some(lists) => scope_names.extend(lists.client_scopes().into_iter().map(str::to_owned)),
        None => scope_names.extend(scan_client_scopes(view, realm)?),
    }
    Ok(scope_names.iter().filter_map(|scope| Scope::parse(scope).ok()).collect())
}

fn scan_client_scopes(view: &View<'_>, realm: &RealmId) -> Result<BTreeSet<String>, AbortError> {
    let mut scope_names = BTreeSet::new();
    let mut after = None;
    loop {
        let clients = client::list(view, realm, after.as_ref(), client::MAX_PAGE)?;
        let Some(last) = clients.last() else { return Ok(scope_names) };
        after = Some(last.client_id().clone());
        scope_names.extend(clients.iter().flat_map(|client| client.row.scope.split_whitespace()).map(str::to_owned));
    }
}

/// Returns the scopes that these policies permit, each with the deciding policy.
fn evaluate_policies(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    token_user: &TokenUser,
    policies: &[StoredRecord<ScopePolicies>],
    scopes: &ScopeList,
) -> Result<Vec<(Scope, ScopePolicyDecision)>, AbortError> {
    let policies = ApplicablePolicies::for_user(policies, token_user.facts())?;
    let roles = load_roles(read, realm, token_user, scopes)?;
    let policy_decision = |scope: &Scope| match evaluate_for_user(&policies, token_user, &roles, scope) {
        ScopeVerdict::Granted(ScopeGrantReason::Policy(decision)) => Some((scope.clone(), decision)),
        _ => None,
    };
    Ok(scopes.iter().filter_map(policy_decision).collect())
}

/// Lists those of `scopes` that a user may have, each with the policy that permits it.
///
/// # Errors
/// When storage fails.
pub fn list_permitted_scopes(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    user: StoredRecord<Users>,
    scopes: &ScopeList,
) -> Result<Vec<(Scope, ScopePolicyDecision)>, AbortError> {
    evaluate_policies(read, realm, &TokenUser::load(read, realm, user)?, &scope_policy::list(read, &realm.key)?, scopes)
}

/// A change to one scope policy, to be simulated for users.
#[derive(Debug)]
pub struct ScopePolicySimulation {
    draft: ScopePolicyDraft,
    /// The scopes in use that the policy applies to, before or after the change.
    scopes: ScopeList,
}

impl ScopePolicySimulation {
    /// Prepares the simulation by finding the scopes that the change may affect.
    ///
    /// # Errors
    /// When storage fails.
    pub fn new(
        view: &View<'_>,
        realm: &RealmId,
        draft: ScopePolicyDraft,
        lists: Option<&RealmLists>,
    ) -> Result<Self, AbortError> {
        let scopes = draft.affected_scopes(list_scopes_in_use(view, realm, lists)?)?;
        Ok(Self { draft, scopes })
    }

    /// Returns the scopes that a user would gain, and those that they would lose.
    ///
    /// # Errors
    /// When storage fails.
    pub fn simulate(
        &self,
        read: &dyn Read,
        realm: &StoredRecord<Realms>,
        user: StoredRecord<Users>,
    ) -> Result<[Vec<Scope>; 2], AbortError> {
        let token_user = TokenUser::load(read, realm, user)?;
        if !self.draft.applies_to(token_user.facts())? {
            return Ok([Vec::new(), Vec::new()]);
        }
        let granted_scopes = |policies| -> Result<Vec<Scope>, AbortError> {
            Ok(evaluate_policies(read, realm, &token_user, policies, &self.scopes)?
                .into_iter()
                .map(|(scope, _)| scope)
                .collect())
        };
        let before = granted_scopes(&self.draft.before)?;
        let after = granted_scopes(&self.draft.after)?;
        let difference = |candidate_scopes: &[Scope], others: &[Scope]| {
            candidate_scopes.iter().filter(|scope| !others.contains(scope)).cloned().collect()
        };
        Ok([difference(&after, &before), difference(&before, &after)])
    }
}
