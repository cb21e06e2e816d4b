//! Determines when a user is notified about the AUP, and of what.

use woad_identity::rules::Rules;
use woad_identity::user::User;

use crate::day::DAY_MS;

/// A notice to a user about the AUP. A time of `None` means that the deadline has passed and the user is blocked until
/// they sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notice {
    /// The user has not signed the current version.
    Sign {
        /// The deadline for signing, in cluster time in ms.
        by_ms: Option<u64>,
    },
    /// The user's signature expires.
    Ends {
        /// The expiry time, in cluster time in ms.
        at_ms: Option<u64>,
    },
}

impl Notice {
    /// Returns the notice for a user who has a reminder due after `from_ms` and no later than `to_ms`. Even if several
    /// reminders fell into that window, as after an outage, the user gets one notice, which reflects the state at
    /// `to_ms`.
    #[must_use]
    pub fn due(rules: &Rules, person: &User, from_ms: u64, to_ms: u64) -> Option<Self> {
        let stop_ms = rules.terms.stop_ms(person)?;
        let has_signed = rules.terms.is_for_them(person.aup_signed_ms);
        // Users who joined later were shown the AUP when they joined.
        let since_ms = if has_signed { person.aup_signed_ms } else { rules.terms.since_ms.max(person.created_ms) };
        let is_turn = |at: u64| from_ms < at && at <= to_ms && at >= since_ms;
        // Even if signatures never expire, there is a deadline for signing a new version.
        let days: &[u32] = if rules.row.reminder_days.is_empty() { &[1] } else { &rules.row.reminder_days };
        let reminders = days.iter().filter_map(|days| stop_ms.checked_sub(u64::from(*days) * DAY_MS));
        let news = (!has_signed).then_some(rules.terms.since_ms);
        let is_due = reminders.chain(news).chain([stop_ms]).any(is_turn);
        let still = Some(stop_ms).filter(|at| *at > to_ms);
        is_due.then_some(if has_signed { Self::Ends { at_ms: still } } else { Self::Sign { by_ms: still } })
    }
}
