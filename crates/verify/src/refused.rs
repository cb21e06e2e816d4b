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

impl Refused {
    /// Returns the `WWW-Authenticate` header for a 401 response to a request with this `Authorization` header. It
    /// offers both schemes, and reports the error in the scheme that the request used (RFC 9449 §7.2).
    #[must_use]
    pub fn challenge(self, authorization: &str) -> String {
        const DPOP: &str = r#"DPoP algs="ES256 RS256 PS256 EdDSA""#;
        match authorization.split(' ').next().unwrap_or_default().to_ascii_lowercase().as_str() {
            "bearer" => format!(r#"Bearer error="invalid_token", {DPOP}"#),
            "dpop" if self == Self::Unproved => format!(r#"Bearer, {DPOP}, error="invalid_dpop_proof""#),
            "dpop" => format!(r#"Bearer, {DPOP}, error="invalid_token""#),
            _ => format!("Bearer, {DPOP}"),
        }
    }
}
