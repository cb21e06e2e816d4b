//! The parts of a scope policy: its effect, how scopes are compared, and the people it applies to.

use raft_store_core::Abort;

use crate::ids::{GroupId, UserId};

/// The effect of a policy.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Rule {
    /// Gives.
    Permit,
    /// Takes.
    Deny,
}

impl Rule {
    const ALL: [Self; 2] = [Self::Permit, Self::Deny];

    /// The name on the wire.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Permit => "PERMIT",
            Self::Deny => "DENY",
        }
    }

    /// By its name on the wire.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|rule| rule.name() == name)
    }

    pub(crate) const fn stored(self) -> i32 {
        match self {
            Self::Permit => 1,
            Self::Deny => 2,
        }
    }

    pub(crate) fn from_stored(value: i32) -> Result<Self, Abort> {
        Self::ALL.into_iter().find(|rule| rule.stored() == value).ok_or_else(|| Abort::corrupt("policy rule"))
    }
}

/// How a policy's scopes are compared with one that is asked for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Matching {
    /// Byte by byte.
    Equal,
    /// `prefix:/path`: the path itself and what lies below it.
    Path,
    /// A regular expression that matches the whole scope.
    Regexp,
}

impl Matching {
    const ALL: [Self; 3] = [Self::Equal, Self::Path, Self::Regexp];

    /// The name on the wire.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Equal => "EQ",
            Self::Path => "PATH",
            Self::Regexp => "REGEXP",
        }
    }

    /// By its name on the wire.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|matching| matching.name() == name)
    }

    pub(crate) const fn stored(self) -> i32 {
        match self {
            Self::Equal => 1,
            Self::Path => 2,
            Self::Regexp => 3,
        }
    }

    pub(crate) fn from_stored(value: i32) -> Result<Self, Abort> {
        let found = Self::ALL.into_iter().find(|matching| matching.stored() == value);
        found.ok_or_else(|| Abort::corrupt("policy matching"))
    }
}

/// The people a policy applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Selector {
    /// One person.
    Account(UserId),
    /// The members of one group.
    Group(GroupId),
    /// All people.
    Everybody,
}
