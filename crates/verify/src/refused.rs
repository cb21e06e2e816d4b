//! Why a token does not pass.

/// See the module's documentation. It may be logged, and told to the caller.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum Refused {
    /// Keys or revocations were never read, or too long ago. It is not the caller's fault: answer with 503.
    #[error("stale")]
    Stale,
    /// It is no access token that this realm has signed.
    #[error("invalid")]
    Invalid,
    /// It has ended, or not begun.
    #[error("expired")]
    Expired,
    /// It is for another service.
    #[error("audience")]
    Audience,
    /// It was revoked, or its person or client lost their tokens.
    #[error("revoked")]
    Revoked,
    /// It is bound to a key or certificate, and the request does not prove that.
    #[error("unproved")]
    Unproved,
}
