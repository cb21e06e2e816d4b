//! Finds the policy that decides a scope for a user.

use raft_store_core::{AbortError, StoredRecord};

use super::kinds::{PolicyRule, UserSelector};
use super::matcher::ScopeMatcher;
use super::record::{PolicyId, ScopePolicies, ScopePolicy};
use crate::RecordKey as _;
use crate::ids::{GroupId, UserId};
use crate::tokens::scope::{Scope, ScopeList};
use crate::users::user::{Attribute, Provenance};

/// The level at which a policy applies. Levels are evaluated in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum ScopePolicyLevel {
    /// Policies for the user's account.
    Account,
    /// Policies for any of the user's groups. All groups have equal weight.
    Group,
    /// Policies for all users.
    Default,
}

impl ScopePolicyLevel {
    const ALL: [Self; 3] = [Self::Account, Self::Group, Self::Default];

    /// Returns the name for display.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Account => "account",
            Self::Group => "group",
            Self::Default => "default",
        }
    }
}

/// The policy that decided a scope. If several at its level match with the same rule, it is the one with the lowest ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ScopePolicyDecision {
    /// The policy's level.
    pub level: ScopePolicyLevel,
    /// The policy's ID.
    pub policy: PolicyId,
    /// Whether the policy permits or denies.
    pub rule: PolicyRule,
}

struct CompiledPolicy {
    level: ScopePolicyLevel,
    group: Option<GroupId>,
    id: PolicyId,
    rule: PolicyRule,
    matcher: ScopeMatcher,
}

/// The policies that apply to one user.
pub(crate) struct ApplicablePolicies(Vec<CompiledPolicy>);

/// The facts about a user that policies are evaluated against.
#[derive(Clone, Copy, Debug)]
pub(crate) struct UserFacts<'a> {
    pub(crate) user: UserId,
    /// The user's groups.
    pub(crate) groups: &'a [GroupId],
    /// Further groups of the user, for which only policies that deny apply.
    pub(crate) withheld_groups: &'a [GroupId],
    pub(crate) attributes: &'a [Attribute],
}

/// Returns the level at which a policy applies to a user, or `None` if it does not apply.
pub(super) fn find_level(row: &ScopePolicy, facts: UserFacts<'_>) -> Result<Option<ScopePolicyLevel>, AbortError> {
    let rule = row.rule()?;
    // Attributes that users set themselves never permit anything.
    let is_trusted =
        |attribute: &Attribute| rule == PolicyRule::Deny || attribute.provenance != Provenance::SelfService.to_stored();
    let is_required_attribute = |attribute: &Attribute| {
        attribute.name == row.attribute_name && attribute.value == row.attribute_value && is_trusted(attribute)
    };
    if !row.attribute_name.is_empty() && !facts.attributes.iter().any(is_required_attribute) {
        return Ok(None);
    }
    Ok(match row.selector()? {
        UserSelector::Account(account) if account == facts.user => Some(ScopePolicyLevel::Account),
        UserSelector::Group(group) if facts.groups.contains(&group) => Some(ScopePolicyLevel::Group),
        UserSelector::Group(group) if rule == PolicyRule::Deny && facts.withheld_groups.contains(&group) => {
            Some(ScopePolicyLevel::Group)
        }
        // An attribute condition is more specific than "all users", so it ranks like group membership.
        UserSelector::AllUsers if !row.attribute_name.is_empty() => Some(ScopePolicyLevel::Group),
        UserSelector::AllUsers => Some(ScopePolicyLevel::Default),
        UserSelector::Account(_) | UserSelector::Group(_) => None,
    })
}

impl ApplicablePolicies {
    /// Selects the policies in `stored_policies` that apply to a user.
    pub(crate) fn for_user(
        stored_policies: &[StoredRecord<ScopePolicies>],
        facts: UserFacts<'_>,
    ) -> Result<Self, AbortError> {
        let mut policies = Vec::new();
        for stored in stored_policies {
            let Some(level) = find_level(&stored.row, facts)? else { continue };
            let rule = stored.row.rule()?;
            let matcher = ScopeMatcher::from_policy(&stored.row)?;
            let group = if let UserSelector::Group(group) = stored.row.selector()? { Some(group) } else { None };
            policies.push(CompiledPolicy { level, group, id: stored.id(), rule, matcher });
        }
        Ok(Self(policies))
    }

    /// Returns the scopes that a group's policies permit: those that they name, then those of `others` that they cover.
    pub(crate) fn scopes_permitted_to(&self, group: GroupId, others: &ScopeList) -> ScopeList {
        let group_policies =
            || self.0.iter().filter(|policy| policy.group == Some(group) && policy.rule == PolicyRule::Permit);
        let covered = others
            .iter()
            .filter(|scope| group_policies().any(|policy| policy.matcher.matches(PolicyRule::Permit, scope)));
        group_policies().flat_map(|policy| policy.matcher.named_scopes()).chain(covered.cloned()).collect()
    }

    /// Returns the policy that decides this canonical scope. `None` means that no policy does, so the scope is not
    /// granted.
    pub(crate) fn decide(&self, scope: &Scope) -> Option<ScopePolicyDecision> {
        ScopePolicyLevel::ALL.into_iter().find_map(|level| {
            let find_match = |rule| {
                let mut candidates = self.0.iter().filter(|policy| policy.level == level && policy.rule == rule);
                candidates.find(|policy| policy.matcher.matches(rule, scope))
            };
            let policy = find_match(PolicyRule::Deny).or_else(|| find_match(PolicyRule::Permit))?;
            Some(ScopePolicyDecision { level, policy: policy.id, rule: policy.rule })
        })
    }
}
