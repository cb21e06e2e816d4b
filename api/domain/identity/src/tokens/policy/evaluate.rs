//! Finds the policy that decides a scope for a user.

use raft_store_core::{Abort, Stored};

use super::kinds::{Rule, Selector};
use super::matcher::Matcher;
use super::record::{PolicyId, ScopePolicies, ScopePolicy};
use crate::ids::{GroupId, UserId};
use crate::scope::{Scope, ScopeList};
use crate::user::{Attribute, Provenance};

/// The level at which a policy applies. Levels are evaluated in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// Policies for the user's account.
    Account,
    /// Policies for any of the user's groups. All groups have equal weight.
    Group,
    /// Policies for all users.
    Default,
}

impl Level {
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
pub struct DecidedBy {
    /// The policy's level.
    pub level: Level,
    /// The policy's ID.
    pub policy: PolicyId,
    /// Whether the policy permits or denies.
    pub rule: Rule,
}

struct Policy {
    level: Level,
    group: Option<GroupId>,
    id: PolicyId,
    rule: Rule,
    matcher: Matcher,
}

/// The policies that apply to one user.
pub(crate) struct Policies(Vec<Policy>);

/// The facts about a user that policies are evaluated against.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Facts<'a> {
    pub(crate) user: UserId,
    /// The user's groups.
    pub(crate) groups: &'a [GroupId],
    /// Further groups of the user, for which only policies that deny apply.
    pub(crate) withheld: &'a [GroupId],
    pub(crate) attributes: &'a [Attribute],
}

/// Returns the level at which a policy applies to a user, or `None` if it does not apply.
pub(super) fn level_of(row: &ScopePolicy, person: Facts<'_>) -> Result<Option<Level>, Abort> {
    let rule = row.rule()?;
    // Attributes that users set themselves never permit anything.
    let counts = |one: &Attribute| rule == Rule::Deny || one.provenance != Provenance::Themselves.stored();
    let is_asked = |one: &Attribute| one.name == row.attribute_name && one.value == row.attribute_value && counts(one);
    if !row.attribute_name.is_empty() && !person.attributes.iter().any(is_asked) {
        return Ok(None);
    }
    Ok(match row.selector()? {
        Selector::Account(account) if account == person.user => Some(Level::Account),
        Selector::Group(group) if person.groups.contains(&group) => Some(Level::Group),
        Selector::Group(group) if rule == Rule::Deny && person.withheld.contains(&group) => Some(Level::Group),
        // An attribute condition is more specific than "all users", so it ranks like group membership.
        Selector::Everybody if !row.attribute_name.is_empty() => Some(Level::Group),
        Selector::Everybody => Some(Level::Default),
        Selector::Account(_) | Selector::Group(_) => None,
    })
}

impl Policies {
    /// Selects the policies in `all` that apply to a user.
    pub(crate) fn among(all: &[Stored<ScopePolicies>], person: Facts<'_>) -> Result<Self, Abort> {
        let mut policies = Vec::new();
        for stored in all {
            let Some(level) = level_of(&stored.row, person)? else { continue };
            let (rule, matcher) = (stored.row.rule()?, Matcher::of(&stored.row)?);
            let group = if let Selector::Group(group) = stored.row.selector()? { Some(group) } else { None };
            policies.push(Policy { level, group, id: stored.key.1, rule, matcher });
        }
        Ok(Self(policies))
    }

    /// Returns the scopes that a group's policies permit: those that they name, then those of `others` that they cover.
    pub(crate) fn permitted_to(&self, group: GroupId, others: &ScopeList) -> ScopeList {
        let own = || self.0.iter().filter(|policy| policy.group == Some(group) && policy.rule == Rule::Permit);
        let covered = others.iter().filter(|scope| own().any(|policy| policy.matcher.matches(Rule::Permit, scope)));
        own().flat_map(|policy| policy.matcher.named()).chain(covered.cloned()).collect()
    }

    /// Returns the policy that decides this canonical scope. `None` means that no policy does, so the scope is not
    /// granted.
    pub(crate) fn decide(&self, scope: &Scope) -> Option<DecidedBy> {
        Level::ALL.into_iter().find_map(|level| {
            let says = |rule| {
                let mut of_level = self.0.iter().filter(|policy| policy.level == level && policy.rule == rule);
                of_level.find(|policy| policy.matcher.matches(rule, scope))
            };
            let policy = says(Rule::Deny).or_else(|| says(Rule::Permit))?;
            Some(DecidedBy { level, policy: policy.id, rule: policy.rule })
        })
    }
}
