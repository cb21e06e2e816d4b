//! Registration: people apply for an account, show by a mailed link that their address is theirs, and somebody decides.
//!
//! ```text
//! apply ──▶ new ──(confirm)──▶ confirmed ──(decide)──▶ approved: there is an account, and a link to choose its password
//!            └───────────────────(decide)───────────▶ refused
//! ```
//!
//! An application that nobody has proved blocks nobody: neither its user name nor its address is taken. Strangers never learn here
//! who is a member; if the address belongs to one, the mail says so. Approved and refused are final.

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

/// How long an application is listed after the decision. Its link tells the applicant so long what became of it.
pub const KEPT: Duration = Duration::from_secs(30 * 86_400);

/// There is no such application, or no longer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("there is no such registration, or no longer")]
pub struct NoSuchRequest;

impl Refusal for NoSuchRequest {
    fn kind(&self) -> (Class, &'static str) {
        (Class::NotFound, "no-such-registration")
    }
}

/// Nothing is written.
#[expect(clippy::unnecessary_wraps, reason = "the shape that every writing function returns")]
const fn refuse<T, E>(error: E) -> Decided<T, E> {
    Ok(TxDecision::NoWrite(Err(error)))
}

fn after(now: Timestamp, time: Duration) -> Timestamp {
    now.plus_ms(u64::try_from(time.as_millis()).unwrap_or(u64::MAX))
}

/// Writes an application, and reads it back.
fn put(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: RequestId,
    row: RegistrationRequest,
) -> Result<Stored<RegistrationRequests>, Abort> {
    let at = (realm.clone(), id);
    // Only the secret of its link is unique, and that is random.
    tx.put::<RegistrationRequests>(at.clone(), row)?.map_err(|_| Abort::corrupt("link of a registration request"))?;
    tx.get::<RegistrationRequests>(&at)?.ok_or_else(|| Abort::corrupt("registration request"))
}
