//! Of whom a realm requires a second factor.

use raft_store_core::Abort;

/// Of whom a realm requires a second factor, beside the members of the groups that it names.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SecondFactorFor {
    /// Of nobody.
    Nobody,
    /// Of administrators, also those of people or of clients.
    Administrators,
    /// Of everybody who has a role, also readers and managers of groups.
    Roles,
    /// Of everybody but the accounts of programs that have no role.
    Everybody,
}

impl SecondFactorFor {
    /// All of them.
    pub const ALL: [Self; 4] = [Self::Nobody, Self::Administrators, Self::Roles, Self::Everybody];

    /// Its name in the administration API.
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
        Self::ALL.into_iter().find(|whom| whom.stored() == value).ok_or_else(|| Abort::corrupt("second factor rule"))
    }
}
