//! Invitation links: one link that admits a limited number of people, such as the participants of a course.
//!
//! A signed-in member can [`join()`] directly. Other holders [request an invitation](request_invitation) to their email
//! address, which verifies that address and is valid only while the link is. A use is counted in the transaction in
//! which a user joins, so requests for invitations cannot exhaust a link.

mod lookup;
mod manage;
mod redeem;

#[cfg(test)]
mod tests;

pub(super) use lookup::get_active;
pub use lookup::{LinkStatus, ResolvedLink, find, find_by_token, list};
pub use manage::{CreateLinkError, DEFAULT_DAYS, MAX_DAYS, MAX_NAME, MAX_USES, NewLink, build_url, create, revoke};
pub use redeem::{InvitationRequest, JoinError, RequestInvitationError, join, request_invitation};
pub(super) use redeem::{count_use, join_by_id};
