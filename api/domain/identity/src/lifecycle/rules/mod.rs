//! Rules of use (acceptable use policy, AUP): what everybody in a realm agrees to, and until when a signature counts.
//!
//! People sign on a page, or with their application for an account. Whoever has to sign and has not is stopped by
//! [`Obstacle::RulesUnsigned`](crate::obstacle::Obstacle::RulesUnsigned). First rules, new versions and a shorter validity stop
//! nobody at once who could go on before: there is time until [`Terms::until_ms`]. Service accounts sign nothing.
//!
//! What decides stands in two records that every token about a person rests on anyway: the [`Terms`] in the realm's, the time of
//! the signature in the person's. So tokens cost the same with rules and without.

mod change;
mod record;
mod set;
mod sign;
mod terms;

#[cfg(test)]
mod tests;

use raft_store_core::{Abort, Read, Table as _};

pub use change::{Renewal, RulesFault, RulesPatch};
pub use record::{Reminded, RuleReminders, UsageRule, UsageRules};
pub use set::{RulesError, plan, remove, set, take_over};
pub(crate) use sign::accept;
pub use sign::{SignError, ask_again, sign, sign_at_joining, sign_for};
pub use terms::{GRACE_MS, Terms};

use crate::ids::RealmId;
use crate::realm;
use crate::user::User;

/// In a person's record in place of a signature's time: somebody asked them to sign again, whatever they signed before.
const ASKED_AGAIN: u64 = 1;

/// A realm's rules of use.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rules {
    /// What they say.
    pub row: UsageRule,
    /// Whose signature counts, and until when.
    pub terms: Terms,
}

/// The rules of a realm; `None`: it has none. Anybody may read them.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId) -> Result<Option<Rules>, Abort> {
    let terms = realm::get(read, realm)?.and_then(|realm| realm.row.rules);
    let Some(terms) = terms.filter(|_| read.level() >= UsageRules::SINCE) else { return Ok(None) };
    Ok(read.get::<UsageRules>(realm)?.map(|stored| Rules { row: stored.row, terms }))
}

/// When somebody signed the rules of use last, cluster time in ms; `None`: never, or they were asked to sign again.
#[must_use]
pub fn signed_ms(person: &User) -> Option<u64> {
    Some(person.aup_signed_ms).filter(|at| *at > ASKED_AGAIN)
}
