//! Invitations, each of which asks one email address to join the realm and some of its groups. The workflow is in
//! `woad-enrolment`.

pub mod link;
mod lookup;
mod record;

pub use lookup::{find_by_token, get, list, list_claimed};
pub use record::{ClaimedInvitations, Invitation, InvitationByToken, Invitations};
