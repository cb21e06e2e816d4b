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
mod client;
mod concurrency_limits;
mod connection_pool;
mod email;
mod error;
mod metadata_file;
mod round_trip;
mod tls;
mod webhook;

#[cfg(test)]
mod client_test;
#[cfg(test)]
mod email_test;
#[cfg(test)]
mod test_server;

pub use address::{SpecialAddressKind, classify_address};
pub use client::{OutgoingClient, OutgoingRequest};
pub use concurrency_limits::{
    ConcurrencyLimits, MIN_DELIVERY_CONNECTIONS, OVERFLOW_CONNECTIONS, RequestPurpose, Requester,
};
pub use connection_pool::ConnectionPool;
pub use email::{
    EmailDeliveryError, InvalidSenderError, OutgoingEmail, PendingDelivery, SmtpClient, SmtpOAuthSettings, SmtpSecret,
    SmtpSettings, SmtpTlsMode, SmtpTokenSource,
};
pub use error::FetchError;
pub use round_trip::OutgoingResponse;
pub use tls::TlsOverrides;
pub use webhook::sign_webhook;
