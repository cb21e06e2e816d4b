//! Invitations: a user who may approve registrations invites the owner of an email address to join, optionally with a
//! set of groups.
//!
//! The emailed link is meant for that address. Its holder can [`accept`] as an existing member, or [`register`] for an
//! account. With the invited address they are admitted immediately. With another address, the inviter sees both
//! addresses and decides. Opening the link changes nothing.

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

/// The invitation does not exist, no longer exists, or is not awaiting a decision. Callers are not told which.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the invitation no longer exists")]
pub struct NoInvitation;

impl Refusal for NoInvitation {
    fn kind(&self) -> (Class, &'static str) {
        (Class::NotFound, "no-such-invitation")
    }
}

/// Returns the not-found error without writing anything.
#[expect(clippy::unnecessary_wraps, reason = "matches the return type of every function that writes")]
const fn gone<T>() -> Decided<T, NoInvitation> {
    Ok(TxDecision::NoWrite(Err(NoInvitation)))
}
