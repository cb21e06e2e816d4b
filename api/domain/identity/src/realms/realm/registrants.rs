//! Who may register clients.

use raft_store_core::Abort;

/// Who may register clients in a realm, besides its operators.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Registrants {
    /// Nobody.
    Nobody,
    /// People who are signed in.
    People,
    /// Anybody: programs register themselves.
    Anyone,
}

impl Registrants {
    /// All of them.
    pub const ALL: [Self; 3] = [Self::Nobody, Self::People, Self::Anyone];

    /// Its name in the administration API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Nobody => "nobody",
            Self::People => "people",
            Self::Anyone => "anyone",
        }
    }

    /// By its name.
    #[must_use]
    pub fn by_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|who| who.name() == name)
    }

    /// Zero, as in records from before there was a choice, is [`Self::People`].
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
