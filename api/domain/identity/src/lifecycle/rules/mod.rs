//! The acceptable use policy (AUP) that every user of a realm signs, and the validity of signatures.
//!
//! Users sign on a page, or with their registration request. A user who must sign and has not is blocked by
//! [`Obstacle::RulesUnsigned`](crate::obstacle::Obstacle::RulesUnsigned). A first AUP, a new version or a shorter
//! validity does not immediately block a user who had access before: they have until [`Terms::until_ms`]. Service
//! accounts do not sign.
//!
//! The check needs only two records that every user token reads anyway: the [`Terms`] in the realm's record, and the
//! time of the signature in the user's. Tokens therefore cost the same with and without an AUP.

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

/// Stored in a user's record in place of a signature's time: the user was asked to sign again, regardless of earlier
/// signatures.
const ASKED_AGAIN: u64 = 1;

/// A realm's acceptable use policy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Rules {
    /// The policy's content.
    pub row: UsageRule,
    /// The terms that decide which signatures are valid, and until when.
    pub terms: Terms,
}

/// Returns a realm's AUP, or `None` if it has none. Reading it needs no permission.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId) -> Result<Option<Rules>, Abort> {
    let terms = realm::get(read, realm)?.and_then(|realm| realm.row.rules);
    let Some(terms) = terms.filter(|_| read.level() >= UsageRules::SINCE) else { return Ok(None) };
    Ok(read.get::<UsageRules>(realm)?.map(|stored| Rules { row: stored.row, terms }))
}

/// Returns the time of a user's last AUP signature, in milliseconds of cluster time. `None` if they never signed, or
/// were asked to sign again.
#[must_use]
pub fn signed_ms(person: &User) -> Option<u64> {
    Some(person.aup_signed_ms).filter(|at| *at > ASKED_AGAIN)
}
