//! An index of the policies that can apply to a request. Cedar evaluates every policy that it is given, so it is given
//! only these.
//!
//! A policy's scope specifies at most one resource, at most one principal, and some actions: its *anchors*. The policy
//! applies only if each anchor is the request's entity or one of its ancestors. Policies under all other anchors can
//! therefore be skipped, errors included, because Cedar evaluates no condition of a policy whose scope does not match.

use std::collections::HashMap;

use cedar_policy::{ActionConstraint, EntityUid, Policy, PolicySet, PrincipalConstraint, ResourceConstraint};

/// Maximum number of roles and groups per bucket to try as remedies for a denial.
pub(super) const MAX_MENTIONED: usize = 8;

/// Values by anchor, plus one value for the policies without an anchor.
#[derive(Debug, Default)]
pub(super) struct AnchorMap<T> {
    any: T,
    by_anchor: HashMap<EntityUid, T>,
}

impl<T: Default> AnchorMap<T> {
    fn get_or_insert(&mut self, anchor: Option<EntityUid>) -> &mut T {
        match anchor {
            Some(anchor) => self.by_anchor.entry(anchor).or_default(),
            None => &mut self.any,
        }
    }

    /// Returns the values under these anchors, and the value for policies without an anchor.
    pub(super) fn matching<'a, 'b>(&'a self, anchors: &'b [EntityUid]) -> impl Iterator<Item = &'a T> + use<'a, 'b, T> {
        anchors.iter().filter_map(|anchor| self.by_anchor.get(anchor)).chain([&self.any])
    }
}

/// The policies for one resource and action.
#[derive(Debug, Default)]
pub(super) struct PolicyBucket {
    /// The policies by principal. Boxed, because most sets are empty and an empty set is large.
    pub(super) policies: AnchorMap<Option<Box<PolicySet>>>,
    /// The first few roles and groups that the bucket's permits refer to.
    pub(super) mentioned_entities: Vec<EntityUid>,
}

/// The policies of a policy set, indexed by resource, action and principal.
#[derive(Debug, Default)]
pub(super) struct PolicyIndex(AnchorMap<AnchorMap<PolicyBucket>>);

/// Returns the resource in a policy's scope.
pub(super) fn scope_resource(policy: &Policy) -> Option<EntityUid> {
    match policy.resource_constraint() {
        ResourceConstraint::Eq(uid) | ResourceConstraint::In(uid) | ResourceConstraint::IsIn(_, uid) => Some(uid),
        ResourceConstraint::Any | ResourceConstraint::Is(_) => None,
    }
}

/// Returns the actions in a policy's scope. A single `None` means any action.
pub(super) fn scope_actions(policy: &Policy) -> Vec<Option<EntityUid>> {
    match policy.action_constraint() {
        ActionConstraint::Eq(uid) => vec![Some(uid)],
        ActionConstraint::In(uids) => uids.into_iter().map(Some).collect(),
        ActionConstraint::Any => vec![None],
    }
}

impl PolicyIndex {
    /// Adds a policy. `mentioned` lists the roles and groups through which it may permit a request.
    pub(super) fn add(&mut self, policy: &Policy, mentioned: &[EntityUid]) {
        let principal = match policy.principal_constraint() {
            PrincipalConstraint::Eq(uid) | PrincipalConstraint::In(uid) | PrincipalConstraint::IsIn(_, uid) => {
                Some(uid)
            }
            PrincipalConstraint::Any | PrincipalConstraint::Is(_) => None,
        };
        let by_action = self.0.get_or_insert(scope_resource(policy));
        for action in scope_actions(policy) {
            let bucket = by_action.get_or_insert(action);
            // IDs are unique, so this fails only if the policy lists an action twice and has already been added.
            let _ = bucket.policies.get_or_insert(principal.clone()).get_or_insert_default().add(policy.clone());
            for uid in mentioned {
                if bucket.mentioned_entities.len() < MAX_MENTIONED && !bucket.mentioned_entities.contains(uid) {
                    bucket.mentioned_entities.push(uid.clone());
                }
            }
        }
    }

    /// Returns the buckets for a resource and an action, each given with all its ancestors.
    pub(super) fn find_buckets(&self, resource: &[EntityUid], action: &[EntityUid]) -> Vec<&PolicyBucket> {
        self.0.matching(resource).flat_map(|by_action| by_action.matching(action)).collect()
    }
}
