//! The parts of a scope policy: its effect, how scopes are compared, and the users it applies to.

use raft_store_core::AbortError;

use crate::ids::{GroupId, UserId};

/// The effect of a policy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PolicyRule {
    /// The policy grants the matching scopes.
    Permit,
    /// The policy denies the matching scopes.
    Deny,
}

impl PolicyRule {
    const ALL: [Self; 2] = [Self::Permit, Self::Deny];

    /// Returns the name used in the API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Permit => "PERMIT",
            Self::Deny => "DENY",
        }
    }

    /// Parses the name used in the API.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|rule| rule.name() == name)
    }

    pub(crate) const fn stored(self) -> i32 {
        match self {
            Self::Permit => 1,
            Self::Deny => 2,
        }
    }

    pub(crate) fn from_stored(value: i32) -> Result<Self, AbortError> {
        Self::ALL.into_iter().find(|rule| rule.stored() == value).ok_or_else(|| AbortError::corrupt("policy rule"))
    }
}

/// The method by which a policy's scopes are compared with a requested scope.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MatchingPolicy {
    /// Byte-for-byte equality.
    Equal,
    /// `prefix:/path`: matches the path itself and everything below it.
    Path,
    /// A regular expression that matches the whole scope.
    Regexp,
}

impl MatchingPolicy {
    const ALL: [Self; 3] = [Self::Equal, Self::Path, Self::Regexp];

    /// Returns the name used in the API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Equal => "EQ",
            Self::Path => "PATH",
            Self::Regexp => "REGEXP",
        }
    }

    /// Parses the name used in the API.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|matching| matching.name() == name)
    }

    pub(crate) const fn stored(self) -> i32 {
        match self {
            Self::Equal => 1,
            Self::Path => 2,
            Self::Regexp => 3,
        }
    }

    pub(crate) fn from_stored(value: i32) -> Result<Self, AbortError> {
        let found = Self::ALL.into_iter().find(|matching| matching.stored() == value);
        found.ok_or_else(|| AbortError::corrupt("policy matching"))
    }
}

/// The users that a policy applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UserSelector {
    /// One user.
    Account(UserId),
    /// The members of one group.
    Group(GroupId),
    /// Every user of the realm.
    AllUsers,
}
