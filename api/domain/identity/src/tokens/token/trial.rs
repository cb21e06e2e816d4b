//! Determines the scopes that a user may have regardless of the client, both now and after a change to a scope policy.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Read, Stored, View};

use super::judge::{GivenBecause, Verdict, allowed, roles};
use super::person::Person;
use crate::client;
use crate::policy::{self, DecidedBy, Draft, Policies, ScopePolicies};
use crate::realm::Realms;
use crate::realm_scope;
use crate::scope::{Scope, ScopeList};
use crate::user::Users;

/// Lists the scopes that a realm knows, that its clients hold, and that its policies name.
///
/// # Errors
/// When storage fails.
pub fn scopes_in_use(view: &View<'_>, realm: &Stored<Realms>) -> Result<Vec<Scope>, Abort> {
    let mut all: BTreeSet<String> =
        realm_scope::known(view, &realm.key)?.into_iter().map(|known| known.value).collect();
    for stored in policy::list(view, &realm.key)? {
        all.extend(policy::named_by(&stored.row)?.iter().map(ToString::to_string));
    }
    let mut after = None;
    loop {
        let clients = client::list(view, &realm.key, after.as_ref(), client::MAX_PAGE)?;
        let Some(last) = clients.last() else { break };
        after = Some(last.key.1.clone());
        all.extend(clients.iter().flat_map(|client| client.row.scope.split_whitespace()).map(str::to_owned));
    }
    Ok(all.iter().filter_map(|scope| Scope::parse(scope).ok()).collect())
}

/// Returns the scopes that these policies permit, each with the deciding policy.
fn given(
    read: &impl Read,
    realm: &Stored<Realms>,
    (person, policies): (&Person, &[Stored<ScopePolicies>]),
    scopes: &ScopeList,
) -> Result<Vec<(Scope, DecidedBy)>, Abort> {
    let (policies, roles) = (Policies::among(policies, person.facts())?, roles(read, realm, person, scopes)?);
    let by = |scope: &Scope| match allowed(&policies, person, &roles, scope) {
        Verdict::Given(GivenBecause::Policy(by)) => Some((scope.clone(), by)),
        _ => None,
    };
    Ok(scopes.iter().filter_map(by).collect())
}

/// Lists those of `scopes` that a user may have, each with the policy that permits it.
///
/// # Errors
/// When storage fails.
pub fn permitted(
    read: &impl Read,
    realm: &Stored<Realms>,
    user: Stored<Users>,
    scopes: &ScopeList,
) -> Result<Vec<(Scope, DecidedBy)>, Abort> {
    given(read, realm, (&Person::of(read, realm, user)?, &policy::list(read, &realm.key)?), scopes)
}

/// A change to one scope policy, to be simulated for users.
#[derive(Debug)]
pub struct ScopeTrial {
    draft: Draft,
    /// The scopes in use that the policy applies to, before or after the change.
    scopes: ScopeList,
}

impl ScopeTrial {
    /// Prepares the simulation by finding the scopes that the change may affect.
    ///
    /// # Errors
    /// When storage fails.
    pub fn new(view: &View<'_>, realm: &Stored<Realms>, draft: Draft) -> Result<Self, Abort> {
        let scopes = draft.concerns(scopes_in_use(view, realm)?)?;
        Ok(Self { draft, scopes })
    }

    /// Returns the scopes that a user would gain, and those that they would lose.
    ///
    /// # Errors
    /// When storage fails.
    pub fn of(&self, read: &impl Read, realm: &Stored<Realms>, user: Stored<Users>) -> Result<[Vec<Scope>; 2], Abort> {
        let person = Person::of(read, realm, user)?;
        if !self.draft.applies_to(person.facts())? {
            return Ok([Vec::new(), Vec::new()]);
        }
        let under = |policies| -> Result<Vec<Scope>, Abort> {
            Ok(given(read, realm, (&person, policies), &self.scopes)?.into_iter().map(|(scope, _)| scope).collect())
        };
        let (before, after) = (under(&self.draft.before)?, under(&self.draft.after)?);
        let without =
            |some: &[Scope], others: &[Scope]| some.iter().filter(|one| !others.contains(one)).cloned().collect();
        Ok([without(&after, &before), without(&before, &after)])
    }
}
