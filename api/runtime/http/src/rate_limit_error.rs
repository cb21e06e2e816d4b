//! The kinds of per-minute rate limit, and the error for exceeding one.

use std::sync::OnceLock;

/// The quantity that a rate limit applies to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RateLimitKind {
    /// Requests from one client.
    Client,
    /// Tokens issued for one user.
    User,
}

impl RateLimitKind {
    pub(crate) const fn name(self) -> &'static str {
        match self {
            Self::Client => "client",
            Self::User => "person",
        }
    }
}

impl std::fmt::Display for RateLimitKind {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Client => "requests from this client",
            Self::User => "tokens for this user",
        })
    }
}

/// A rate limit was exceeded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("more {kind} than the realm allows per minute")]
pub struct RateLimitError {
    /// The limit that was exceeded.
    pub kind: RateLimitKind,
    /// Seconds to wait before retrying.
    pub seconds: u64,
}

/// The rate limit of the calling client, set once the client has authenticated.
#[derive(Debug, Default)]
pub(crate) struct ClientRateLimit(pub(crate) OnceLock<u32>);
