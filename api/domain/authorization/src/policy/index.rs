//! Which policies can matter for a question. Cedar goes through all that it is given, so it is given only these.
//!
//! A policy's scope names at most one resource and one principal, and some actions: its *anchors*. It applies only if each anchor is
//! the entity of the question, or one that this lies in. So the policies under all other anchors can be left out, errors included:
//! Cedar evaluates no condition of a policy whose scope does not hold.

use std::collections::HashMap;

use cedar_policy::{ActionConstraint, EntityUid, Policy, PolicySet, PrincipalConstraint, ResourceConstraint};

/// Roles and groups of one shelf that are tried for somebody who was refused.
pub(super) const MOST_MENTIONED: usize = 8;

/// Values by anchor, and the one for policies without.
#[derive(Debug, Default)]
pub(super) struct Anchored<T> {
    any: T,
    by: HashMap<EntityUid, T>,
}

impl<T: Default> Anchored<T> {
    fn at(&mut self, anchor: Option<EntityUid>) -> &mut T {
        match anchor {
            Some(anchor) => self.by.entry(anchor).or_default(),
            None => &mut self.any,
        }
    }

    /// Those under these anchors, and that for any.
    pub(super) fn under<'a, 'b>(&'a self, anchors: &'b [EntityUid]) -> impl Iterator<Item = &'a T> + use<'a, 'b, T> {
        anchors.iter().filter_map(|anchor| self.by.get(anchor)).chain([&self.any])
    }
}

/// The policies of one resource and action.
#[derive(Debug, Default)]
pub(super) struct Shelf {
    /// By principal. Boxed, because most are empty and an empty one is large.
    pub(super) policies: Anchored<Option<Box<PolicySet>>>,
    /// The first roles and groups that its permits name.
    pub(super) mentioned: Vec<EntityUid>,
}

/// See the module's documentation.
#[derive(Debug, Default)]
pub(super) struct Index(Anchored<Anchored<Shelf>>);

/// The resource that a policy's scope names.
pub(super) fn resource_of(policy: &Policy) -> Option<EntityUid> {
    match policy.resource_constraint() {
        ResourceConstraint::Eq(uid) | ResourceConstraint::In(uid) | ResourceConstraint::IsIn(_, uid) => Some(uid),
        ResourceConstraint::Any | ResourceConstraint::Is(_) => None,
    }
}

/// The actions that it names; one `None`: any.
pub(super) fn actions_of(policy: &Policy) -> Vec<Option<EntityUid>> {
    match policy.action_constraint() {
        ActionConstraint::Eq(uid) => vec![Some(uid)],
        ActionConstraint::In(uids) => uids.into_iter().map(Some).collect(),
        ActionConstraint::Any => vec![None],
    }
}

impl Index {
    /// Adds a policy. `mentioned` are the roles and groups by which it may permit something.
    pub(super) fn add(&mut self, policy: &Policy, mentioned: &[EntityUid]) {
        let principal = match policy.principal_constraint() {
            PrincipalConstraint::Eq(uid) | PrincipalConstraint::In(uid) | PrincipalConstraint::IsIn(_, uid) => {
                Some(uid)
            }
            PrincipalConstraint::Any | PrincipalConstraint::Is(_) => None,
        };
        let by_action = self.0.at(resource_of(policy));
        for action in actions_of(policy) {
            let shelf = by_action.at(action);
            // Ids are unique: it is refused only where it names an action twice, and is there already.
            let _ = shelf.policies.at(principal.clone()).get_or_insert_default().add(policy.clone());
            for uid in mentioned {
                if shelf.mentioned.len() < MOST_MENTIONED && !shelf.mentioned.contains(uid) {
                    shelf.mentioned.push(uid.clone());
                }
            }
        }
    }

    /// The shelves for a resource and an action, each given with all that it lies in.
    pub(super) fn shelves(&self, resource: &[EntityUid], action: &[EntityUid]) -> Vec<&Shelf> {
        self.0.under(resource).flat_map(|by_action| by_action.under(action)).collect()
    }
}
