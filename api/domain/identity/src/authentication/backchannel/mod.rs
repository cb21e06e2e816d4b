//! Tells clients that a session has ended (OpenID Connect Back-Channel Logout 1.0).
//!
//! For each person, one record lists the clients that they signed in to and that want to be told, each with the session's `sid`. It
//! outlives the session: an application keeps its person for hours after our session has ended as idle, and "sign out everywhere"
//! has to reach it then, too. Ending sessions only marks entries, so that it stays one small write. A job moves marked entries into
//! the [outbox](crate::outbox), and each attempt to deliver one signs a fresh [`token`].

mod record;
mod sid;
mod tell;
mod token;

#[cfg(test)]
mod tests;

pub use record::{LogoutsDue, Participant, Participants, SessionClients};
pub use sid::client_sid;
pub use tell::{due, tell};
pub use token::token;

pub(crate) use record::{end, get, note, put};
