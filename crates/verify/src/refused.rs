//! The reasons for rejecting a token.

/// The reason a token was rejected. It is safe to log and to return to the caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Refused {
    /// The keys or revocations were never fetched, or are too old. This is not the caller's fault: respond with 503.
    #[error("stale")]
    Stale,
    /// The token is not an access token signed by this realm.
    #[error("invalid")]
    Invalid,
    /// The token has expired or is not valid yet.
    #[error("expired")]
    Expired,
    /// The token is intended for another service.
    #[error("audience")]
    Audience,
    /// The token was revoked, either individually or together with the other tokens of its user or client.
    #[error("revoked")]
    Revoked,
    /// The token is bound to a key or certificate, and the request does not prove possession of it.
    #[error("unproved")]
    Unproved,
}
