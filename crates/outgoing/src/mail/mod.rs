//! Sends email over SMTP through the operator's own mail server.
//!
//! An email must not be delivered twice, so sending has two steps. The email is first [offered](MailServer::offer): the
//! server says whether it accepts email for the recipient, and nothing is delivered if the connection ends at that
//! point. Only [`Offered::deliver`] is irreversible.

mod letter;
mod server;

pub use letter::Letter;
pub use server::{MailServer, MailSettings, Offered, Security, WrongSettings};

/// The reason an email was not delivered, with the server's reply if there was one.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MailFault {
    /// The server is currently unusable for any email.
    #[error("{0}")]
    Server(String),
    /// The server temporarily rejected this email.
    #[error("{0}")]
    Later(String),
    /// The server permanently rejected this email.
    #[error("{0}")]
    Refused(String),
    /// The email was sent, but the server did not confirm that it received it.
    #[error("{0}")]
    Unanswered(String),
}
