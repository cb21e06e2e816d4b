//! When somebody is told what about the rules of use.

use woad_identity::rules::Rules;
use woad_identity::user::User;

use crate::day::DAY_MS;

/// What a person is told. `None` instead of a time: it is over, and they are stopped until they sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Notice {
    /// They have not signed the present version.
    Sign {
        /// By when they have to, cluster time in ms.
        by_ms: Option<u64>,
    },
    /// Their signature ends.
    Ends {
        /// When, cluster time in ms.
        at_ms: Option<u64>,
    },
}

impl Notice {
    /// What somebody is to be told whose turn came after `from_ms`, and by `to_ms`. However many turns there were meanwhile, as after
    /// an outage, they are told once, what is true at `to_ms`.
    #[must_use]
    pub fn due(rules: &Rules, person: &User, from_ms: u64, to_ms: u64) -> Option<Self> {
        let stop_ms = rules.terms.stop_ms(person)?;
        let has_signed = rules.terms.is_for_them(person.aup_signed_ms);
        // Those who joined later were shown the rules then.
        let since_ms = if has_signed { person.aup_signed_ms } else { rules.terms.since_ms.max(person.created_ms) };
        let is_turn = |at: u64| from_ms < at && at <= to_ms && at >= since_ms;
        // Where signatures never end, there is still the date by which a new version has to be signed.
        let days: &[u32] = if rules.row.reminder_days.is_empty() { &[1] } else { &rules.row.reminder_days };
        let reminders = days.iter().filter_map(|days| stop_ms.checked_sub(u64::from(*days) * DAY_MS));
        let news = (!has_signed).then_some(rules.terms.since_ms);
        let is_due = reminders.chain(news).chain([stop_ms]).any(is_turn);
        let still = Some(stop_ms).filter(|at| *at > to_ms);
        is_due.then_some(if has_signed { Self::Ends { at_ms: still } } else { Self::Sign { by_ms: still } })
    }
}
