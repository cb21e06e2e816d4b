//! The short labels for a user's status and sign-in methods.

use woad_identity::authentication::signin::SignInStatus;
use woad_identity::users::access_blocker::{AccessBlocker, AccessMethod};
use woad_identity::users::user::User;
use woad_ui::i18n::Lang;
use woad_ui::time_format;

use super::filter::notice_period_ms;

/// A word and the tone in which it is shown.
pub(super) struct StatusBadge {
    pub(super) tone: &'static str,
    pub(super) text: String,
}

/// The main obstacle to a user's next sign-in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SignInVerdict {
    Blocked(AccessBlocker),
    NoMethod,
    /// Attempts are rejected until this cluster time in ms.
    Delayed(u64),
    Allowed,
}

impl SignInVerdict {
    pub(super) fn from_status(status: &SignInStatus) -> Self {
        // An expired account is usually suspended too, and must be extended first.
        let expired = status.blockers.iter().find(|blocker| **blocker == AccessBlocker::Expired);
        match (expired.or(status.blockers.first()), status.delayed_until_ms) {
            (Some(blocker), _) if blocker.blocks(AccessMethod::PendingSignIn) => Self::Blocked(*blocker),
            _ if status.methods.is_empty() => Self::NoMethod,
            (_, Some(until_ms)) => Self::Delayed(until_ms),
            (Some(required_action), None) => Self::Blocked(*required_action),
            (None, None) => Self::Allowed,
        }
    }

    pub(super) fn to_badge(self, lang: Lang, user: &User, now_ms: u64) -> StatusBadge {
        let expires_by = |time_ms: u64| (1..=time_ms).contains(&user.end_time_ms);
        let (tone, key) = match self {
            Self::Blocked(AccessBlocker::Suspended) => ("bad", "users-status-suspended"),
            Self::Blocked(AccessBlocker::Expired) => ("bad", "users-status-expired"),
            Self::Blocked(AccessBlocker::Unconfirmed) => ("bad", "users-status-unconfirmed"),
            Self::Delayed(_) => ("warn", "users-status-delayed"),
            _ if expires_by(now_ms) => ("warn", "users-status-grace"),
            _ if expires_by(now_ms.saturating_add(notice_period_ms())) => {
                let remaining = time_format::format_duration(lang, user.end_time_ms.saturating_sub(now_ms) / 1000);
                return StatusBadge { tone: "warn", text: lang.with("users-status-expiring", "duration", remaining) };
            }
            Self::Blocked(AccessBlocker::AupUnsigned) => ("warn", "users-status-aup"),
            Self::Blocked(_) => ("warn", "users-status-action"),
            Self::NoMethod if !user.service_account => ("info", "users-status-no-method"),
            Self::NoMethod | Self::Allowed => ("good", "users-status-active"),
        };
        StatusBadge { tone, text: lang.text(key) }
    }
}

/// Returns the icon and the name of one of [`SignInStatus::methods`].
pub(super) fn describe_method(lang: Lang, method: AccessMethod) -> (&'static str, String) {
    let (icon, key) = match method {
        AccessMethod::Passkey => ("passkey", "user-method-passkey"),
        AccessMethod::Provider => ("institute", "user-method-provider"),
        AccessMethod::Certificate => ("cert", "user-certificate"),
        _ => ("lock", "user-method-password"),
    };
    (icon, lang.text(key))
}
