//! How people get an account for which they apply.

use raft_store_core::Abort;

/// How people get an account for which they apply.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Admission {
    /// Nobody can apply.
    Off,
    /// Somebody decides on each application.
    Approval,
    /// Whoever proves an e-mail address gets one.
    Open,
}

impl Admission {
    /// All of them.
    pub const ALL: [Self; 3] = [Self::Off, Self::Approval, Self::Open];

    /// Its name in the administration API.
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

    pub(super) fn from_stored(value: i32) -> Result<Self, Abort> {
        Self::ALL.into_iter().find(|how| how.stored() == value).ok_or_else(|| Abort::corrupt("admission"))
    }
}
