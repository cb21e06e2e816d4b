//! The kinds of per-minute rate limit, and the error for exceeding one.

use std::sync::OnceLock;

/// The quantity that a rate limit applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Counted {
    /// Requests from one client.
    Client,
    /// Tokens issued for one user.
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
            Self::Client => "requests from this client",
            Self::Person => "tokens for this user",
        })
    }
}

/// A rate limit was exceeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("more {of} than the realm allows per minute")]
pub struct TooMany {
    /// The limit that was exceeded.
    pub of: Counted,
    /// Seconds to wait before retrying.
    pub seconds: u64,
}

/// The rate limit of the calling client, set once the client has authenticated.
#[derive(Debug, Default)]
pub(crate) struct ClientRate(pub(crate) OnceLock<u32>);
