//! What is counted in a minute, and the answer to too much of it.

use std::sync::OnceLock;

/// What is counted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Counted {
    /// Requests of a client.
    Client,
    /// Tokens about a person.
    Person,
}

impl Counted {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Client => "client",
            Self::Person => "person",
        }
    }
}

impl std::fmt::Display for Counted {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Client => "requests of this client",
            Self::Person => "tokens of this person",
        })
    }
}

/// There were as many as there may be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("more {of} than the realm allows in a minute")]
pub struct TooMany {
    /// Of what.
    pub of: Counted,
    /// Seconds after which to try again.
    pub seconds: u64,
}

/// The limit of the client that a call is of, once that has proved who it is.
#[derive(Debug, Default)]
pub(crate) struct ClientRate(pub(crate) OnceLock<u32>);
