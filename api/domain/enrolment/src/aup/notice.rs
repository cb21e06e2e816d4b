//! Determines when a user is notified about the AUP, and of what.

use raft_store_core::DAY_MS;
use woad_identity::lifecycle::aup::AcceptableUsePolicy;
use woad_identity::users::user::User;

/// A notice to a user about the AUP. A time of `None` means that the deadline has passed and the user is blocked until
/// they sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AupNotice {
    /// The user has not signed the current version.
    SignatureRequired {
        /// The deadline for signing, in cluster time in ms.
        deadline_ms: Option<u64>,
    },
    /// The user's signature expires.
    SignatureExpiry {
        /// The expiry time, in cluster time in ms.
        expires_at_ms: Option<u64>,
    },
}

impl AupNotice {
    /// Returns the notice for a user who has a reminder due after `from_ms` and no later than `to_ms`. Even if several
    /// reminders fell into that window, as after an outage, the user gets one notice, which reflects the state at
    /// `to_ms`.
    #[must_use]
    pub fn find_due(aup: &AcceptableUsePolicy, user: &User, from_ms: u64, to_ms: u64) -> Option<Self> {
        let deadline_ms = aup.terms.blocked_from_ms(user)?;
        let has_signed = aup.terms.is_current_version(user.aup_signed_ms);
        // Users who joined later were shown the AUP when they joined.
        let since_ms = if has_signed { user.aup_signed_ms } else { aup.terms.effective_at_ms.max(user.created_ms) };
        let is_in_window = |time_ms: u64| from_ms < time_ms && time_ms <= to_ms && time_ms >= since_ms;
        // Even if signatures never expire, there is a deadline for signing a new version.
        let days: &[u32] = if aup.document.reminder_days.is_empty() { &[1] } else { &aup.document.reminder_days };
        let reminders = days.iter().filter_map(|days| deadline_ms.checked_sub(u64::from(*days) * DAY_MS));
        let announcement = (!has_signed).then_some(aup.terms.effective_at_ms);
        let is_due = reminders.chain(announcement).chain([deadline_ms]).any(is_in_window);
        let future_deadline = Some(deadline_ms).filter(|deadline_ms| *deadline_ms > to_ms);
        is_due.then_some(if has_signed {
            Self::SignatureExpiry { expires_at_ms: future_deadline }
        } else {
            Self::SignatureRequired { deadline_ms: future_deadline }
        })
    }
}
