//! The realm setting that decides who may register clients.

use raft_store_core::Abort;

/// The policy on who may register clients in a realm, besides its operators.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Registrants {
    /// Client registration is disabled.
    Nobody,
    /// Signed-in users may register clients.
    People,
    /// Anyone may register clients, so that programs can register themselves.
    Anyone,
}

impl Registrants {
    /// All policies.
    pub const ALL: [Self; 3] = [Self::Nobody, Self::People, Self::Anyone];

    /// Returns the policy's name in the admin API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Nobody => "nobody",
            Self::People => "people",
            Self::Anyone => "anyone",
        }
    }

    /// Returns the policy with this name.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|who| who.name() == name)
    }

    /// Returns the number stored in records. Zero, the value in records that predate the setting, is [`Self::People`].
    pub(super) const fn stored(self) -> i32 {
        match self {
            Self::People => 0,
            Self::Nobody => 1,
            Self::Anyone => 2,
        }
    }

    pub(super) fn from_stored(value: i32) -> Result<Self, Abort> {
        Self::ALL.into_iter().find(|who| who.stored() == value).ok_or_else(|| Abort::corrupt("registrants"))
    }
}
