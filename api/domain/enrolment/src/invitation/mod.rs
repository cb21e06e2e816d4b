//! Invitations: a user who may approve registrations invites the owner of an email address to join, optionally with a
//! set of groups.
//!
//! The emailed link is meant for that address. Its holder can [`accept()`] as an existing member, or [`register()`] for
//! an account. With the invited address they are admitted immediately. With another address, the inviter sees both
//! addresses and decides. Opening the link changes nothing.

mod accept;
mod create;
mod decide;
mod fulfil;
pub mod link;
mod list;
mod notifications;
mod register;
mod resend;
mod revoke;

#[cfg(test)]
mod tests;

pub use accept::{AcceptOutcome, accept, has_email};
pub use create::{InviteError, MAX_GROUPS, NewInvitation, create};
pub use decide::{approve_claim, reject_claim};
pub(crate) use list::count_claims;
pub use list::{
    OpenInvitation, ResolvedInvitation, can_invite_to_any_group, find_by_token, find_open, list, list_invitable_groups,
    list_open,
};
pub use notifications::LINK_LIFETIME;
pub use register::{InviteeRegistrationError, InviteeRegistrationOutcome, RegistrationIds, register};
pub use resend::resend;
pub use revoke::revoke;

use raft_store_core::TxDecision;
use woad_identity::{ClassifiedError, ErrorClass, TxResult};

/// The invitation does not exist, no longer exists, or is not awaiting a decision. Callers are not told which.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the invitation no longer exists")]
pub struct InvitationNotFoundError;

impl ClassifiedError for InvitationNotFoundError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::NotFound, "no-such-invitation")
    }
}

/// Returns the not-found error without writing anything.
#[expect(clippy::unnecessary_wraps, reason = "matches the return type of every function that writes")]
const fn not_found<T>() -> TxResult<T, InvitationNotFoundError> {
    Ok(TxDecision::NoWrite(Err(InvitationNotFoundError)))
}
