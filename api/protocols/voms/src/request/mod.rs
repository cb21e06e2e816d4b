//! Parses the requests of VOMS clients.

mod ask;
mod head;
mod incoming;
pub mod limits;
mod members;
mod old;

pub use self::ask::Ask;
pub use self::incoming::Incoming;
pub use self::members::MembersAsk;
use crate::{Dialect, Fault, reply};

/// A parsed request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// A request for an attribute certificate, or for the list of the caller's groups and roles.
    Attributes(Ask),
    /// A request for the members of a VO.
    Members(MembersAsk),
}

/// A request that could not be parsed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    /// The format in which the client expects the error.
    pub dialect: Dialect,
    /// The error to report.
    pub fault: Fault,
}

impl Request {
    /// Returns the format in which the client expects the response.
    #[must_use]
    pub const fn dialect(&self) -> Dialect {
        match self {
            Self::Attributes(ask) => ask.dialect,
            Self::Members(_) => Dialect::Soap,
        }
    }
}

impl Refusal {
    fn bad_request(dialect: Dialect, message: impl Into<String>) -> Self {
        Self { dialect, fault: Fault::bad_request(message) }
    }

    /// Renders the error response.
    #[must_use]
    pub fn reply(&self) -> Vec<u8> {
        reply::refusal(self.dialect, &self.fault)
    }
}

#[cfg(test)]
mod request_test;
