//! The realm setting that decides which users must have a second factor.

use raft_store_core::Abort;

/// The users who must have a second factor, besides the members of the groups that the realm lists for that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SecondFactorFor {
    /// No users.
    Nobody,
    /// Administrators, including user administrators and client administrators.
    Administrators,
    /// All users who have a role, including readers and group managers.
    Roles,
    /// All users, except service accounts that have no role.
    Everybody,
}

impl SecondFactorFor {
    /// All variants.
    pub const ALL: [Self; 4] = [Self::Nobody, Self::Administrators, Self::Roles, Self::Everybody];

    /// Returns the name used in the admin API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Nobody => "nobody",
            Self::Administrators => "administrators",
            Self::Roles => "roles",
            Self::Everybody => "everybody",
        }
    }

    pub(super) const fn stored(self) -> i32 {
        match self {
            Self::Nobody => 0,
            Self::Administrators => 1,
            Self::Roles => 2,
            Self::Everybody => 3,
        }
    }

    pub(super) fn from_stored(value: i32) -> Result<Self, Abort> {
        Self::ALL.into_iter().find(|whom| whom.stored() == value).ok_or_else(|| Abort::corrupt("MFA requirement"))
    }
}
