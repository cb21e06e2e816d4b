//! The rules that must hold after each step, and those that a step of their own checks once per sequence.

mod admission;
mod barrier;
mod client_authentication;
mod copy;
mod escalation;
mod names;
mod query_cache;
mod restore;
mod self_service;

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::memory::MemoryStore;

pub(crate) use admission::{check_admissions, check_blocked};
pub(crate) use barrier::{Barrier, check_barrier};
pub(crate) use client_authentication::{check_fapi, check_workload_binding};
pub(crate) use copy::check_copy;
pub(crate) use escalation::check_other_write;
pub(crate) use restore::check_restore;
pub(crate) use self_service::check_self_service;

use crate::model::{Authority, Decisions, Facts};
use crate::operations::Effect;
use crate::outcome::{CheckResult, Violation};
use crate::world::{Journal, World};

/// One change of state, and the authority with which it was made.
pub(crate) struct Transition<'a> {
    pub(crate) before: &'a Facts,
    pub(crate) after: &'a Facts,
    pub(crate) authority: &'a Authority,
    pub(crate) effect: Effect,
    pub(crate) journal: &'a Journal,
    /// The store before the transition; `None` for the actor's sign-in.
    pub(crate) snapshot: Option<&'a MemoryStore>,
}

pub(crate) fn check_transition(world: &mut World, transition: &Transition<'_>) -> CheckResult {
    check_admissions(transition.after, &transition.journal.admissions)?;
    if transition.effect != Effect::Restore {
        escalation::check(transition)?;
        names::check(transition)?;
    }
    admission::probe(world, transition)?;
    query_cache::check(world)?;
    // After a sign-in, the operation that follows compares the decisions.
    let Some(snapshot) = transition.snapshot else { return Ok(()) };
    let expected = transition.after.expected_decisions();
    compare_decisions("decision", ("the product", &world.observe_decisions()), ("the model", &expected))?;
    let may_have_restricted = transition.before.users != transition.after.users
        || transition.before.clients != transition.after.clients
        || !world.wallet.revoked_holders.is_empty()
        || transition.after.invitations.len() < transition.before.invitations.len()
        || !transition.before.expected_decisions().is_subset(&expected);
    if may_have_restricted && transition.effect != Effect::Restore {
        restore::check_undo(world, transition.after, snapshot)?;
    }
    Ok(())
}

/// Fails with the first decision on which two parties differ.
fn compare_decisions(check: &'static str, left: (&str, &Decisions), right: (&str, &Decisions)) -> CheckResult {
    for ((giver, given), (other, expected)) in [(left, right), (right, left)] {
        if let Some((subject, access)) = given.difference(expected).next() {
            return Err(Violation::new(
                check,
                format!("{giver} gives {access:?} to {subject:?}, but {other} does not"),
            ));
        }
    }
    Ok(())
}

/// Iterates over the entries that differ, each with its old and new value.
fn differences<'a, K: Ord, V: PartialEq>(
    before: &'a BTreeMap<K, V>,
    after: &'a BTreeMap<K, V>,
) -> impl Iterator<Item = (&'a K, Option<&'a V>, Option<&'a V>)> {
    let keys: BTreeSet<&K> = before.keys().chain(after.keys()).collect();
    keys.into_iter().map(|key| (key, before.get(key), after.get(key))).filter(|(_, old, new)| old != new)
}
