//! The acceptable use policy (AUP) that every user of a realm signs, and the validity of signatures.
//!
//! Users sign on a page, or with their registration request. A user who must sign and has not is blocked by
//! [`AccessBlocker::AupUnsigned`](crate::users::access_blocker::AccessBlocker::AupUnsigned). A first AUP, a new version or a
//! shorter validity does not immediately block a user who had access before: they have until
//! [`AupTerms::grace_until_ms`]. Service accounts do not sign.
//!
//! The check needs only two records that every user token reads anyway: the [`AupTerms`] in the realm's record, and the
//! time of the signature in the user's. Tokens therefore cost the same with and without an AUP.

mod import;
mod patch;
mod record;
mod remove;
mod set;
mod sign;
mod terms;

#[cfg(test)]
mod tests;

use raft_store_core::{AbortError, Read, Table as _};

pub use import::import;
pub use patch::{AupPatch, InvalidAupError, MAX_TEXT_BYTES, SignatureRenewal};
pub use record::{AupDocument, AupDocuments, AupReminders, ReminderProgress};
pub use remove::remove;
pub use set::{AupError, plan, set};
pub(crate) use sign::accept;
pub use sign::{SignAupError, require_new_signature, sign, sign_at_registration, sign_on_behalf};
pub use terms::{AupTerms, DEFAULT_GRACE_MS};

use crate::ids::RealmId;
use crate::realms::realm;
use crate::users::user::User;

/// Stored in a user's record in place of a signature's time: the user was asked to sign again, regardless of earlier
/// signatures.
pub(crate) const SIGNATURE_REQUESTED: u64 = 1;

/// A realm's acceptable use policy.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AcceptableUsePolicy {
    /// The policy's content.
    pub document: AupDocument,
    /// The terms that decide which signatures are valid, and until when.
    pub terms: AupTerms,
}

/// Returns a realm's AUP, or `None` if it has none. Reading it needs no permission.
///
/// # Errors
/// When storage fails.
pub fn get(read: &dyn Read, realm: &RealmId) -> Result<Option<AcceptableUsePolicy>, AbortError> {
    let terms = realm::get(read, realm)?.and_then(|realm| realm.row.rules);
    let Some(terms) = terms.filter(|_| read.level() >= AupDocuments::SINCE) else { return Ok(None) };
    Ok(read.get::<AupDocuments>(realm)?.map(|stored| AcceptableUsePolicy { document: stored.row, terms }))
}

/// Returns the time of a user's last AUP signature, in milliseconds of cluster time. `None` if they never signed, or
/// were asked to sign again.
#[must_use]
pub fn signed_ms(user: &User) -> Option<u64> {
    Some(user.aup_signed_ms).filter(|signed_ms| *signed_ms > SIGNATURE_REQUESTED)
}
