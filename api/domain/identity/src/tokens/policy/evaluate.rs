//! Which policy decides a scope for a person.

use raft_store_core::{Abort, Stored};

use super::kinds::{Rule, Selector};
use super::matcher::Matcher;
use super::record::{PolicyId, ScopePolicies, ScopePolicy};
use crate::ids::{GroupId, UserId};
use crate::scope::{Scope, ScopeList};
use crate::user::{Attribute, Provenance};

/// Where a policy stands; asked in this order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Level {
    /// Policies of the person.
    Account,
    /// Policies of any group of the person; all groups count alike.
    Group,
    /// Policies for everybody.
    Default,
}

impl Level {
    const ALL: [Self; 3] = [Self::Account, Self::Group, Self::Default];

    /// For people.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Account => "account",
            Self::Group => "group",
            Self::Default => "default",
        }
    }
}

/// The policy that decided a scope: of those of its level that match and say the same, the one of the lowest number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DecidedBy {
    /// Where it stands.
    pub level: Level,
    /// Which.
    pub policy: PolicyId,
    /// What it says.
    pub rule: Rule,
}

struct Policy {
    level: Level,
    group: Option<GroupId>,
    id: PolicyId,
    rule: Rule,
    matcher: Matcher,
}

/// The policies that concern one person.
pub(crate) struct Policies(Vec<Policy>);

/// What policies ask about a person.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Facts<'a> {
    pub(crate) user: UserId,
    /// The groups that they are in.
    pub(crate) groups: &'a [GroupId],
    /// Groups that they are in as well, of which only what denies something counts.
    pub(crate) withheld: &'a [GroupId],
    pub(crate) attributes: &'a [Attribute],
}

/// Where a policy stands for a person; `None`: it is not about them.
pub(super) fn level_of(row: &ScopePolicy, person: Facts<'_>) -> Result<Option<Level>, Abort> {
    let rule = row.rule()?;
    // What people have written themselves permits nothing.
    let counts = |one: &Attribute| rule == Rule::Deny || one.provenance != Provenance::Themselves.stored();
    let is_asked = |one: &Attribute| one.name == row.attribute_name && one.value == row.attribute_value && counts(one);
    if !row.attribute_name.is_empty() && !person.attributes.iter().any(is_asked) {
        return Ok(None);
    }
    Ok(match row.selector()? {
        Selector::Account(account) if account == person.user => Some(Level::Account),
        Selector::Group(group) if person.groups.contains(&group) => Some(Level::Group),
        Selector::Group(group) if rule == Rule::Deny && person.withheld.contains(&group) => Some(Level::Group),
        // Whoever has an attribute is nearer to a policy than everybody is, as the members of a group are.
        Selector::Everybody if !row.attribute_name.is_empty() => Some(Level::Group),
        Selector::Everybody => Some(Level::Default),
        Selector::Account(_) | Selector::Group(_) => None,
    })
}

impl Policies {
    /// Those of `all` that are about a person.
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

    /// The scopes that the policies of a group permit: those that they name, then those of `others` that they cover.
    pub(crate) fn permitted_to(&self, group: GroupId, others: &ScopeList) -> ScopeList {
        let own = || self.0.iter().filter(|policy| policy.group == Some(group) && policy.rule == Rule::Permit);
        let covered = others.iter().filter(|scope| own().any(|policy| policy.matcher.matches(Rule::Permit, scope)));
        own().flat_map(|policy| policy.matcher.named()).chain(covered.cloned()).collect()
    }

    /// Which policy decides this canonical scope; `None`: none does, and it is not given.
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
