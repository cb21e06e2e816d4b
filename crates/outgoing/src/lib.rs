//! Requests to servers that somebody else names, where a client's keys are for example, and mails.
//!
//! Whoever names a server could name one inside the operator's own network, and have this node talk to it. So a name is
//! resolved once, each of its addresses is judged, and the connection goes to an address that was judged. Redirects are
//! not followed, proxies are not used, and there is a limit on time, size and number.
//!
//! The mail server is the operator's own, and is not judged.
//!
//! The crate knows nothing of what it fetches and sends.

mod address;
mod error;
mod exchange;
mod fetch;
mod mail;
mod slots;
mod trust;
mod webhook;

#[cfg(test)]
mod fetch_test;
#[cfg(test)]
mod mail_test;
#[cfg(test)]
mod test_server;

pub use address::{Place, place};
pub use error::FetchError;
pub use exchange::Answer;
pub use fetch::{Call, Outgoing};
pub use mail::{Letter, MailFault, MailServer, MailSettings, Offered, Security, WrongSettings};
pub use slots::{ConcurrencyLimits, MIN_DELIVERY_CONNECTIONS, Purpose, Requester};
pub use trust::Trust;
pub use webhook::signature;
