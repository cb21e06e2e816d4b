//! The realm setting that decides which users must have a second factor.

use raft_store_core::AbortError;

/// The users who must have a second factor, besides the members of the groups that the realm lists for that.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MfaRequirement {
    /// No users.
    Optional,
    /// Administrators, including user administrators and client administrators.
    Administrators,
    /// All users who have a role, including readers and group managers.
    RoleHolders,
    /// All users, except service accounts that have no role.
    AllUsers,
}

impl MfaRequirement {
    /// All variants.
    pub const ALL: [Self; 4] = [Self::Optional, Self::Administrators, Self::RoleHolders, Self::AllUsers];

    /// Returns the name used in the admin API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Optional => "nobody",
            Self::Administrators => "administrators",
            Self::RoleHolders => "roles",
            Self::AllUsers => "everybody",
        }
    }

    pub(super) const fn stored(self) -> i32 {
        match self {
            Self::Optional => 0,
            Self::Administrators => 1,
            Self::RoleHolders => 2,
            Self::AllUsers => 3,
        }
    }

    pub(super) fn from_stored(value: i32) -> Result<Self, AbortError> {
        Self::ALL
            .into_iter()
            .find(|requirement| requirement.stored() == value)
            .ok_or_else(|| AbortError::corrupt("MFA requirement"))
    }
}
