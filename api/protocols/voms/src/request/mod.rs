//! Parses the requests of VOMS clients.

mod attributes;
mod head;
mod legacy;
pub mod limits;
mod members;
mod parser;

pub use self::attributes::AttributeRequest;
pub use self::members::ListMembersRequest;
pub use self::parser::RequestParser;
use crate::{Dialect, VomsError, response};

/// A parsed request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum VomsRequest {
    /// A request for an attribute certificate, or for the list of the caller's groups and roles.
    Attributes(AttributeRequest),
    /// A request for the members of a VO.
    Members(ListMembersRequest),
}

/// A request that could not be parsed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RequestParseError {
    /// The format in which the client expects the error.
    pub dialect: Dialect,
    /// The error to report.
    pub error: VomsError,
}

impl VomsRequest {
    /// Returns the format in which the client expects the response.
    #[must_use]
    pub const fn dialect(&self) -> Dialect {
        match self {
            Self::Attributes(params) => params.dialect,
            Self::Members(_) => Dialect::Soap,
        }
    }
}

impl RequestParseError {
    fn bad_request(dialect: Dialect, message: impl Into<String>) -> Self {
        Self { dialect, error: VomsError::bad_request(message) }
    }

    /// Renders the error response.
    #[must_use]
    pub fn to_response(&self) -> Vec<u8> {
        response::render_error(self.dialect, &self.error)
    }
}

#[cfg(test)]
mod request_test;
