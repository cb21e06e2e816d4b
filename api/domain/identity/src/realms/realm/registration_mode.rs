//! The registration mode of a realm.

use raft_store_core::AbortError;

/// The way in which users who register get an account.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RegistrationMode {
    /// Registration is disabled.
    Off,
    /// Each registration request must be approved.
    Approval,
    /// Anyone who verifies an email address gets an account.
    Open,
}

impl RegistrationMode {
    /// All modes.
    pub const ALL: [Self; 3] = [Self::Off, Self::Approval, Self::Open];

    /// Returns the mode's name in the admin API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Off => "off",
            Self::Approval => "approval",
            Self::Open => "open",
        }
    }

    pub(super) const fn stored(self) -> i32 {
        match self {
            Self::Off => 0,
            Self::Approval => 1,
            Self::Open => 2,
        }
    }

    pub(super) fn from_stored(value: i32) -> Result<Self, AbortError> {
        Self::ALL.into_iter().find(|mode| mode.stored() == value).ok_or_else(|| AbortError::corrupt("admission"))
    }
}
