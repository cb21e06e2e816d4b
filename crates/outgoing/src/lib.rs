//! Outbound requests to servers that third parties specify, such as the location of a client's keys, and outbound
//! email.
//!
//! A third party could specify a server inside the operator's own network and make this node talk to it (SSRF). To
//! prevent that, a host name is resolved once, each of its addresses is checked, and the connection goes to a checked
//! address. Redirects are not followed, proxies are not used, and duration, size and concurrency are limited.
//!
//! The mail server is the operator's own and is not subject to these checks.
//!
//! This crate does not interpret the content that it fetches or sends.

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
