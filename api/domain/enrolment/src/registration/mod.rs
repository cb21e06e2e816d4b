//! Registration: an applicant requests an account, verifies their email address through a link, and an approver
//! decides.
//!
//! ```text
//! apply ──▶ new ──(confirm)──▶ confirmed ──(decide)──▶ approved: there is an account, and a link to choose its password
//!            └───────────────────(decide)───────────▶ rejected
//! ```
//!
//! An unverified request blocks no one: it reserves neither its user name nor its email address. Anonymous callers
//! never learn who is a member; if the address belongs to a member, only the email says so. Approval and rejection are
//! final.

mod account;
mod admit;
mod confirm;
mod decide;
mod duplicates;
mod existing_member;
mod find;
mod form;
mod hooks;
mod import;
mod list;
mod merge;
mod notifications;
mod permissions;
mod resend;
mod submit;

#[cfg(test)]
mod merge_test;
#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;

pub use account::CreateAccountError;
pub(crate) use admit::{AdmitError, admit};
pub use confirm::{confirm, find_by_link};
pub use decide::{DecideRegistrationError, RegistrationDecision, decide};
pub use duplicates::{DuplicateMatch, find_duplicates};
pub use find::{find_request, is_awaiting_approval};
pub use form::{MAX_NOTES, NewRegistration, SubmitRegistrationError};
pub use import::import_request;
pub(crate) use list::list_oldest_confirmed;
pub use list::{ResolvedRegistration, list, list_pending, resolve};
pub use merge::{MergeRegistrationError, merge, offer_merge};
pub use notifications::LINK_LIFETIME;
pub use resend::{ResendError, resend};
pub use submit::submit;

use std::time::Duration;

use raft_store_core::{AbortError, DAY_SECS, StoredRecord, Timestamp, Tx};
use woad_identity::lifecycle::registration::{RegistrationRequest, RegistrationRequests};
use woad_identity::{ClassifiedError, ErrorClass, RealmId, RequestId, fail};

/// How long a request stays listed after the decision. For that long, its link shows the applicant the result.
pub const RETENTION: Duration = Duration::from_secs(30 * DAY_SECS);

/// The registration request does not exist, or no longer exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the registration request does not exist, or no longer exists")]
pub struct RegistrationNotFoundError;

impl ClassifiedError for RegistrationNotFoundError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::NotFound, "no-such-registration")
    }
}

fn add_duration(now: Timestamp, duration: Duration) -> Timestamp {
    now.plus_ms(u64::try_from(duration.as_millis()).unwrap_or(u64::MAX))
}

/// Writes a registration request and reads it back.
fn save_request(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: RequestId,
    row: RegistrationRequest,
) -> Result<StoredRecord<RegistrationRequests>, AbortError> {
    let key = (realm.clone(), id);
    // The only unique value is the link's secret, which is random.
    tx.put::<RegistrationRequests>(key.clone(), row)?
        .map_err(|_| AbortError::corrupt("link of a registration request"))?;
    tx.get::<RegistrationRequests>(&key)?.ok_or_else(|| AbortError::corrupt("registration request"))
}
