//! Invitations: somebody who may decide on registrations asks one address to join, with the groups that await its owner.
//!
//! The mailed link is for that address. Whoever opens it may [`accept`] as the member who they are, or
//! [`register`] for an account. With the invited address they get everything at once; with another one, whoever invites
//! sees both addresses and decides. Opening the link changes nothing.

mod accept;
mod change;
mod create;
mod give;
mod list;
mod mail;
mod register;

#[cfg(test)]
mod tests;

pub use accept::{Accepted, accept, has_address};
pub use change::{allow, turn_down, withdraw};
pub use create::{InviteError, MAX_GROUPS, NewInvitation, create, send_again};
pub use list::{Open, invitable_groups, invites_all, list, open};
pub use mail::LINK_LIFE;
pub use register::{RegisterError, Registered, register};

use raft_store_core::TxDecision;
use woad_identity::{Class, Decided, Refusal};

/// There is no such invitation, or no longer; or it waits for nobody's decision. Callers are not told which.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("there is no such invitation any more")]
pub struct NoInvitation;

impl Refusal for NoInvitation {
    fn kind(&self) -> (Class, &'static str) {
        (Class::NotFound, "no-such-invitation")
    }
}

/// Nothing is written.
#[expect(clippy::unnecessary_wraps, reason = "the shape that every writing function returns")]
const fn gone<T>() -> Decided<T, NoInvitation> {
    Ok(TxDecision::NoWrite(Err(NoInvitation)))
}
