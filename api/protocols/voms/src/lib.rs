//! The VOMS protocols: requests for attribute certificates and member lists, and their responses.
//!
//! A client connects over TLS with its certificate, sends one request and reads until the server closes the connection.
//! [`RequestParser`] parses the bytes as they arrive; [`response`] and [`members`] build the response bytes. There are
//! three kinds of clients, whose [`Dialect`]s differ. [`routes`] serves the same information to programs that do not
//! speak VOMS.

mod attribute_authority;
mod dialect;
mod error;
mod json;
pub mod members;
mod metrics;
mod request;
pub mod response;
mod xml;

#[cfg(test)]
mod attribute_authority_test;
#[cfg(test)]
mod testing;

pub use attribute_authority::{AttributeAuthority, ClientInfo};
pub use dialect::{Base64Alphabet, Dialect};
pub use error::{VomsError, VomsErrorCode};
pub use json::routes;
pub use metrics::VomsMetrics;
pub use request::{AttributeRequest, ListMembersRequest, RequestParseError, RequestParser, VomsRequest, limits};
