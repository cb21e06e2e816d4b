//! Determines when a user is notified about the AUP, and of what.

use std::ops::Range;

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
        let reminders = lead_times_ms(aup).filter_map(|lead_ms| deadline_ms.checked_sub(lead_ms));
        let announcement = (!has_signed).then_some(aup.terms.effective_at_ms);
        let is_due = reminders.chain(announcement).any(is_in_window);
        let future_deadline = Some(deadline_ms).filter(|deadline_ms| *deadline_ms > to_ms);
        is_due.then_some(if has_signed {
            Self::SignatureExpiry { expires_at_ms: future_deadline }
        } else {
            Self::SignatureRequired { deadline_ms: future_deadline }
        })
    }
}

/// Iterates over the times by which reminders precede a deadline, in ms. The last one is sent at the deadline itself.
fn lead_times_ms(aup: &AcceptableUsePolicy) -> impl Iterator<Item = u64> {
    // Even if signatures never expire, there is a deadline for signing a new version.
    let days: &[u32] = if aup.document.reminder_days.is_empty() { &[1] } else { &aup.document.reminder_days };
    days.iter().map(|days| u64::from(*days) * DAY_MS).chain([0])
}

/// Returns the ranges of signature times, in ms, for which [`AupNotice::find_due`] can return a notice in this window.
/// Returns `None` if a notice can be due for any user, because the window includes the announcement of the AUP or a
/// reminder of the deadline that all users share.
pub(super) fn due_signature_times(aup: &AcceptableUsePolicy, from_ms: u64, to_ms: u64) -> Option<Vec<Range<u64>>> {
    let terms = &aup.terms;
    let shared = lead_times_ms(aup).filter_map(|lead_ms| terms.grace_until_ms.checked_sub(lead_ms));
    if shared.chain([terms.effective_at_ms]).any(|time_ms| from_ms < time_ms && time_ms <= to_ms) {
        return None;
    }
    if terms.validity_days == 0 {
        return Some(Vec::new());
    }
    let validity_ms = u64::from(terms.validity_days) * DAY_MS;
    // The time of the first signature that expires after a given time.
    let first_signed_after = |time_ms: u64| (time_ms + 1).saturating_sub(validity_ms);
    let to_range = |lead_ms: u64| first_signed_after(from_ms + lead_ms)..first_signed_after(to_ms + lead_ms);
    Some(lead_times_ms(aup).map(to_range).collect())
}
