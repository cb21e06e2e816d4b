//! A policy as it is given, and whether it is one.

use super::kinds::{Matching, Rule, Selector};
use super::limits::{MAX_DESCRIPTION, MAX_POLICY_SCOPE, MAX_POLICY_SCOPES};
use super::matcher::{self, PolicyScopeFault};
use super::record::ScopePolicy;
use crate::text::{self, TextFault};

/// A policy as it is given and shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyFields {
    /// For people; empty: none.
    pub description: String,
    /// What it does.
    pub rule: Rule,
    /// How its scopes are compared.
    pub matching: Matching,
    /// The people it applies to.
    pub selector: Selector,
    /// Of these, only those whose attribute of this name has this value.
    pub attribute: Option<(String, String)>,
    /// Which scopes; `None`: all.
    pub scopes: Option<Vec<String>>,
    /// Whether a policy that denies paths also denies their parent directories, whose scopes would open them.
    pub block_parents: bool,
}

/// Why a policy is none.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidPolicy {
    /// Its description.
    #[error("description: {0}")]
    Description(TextFault),
    /// An empty list of scopes, which would match nothing.
    #[error("scopes is empty: leave it out for all scopes")]
    NoScopes,
    /// `PATH` and `REGEXP` compare with scopes, and there are none.
    #[error("matching policy {} needs scopes", .0.name())]
    ScopesNeeded(Matching),
    /// The attribute that it asks for.
    #[error("attribute: a name of 1 to 64 characters and a value of at most 256 are needed, as site=cern")]
    Attribute,
    /// Nodes of 0.2 would apply it to everybody.
    #[error(
        "a policy can ask for an attribute once the cluster's upgrade is finalised: run `woadctl upgrade finalise`"
    )]
    AttributeTooEarly,
    /// `block_parents` is set in a policy that denies no paths.
    #[error("block_parents applies only to a policy with the rule DENY and the matching PATH: set it to false")]
    BlockParents,
    /// Nodes of 0.3 would ignore `block_parents`.
    #[error("block_parents can be set once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    BlockParentsTooEarly,
    /// More than [`MAX_POLICY_SCOPES`].
    #[error("more than {MAX_POLICY_SCOPES} scopes")]
    TooManyScopes,
    /// A scope.
    #[error("scope {}: {fault}", .place + 1)]
    Scope {
        /// Its place in the list, from zero.
        place: usize,
        /// What is wrong with it.
        fault: PolicyScopeFault,
    },
}

impl PolicyFields {
    /// Permits everything to everybody: what a realm begins with, as INDIGO has it.
    #[must_use]
    pub const fn permit_all() -> Self {
        Self {
            description: String::new(),
            rule: Rule::Permit,
            matching: Matching::Equal,
            selector: Selector::Everybody,
            attribute: None,
            scopes: None,
            block_parents: false,
        }
    }

    /// Whether it denies paths, so that [`block_parents`](Self::block_parents) can be set.
    #[must_use]
    pub fn denies_paths(&self) -> bool {
        (self.rule, self.matching) == (Rule::Deny, Matching::Path)
    }

    /// Whether it denies a path, but not the scopes of that path's parent directories.
    #[must_use]
    pub fn leaves_parents_open(&self) -> bool {
        let has_parent = |scope: &String| scope.split_once(":/").is_some_and(|(_, path)| !path.is_empty());
        self.denies_paths() && !self.block_parents && self.scopes.iter().flatten().any(has_parent)
    }

    /// Reads `name=value`. Text without `=` gets no name, and is refused when the policy is checked.
    #[must_use]
    pub fn condition(text: &str) -> (String, String) {
        text.split_once('=')
            .map(|(name, value)| (text::trimmed(name).to_owned(), text::trimmed(value).to_owned()))
            .unwrap_or_default()
    }

    /// The same with its scopes in the form in which they are stored and compared, each once.
    pub(super) fn checked(&self) -> Result<Self, InvalidPolicy> {
        text::check(&self.description, 0, MAX_DESCRIPTION).map_err(InvalidPolicy::Description)?;
        if let Some((name, value)) = &self.attribute {
            text::check(name, 1, 64).and(text::check(value, 0, 256)).map_err(|_| InvalidPolicy::Attribute)?;
        }
        if self.block_parents && !self.denies_paths() {
            return Err(InvalidPolicy::BlockParents);
        }
        let Some(scopes) = &self.scopes else {
            return match self.matching {
                Matching::Equal => Ok(self.clone()),
                needy => Err(InvalidPolicy::ScopesNeeded(needy)),
            };
        };
        if scopes.is_empty() {
            return Err(InvalidPolicy::NoScopes);
        }
        if scopes.len() > MAX_POLICY_SCOPES {
            return Err(InvalidPolicy::TooManyScopes);
        }
        let mut kept: Vec<String> = Vec::with_capacity(scopes.len());
        for (place, scope) in scopes.iter().enumerate() {
            let fault = |fault| InvalidPolicy::Scope { place, fault };
            if scope.len() > MAX_POLICY_SCOPE {
                return Err(fault(PolicyScopeFault::TooLong));
            }
            let scope = matcher::stored_form(self.matching, scope).map_err(fault)?;
            if !kept.contains(&scope) {
                kept.push(scope);
            }
        }
        Ok(Self { scopes: Some(kept), ..self.clone() })
    }

    /// Whether both say the same: the description and the order of scopes do not count.
    pub(super) fn says_the_same(&self, other: &Self) -> bool {
        let sorted = |fields: &Self| {
            let mut scopes = fields.scopes.clone();
            if let Some(scopes) = &mut scopes {
                scopes.sort_unstable();
            }
            scopes
        };
        (self.rule, self.matching, self.selector) == (other.rule, other.matching, other.selector)
            && self.attribute == other.attribute
            && self.block_parents == other.block_parents
            && sorted(self) == sorted(other)
    }

    /// How many regular expressions it holds.
    pub(super) fn patterns(&self) -> usize {
        if self.matching == Matching::Regexp { self.scopes.as_ref().map_or(0, Vec::len) } else { 0 }
    }

    pub(super) fn write_to(&self, row: &mut ScopePolicy) {
        row.description.clone_from(&self.description);
        row.rule = self.rule.stored();
        row.matching = self.matching.stored();
        (row.account, row.group) = match self.selector {
            Selector::Account(user) => (user.0.to_vec(), Vec::new()),
            Selector::Group(group) => (Vec::new(), group.0.to_vec()),
            Selector::Everybody => (Vec::new(), Vec::new()),
        };
        (row.attribute_name, row.attribute_value) = self.attribute.clone().unwrap_or_default();
        row.block_parents = self.block_parents;
        row.all_scopes = self.scopes.is_none();
        row.scopes = self.scopes.clone().unwrap_or_default();
    }
}
