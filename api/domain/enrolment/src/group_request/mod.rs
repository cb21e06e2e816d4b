//! Group membership requests: a member asks to join a group, and a user with the permission to add them decides.
//!
//! Joining a group also joins all its ancestors. The approvers are therefore those who may add members to the topmost
//! group that the user is not in yet: its managers, the managers of its ancestors, and callers who provision users.

mod ask;
mod decide;
mod deciders;
mod leave;
mod list;
mod remind;
mod way;
mod withdraw;

#[cfg(test)]
pub(crate) mod testing;
#[cfg(test)]
mod tests;

pub use ask::{AskError, MAX_NOTES, MAX_PENDING, ask, take_over};
pub use decide::{DecideError, Decision, decide};
pub use deciders::deciders;
pub(crate) use deciders::in_charge;
pub use leave::{LeaveGroupError, leave};
pub use list::{Filter, MAX_LISTED, Shown, TooMany, list, look, own, shown, waiting};
pub use remind::{AGE, due, remind};
pub use withdraw::withdraw;

use raft_store_core::{Abort, Read, Table as _, TxDecision};
use woad_identity::group_request::GroupRequests;
use woad_identity::user::User;
use woad_identity::{Class, Decided, Refusal};

use crate::letter;

/// The request does not exist, or no longer exists.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such group membership request")]
pub struct NoRequest;

impl Refusal for NoRequest {
    fn kind(&self) -> (Class, &'static str) {
        (Class::NotFound, "no-such-request")
    }
}

/// Returns an error without writing anything.
#[expect(clippy::unnecessary_wraps, reason = "matches the return type of every function that writes")]
const fn refuse<T, E>(error: E) -> Decided<T, E> {
    Ok(TxDecision::NoWrite(Err(error)))
}

/// Unwraps a record that this transaction has just written.
fn written<T>(found: Option<T>) -> Result<T, Abort> {
    found.ok_or_else(|| Abort::corrupt("group membership request"))
}

/// Returns a member's full name, or their user name if they have none.
#[must_use]
pub fn called(person: &User) -> String {
    Some(letter::name(person)).filter(|name| !name.is_empty()).unwrap_or_else(|| person.user_name.clone())
}

/// Returns whether every node supports group membership requests.
fn is_open(read: &impl Read) -> bool {
    read.level() >= GroupRequests::SINCE
}
