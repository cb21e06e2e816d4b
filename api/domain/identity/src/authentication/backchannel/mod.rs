//! Notifies clients that a session has ended (OpenID Connect Back-Channel Logout 1.0).
//!
//! For each user, one record lists the clients that they signed in to and that want logout notifications, each with the
//! session's `sid`. The record outlives the session: a client keeps its user signed in for hours after Woad's session
//! has timed out, and "sign out everywhere" has to reach it then too. Terminating sessions only marks entries, so that
//! it remains one small write. A job moves marked entries into the [outbox](crate::outbox), and each delivery attempt
//! signs a fresh logout token with [`logout_token`].

mod record;
mod sid;
mod notify;
mod logout_token;

#[cfg(test)]
mod tests;

pub use record::{LogoutsDue, SessionParticipant, SessionParticipants, SessionClients};
pub use sid::client_sid;
pub use notify::{list_due, enqueue_notifications};
pub use logout_token::sign_logout_token;

pub(crate) use record::{mark_ended, get, add_participant, put};
