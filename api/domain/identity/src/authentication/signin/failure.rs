//! The reasons for failed sign-ins, as administrators see them.

use crate::users::access_blocker::AccessBlocker;

/// The reason why a known user's sign-in failed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum SignInFailure {
    /// The password was wrong.
    WrongPassword,
    /// The user has no password.
    NoPassword,
    /// Only administrators may sign in with a local password.
    PasswordNotAllowed,
    /// The password has expired in the user's directory.
    PasswordExpired,
    /// The second factor was rejected.
    WrongFactor,
    /// The passkey of a passwordless sign-in was rejected.
    InvalidPasskey,
    /// The account is suspended.
    Suspended,
    /// The account has expired.
    Expired,
    /// The user's identity source does not confirm the user.
    Unconfirmed,
    /// The user's identity source did not respond.
    SourceUnavailable,
    /// The user must first complete a required action.
    ActionRequired,
    /// There were too many attempts, so this one was not checked.
    Throttled,
    /// A sign-in rule denied the user.
    DeniedByRule,
    /// A hook denied the user.
    DeniedByHook,
    /// A hook did not answer properly.
    HookFailed,
}

impl SignInFailure {
    const ALL: [Self; 15] = [
        Self::WrongPassword,
        Self::NoPassword,
        Self::PasswordNotAllowed,
        Self::PasswordExpired,
        Self::WrongFactor,
        Self::InvalidPasskey,
        Self::Suspended,
        Self::Expired,
        Self::Unconfirmed,
        Self::SourceUnavailable,
        Self::ActionRequired,
        Self::Throttled,
        Self::DeniedByRule,
        Self::DeniedByHook,
        Self::HookFailed,
    ];

    /// Returns the name used in stored records, audit events and the admin API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::WrongPassword => "wrong_password",
            Self::NoPassword => "no_password",
            Self::PasswordNotAllowed => "password_not_allowed",
            Self::PasswordExpired => "password_expired",
            Self::WrongFactor => "wrong_factor",
            Self::InvalidPasskey => "invalid_passkey",
            Self::Suspended => "suspended",
            Self::Expired => "expired",
            Self::Unconfirmed => "unconfirmed",
            Self::SourceUnavailable => "source_unavailable",
            Self::ActionRequired => "action_required",
            Self::Throttled => "throttled",
            Self::DeniedByRule => "denied_by_rule",
            Self::DeniedByHook => "denied_by_hook",
            Self::HookFailed => "hook_failed",
        }
    }

    /// Returns the reason with this name.
    #[must_use]
    pub fn from_name(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|failure| failure.name() == name)
    }
}

impl From<AccessBlocker> for SignInFailure {
    fn from(blocker: AccessBlocker) -> Self {
        match blocker {
            AccessBlocker::Suspended => Self::Suspended,
            AccessBlocker::Expired => Self::Expired,
            AccessBlocker::Unconfirmed => Self::Unconfirmed,
            AccessBlocker::DeniedByRule => Self::DeniedByRule,
            AccessBlocker::HookPending
            | AccessBlocker::FactorNotVerified
            | AccessBlocker::TemporaryPassword
            | AccessBlocker::FactorMissing
            | AccessBlocker::AupUnsigned
            | AccessBlocker::ProfileIncomplete => Self::ActionRequired,
        }
    }
}
