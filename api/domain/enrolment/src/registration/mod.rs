//! Registration: an applicant requests an account, verifies their email address through a link, and an approver
//! decides.
//!
//! ```text
//! apply ──▶ new ──(confirm)──▶ confirmed ──(decide)──▶ approved: there is an account, and a link to choose its password
//!            └───────────────────(decide)───────────▶ refused
//! ```
//!
//! An unverified request blocks no one: it reserves neither its user name nor its email address. Anonymous callers
//! never learn who is a member; if the address belongs to a member, only the email says so. Approval and rejection are
//! final.

mod account;
mod admit;
mod apply;
mod confirm;
mod decide;
mod known;
mod list;
mod mail;
mod merge;
mod new;
mod one;
mod rights;
mod send_again;
mod similar;
mod take_over;

#[cfg(test)]
mod merge_test;
#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;

pub use account::AccountError;
pub(crate) use admit::{AdmitError, admit};
pub use apply::apply;
pub use confirm::{confirm, look};
pub use decide::{DecideError, Decision, decide};
pub use list::{Application, list, show, waiting};
pub use mail::LINK_LIFE;
pub use merge::{MergeError, merge, offer};
pub use new::{ApplyError, MAX_NOTES, NewRegistration};
pub use one::one;
pub use send_again::{SendAgainError, send_again};
pub use similar::{Likeness, similar};
pub use take_over::take_over;

use std::time::Duration;

use raft_store_core::{Abort, Read, Stored, Timestamp, Tx, TxDecision};
use woad_identity::registration::{RegistrationRequest, RegistrationRequests};
use woad_identity::{Class, Decided, RealmId, Refusal, RequestId};

/// How long a request stays listed after the decision. For that long, its link shows the applicant the result.
pub const KEPT: Duration = Duration::from_secs(30 * 86_400);

/// The registration request does not exist, or no longer exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the registration request does not exist, or no longer exists")]
pub struct NoSuchRequest;

impl Refusal for NoSuchRequest {
    fn kind(&self) -> (Class, &'static str) {
        (Class::NotFound, "no-such-registration")
    }
}

/// Returns an error without writing anything.
#[expect(clippy::unnecessary_wraps, reason = "matches the return type of every function that writes")]
const fn refuse<T, E>(error: E) -> Decided<T, E> {
    Ok(TxDecision::NoWrite(Err(error)))
}

fn after(now: Timestamp, time: Duration) -> Timestamp {
    now.plus_ms(u64::try_from(time.as_millis()).unwrap_or(u64::MAX))
}

/// Writes a registration request and reads it back.
fn put(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: RequestId,
    row: RegistrationRequest,
) -> Result<Stored<RegistrationRequests>, Abort> {
    let at = (realm.clone(), id);
    // The only unique value is the link's secret, which is random.
    tx.put::<RegistrationRequests>(at.clone(), row)?.map_err(|_| Abort::corrupt("link of a registration request"))?;
    tx.get::<RegistrationRequests>(&at)?.ok_or_else(|| Abort::corrupt("registration request"))
}
