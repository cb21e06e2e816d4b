//! Requests to join groups: a member asks, and whoever may let them in decides.
//!
//! Who joins a group joins all groups above it. So those decide who may put somebody into the topmost group that the person is not
//! in yet: its managers, those of the groups above, and whoever provisions people.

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

/// There is no such request, or no longer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("there is no such request to join a group")]
pub struct NoRequest;

impl Refusal for NoRequest {
    fn kind(&self) -> (Class, &'static str) {
        (Class::NotFound, "no-such-request")
    }
}

/// Nothing is written.
#[expect(clippy::unnecessary_wraps, reason = "the shape that every writing function returns")]
const fn refuse<T, E>(error: E) -> Decided<T, E> {
    Ok(TxDecision::NoWrite(Err(error)))
}

/// A record that this transaction has just written.
fn written<T>(found: Option<T>) -> Result<T, Abort> {
    found.ok_or_else(|| Abort::corrupt("request to join a group"))
}

/// What a member is called: their name or, if they have none, their user name.
#[must_use]
pub fn called(person: &User) -> String {
    Some(letter::name(person)).filter(|name| !name.is_empty()).unwrap_or_else(|| person.user_name.clone())
}

/// Whether every node knows of such requests.
fn is_open(read: &impl Read) -> bool {
    read.level() >= GroupRequests::SINCE
}
