//! Reads requests of VOMS clients.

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

/// A request that was understood.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Request {
    /// For an attribute certificate, or a list of one's groups and roles.
    Attributes(Ask),
    /// For the members of a VO.
    Members(MembersAsk),
}

/// A request that was not understood.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Refusal {
    /// How the client wants to be told.
    pub dialect: Dialect,
    /// What is wrong.
    pub fault: Fault,
}

impl Request {
    /// How the client wants to be answered.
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

    /// The answer.
    #[must_use]
    pub fn reply(&self) -> Vec<u8> {
        reply::refusal(self.dialect, &self.fault)
    }
}

#[cfg(test)]
mod request_test;
