//! The realm setting that decides who may register clients.

use raft_store_core::AbortError;

/// The policy on who may register clients in a realm, besides its operators.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClientRegistrationPolicy {
    /// Client registration is disabled.
    Disabled,
    /// Signed-in users may register clients.
    Users,
    /// Anyone may register clients, so that programs can register themselves.
    Anyone,
}

impl ClientRegistrationPolicy {
    /// All policies.
    pub const ALL: [Self; 3] = [Self::Disabled, Self::Users, Self::Anyone];

    /// Returns the policy's name in the admin API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Disabled => "nobody",
            Self::Users => "people",
            Self::Anyone => "anyone",
        }
    }

    /// Returns the policy with this name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|policy| policy.name() == name)
    }

    /// Returns the number stored in records. Zero, the value in records that predate the setting, is [`Self::Users`].
    pub(super) const fn stored(self) -> i32 {
        match self {
            Self::Users => 0,
            Self::Disabled => 1,
            Self::Anyone => 2,
        }
    }

    pub(super) fn from_stored(value: i32) -> Result<Self, AbortError> {
        Self::ALL.into_iter().find(|policy| policy.stored() == value).ok_or_else(|| AbortError::corrupt("registrants"))
    }
}
