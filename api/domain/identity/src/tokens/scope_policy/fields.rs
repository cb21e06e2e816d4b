//! The editable fields of a scope policy, and their validation.

use super::kinds::{MatchingPolicy, PolicyRule, UserSelector};
use super::limits::{MAX_DESCRIPTION, MAX_POLICY_SCOPE_BYTES, MAX_POLICY_SCOPES};
use super::matcher::{self, PolicyScopeError};
use super::record::ScopePolicy;
use crate::text::{self, InvalidTextError};

/// The fields of a scope policy, as submitted and displayed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PolicyFields {
    /// A human-readable description; may be empty.
    pub description: String,
    /// Whether the policy permits or denies.
    pub rule: PolicyRule,
    /// The method by which scopes are compared.
    pub matching: MatchingPolicy,
    /// The users that the policy applies to.
    pub selector: UserSelector,
    /// An attribute name and value that further restrict the selected users.
    pub attribute: Option<(String, String)>,
    /// The scopes that the policy applies to; `None` means all.
    pub scopes: Option<Vec<String>>,
    /// Whether a policy that denies paths also denies their parent directories, whose scopes would give access to them.
    pub block_parents: bool,
}

/// The reason a scope policy is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidPolicyError {
    /// The description is invalid.
    #[error("description: {0}")]
    Description(InvalidTextError),
    /// The list of scopes is empty, so it would match nothing.
    #[error("scopes is empty: omit it to match all scopes")]
    EmptyScopes,
    /// `PATH` and `REGEXP` need scopes to compare with, and there are none.
    #[error("matching policy {} needs scopes", .0.name())]
    ScopesRequired(MatchingPolicy),
    /// The attribute condition is invalid.
    #[error("attribute: must be a name of 1 to 64 characters and a value of at most 256, such as site=cern")]
    Attribute,
    /// Nodes of 0.2 would ignore the attribute and apply the policy to all selected users.
    #[error(
        "a policy can require an attribute once the cluster's upgrade is finalised: run `woadctl upgrade finalise`"
    )]
    AttributeNeedsUpgrade,
    /// `block_parents` is set in a policy that denies no paths.
    #[error("block_parents applies only to a policy with the rule DENY and the matching PATH: set it to false")]
    BlockParentsNotApplicable,
    /// Nodes of 0.3 would ignore `block_parents`.
    #[error("block_parents can be set once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    BlockParentsNeedsUpgrade,
    /// There are more than [`MAX_POLICY_SCOPES`] scopes.
    #[error("a policy can have at most {MAX_POLICY_SCOPES} scopes")]
    TooManyScopes,
    /// A scope is invalid.
    #[error("scope {}: {error}", .index + 1)]
    Scope {
        /// The scope's zero-based position in the list.
        index: usize,
        /// The reason the scope is invalid.
        error: PolicyScopeError,
    },
}

impl PolicyFields {
    /// Returns the policy that permits all scopes to all users. Every realm starts with it, as in INDIGO IAM.
    #[must_use]
    pub const fn permit_all() -> Self {
        Self {
            description: String::new(),
            rule: PolicyRule::Permit,
            matching: MatchingPolicy::Equal,
            selector: UserSelector::AllUsers,
            attribute: None,
            scopes: None,
            block_parents: false,
        }
    }

    /// Returns whether the policy denies paths, so that [`block_parents`](Self::block_parents) can be set.
    #[must_use]
    pub fn denies_paths(&self) -> bool {
        (self.rule, self.matching) == (PolicyRule::Deny, MatchingPolicy::Path)
    }

    /// Returns whether the policy denies a path but not the scopes of that path's parent directories.
    #[must_use]
    pub fn leaves_parents_open(&self) -> bool {
        let has_parent = |scope: &String| scope.split_once(":/").is_some_and(|(_, path)| !path.is_empty());
        self.denies_paths() && !self.block_parents && self.scopes.iter().flatten().any(has_parent)
    }

    /// Parses `name=value`. Text without `=` yields an empty name, which is rejected when the policy is validated.
    #[must_use]
    pub fn parse_attribute_condition(text: &str) -> (String, String) {
        text.split_once('=').map_or_default(|(name, value)| (text::trim(name).to_owned(), text::trim(value).to_owned()))
    }

    /// Validates the fields and returns them with the scopes deduplicated and in their stored, normalised form.
    pub(super) fn validate(&self) -> Result<Self, InvalidPolicyError> {
        text::validate(&self.description, 0, MAX_DESCRIPTION).map_err(InvalidPolicyError::Description)?;
        if let Some((name, value)) = &self.attribute {
            text::validate(name, 1, 64)
                .and(text::validate(value, 0, 256))
                .map_err(|_| InvalidPolicyError::Attribute)?;
        }
        if self.block_parents && !self.denies_paths() {
            return Err(InvalidPolicyError::BlockParentsNotApplicable);
        }
        let Some(scopes) = &self.scopes else {
            return match self.matching {
                MatchingPolicy::Equal => Ok(self.clone()),
                matching => Err(InvalidPolicyError::ScopesRequired(matching)),
            };
        };
        if scopes.is_empty() {
            return Err(InvalidPolicyError::EmptyScopes);
        }
        if scopes.len() > MAX_POLICY_SCOPES {
            return Err(InvalidPolicyError::TooManyScopes);
        }
        let mut normalised: Vec<String> = Vec::with_capacity(scopes.len());
        for (index, scope) in scopes.iter().enumerate() {
            let scope_error = |error| InvalidPolicyError::Scope { index, error };
            if scope.len() > MAX_POLICY_SCOPE_BYTES {
                return Err(scope_error(PolicyScopeError::TooLong));
            }
            let scope = matcher::to_stored_form(self.matching, scope).map_err(scope_error)?;
            if !normalised.contains(&scope) {
                normalised.push(scope);
            }
        }
        Ok(Self { scopes: Some(normalised), ..self.clone() })
    }

    /// Returns whether two policies are equal apart from their descriptions and the order of their scopes.
    pub(super) fn is_equivalent_to(&self, other: &Self) -> bool {
        let sorted_scopes = |fields: &Self| {
            let mut scopes = fields.scopes.clone();
            if let Some(scopes) = &mut scopes {
                scopes.sort_unstable();
            }
            scopes
        };
        (self.rule, self.matching, self.selector) == (other.rule, other.matching, other.selector)
            && self.attribute == other.attribute
            && self.block_parents == other.block_parents
            && sorted_scopes(self) == sorted_scopes(other)
    }

    /// Returns the number of regular expressions in the policy.
    pub(super) fn pattern_count(&self) -> usize {
        if self.matching == MatchingPolicy::Regexp { self.scopes.as_ref().map_or(0, Vec::len) } else { 0 }
    }

    pub(super) fn write_to(&self, row: &mut ScopePolicy) {
        row.description.clone_from(&self.description);
        row.rule = self.rule.stored();
        row.matching = self.matching.stored();
        (row.account, row.group) = match self.selector {
            UserSelector::Account(user) => (user.0.to_vec(), Vec::new()),
            UserSelector::Group(group) => (Vec::new(), group.0.to_vec()),
            UserSelector::AllUsers => (Vec::new(), Vec::new()),
        };
        (row.attribute_name, row.attribute_value) = self.attribute.clone().unwrap_or_default();
        row.block_parents = self.block_parents;
        row.all_scopes = self.scopes.is_none();
        row.scopes = self.scopes.clone().unwrap_or_default();
    }
}
