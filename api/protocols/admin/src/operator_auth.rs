//! Authenticates operators by the operations socket or by the operator token.

use aws_lc_rs::digest::{SHA256, digest};
use http::header::{AUTHORIZATION, WWW_AUTHENTICATE};
use http::{HeaderMap, HeaderValue, StatusCode};
use subtle::ConstantTimeEq;
use woad_http::{Peer, Problem};

/// Minimum length of an operator token, in characters: 192 bits in base64. The token gives access to the whole cluster.
const MIN_TOKEN_LEN: usize = 32;

/// The token for operators who do not use the operations socket. Only its digest is stored.
#[derive(Clone)]
pub struct OperatorToken([u8; 32]);

/// The token is short enough to be guessed, or contains characters other than visible ASCII.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("an operator token must have at least {MIN_TOKEN_LEN} characters, all visible ASCII without spaces")]
pub struct InvalidOperatorTokenError;

impl OperatorToken {
    /// Validates a configured token and stores its digest.
    ///
    /// # Errors
    /// [`InvalidOperatorTokenError`] if the token is too short or is not visible ASCII.
    pub fn new(token: &str) -> Result<Self, InvalidOperatorTokenError> {
        if token.len() < MIN_TOKEN_LEN || !token.bytes().all(|byte| byte.is_ascii_graphic()) {
            return Err(InvalidOperatorTokenError);
        }
        Ok(Self(sha256(token.as_bytes())))
    }

    fn matches(&self, presented: &[u8]) -> bool {
        sha256(presented).ct_eq(&self.0).into()
    }
}

/// Computes the SHA-256 digest of `bytes`.
pub(crate) fn sha256(bytes: &[u8]) -> [u8; 32] {
    let mut out = [0; 32];
    out.copy_from_slice(digest(&SHA256, bytes).as_ref());
    out
}

/// Authenticates the operator who sent a request, and returns the name that audit events record.
///
/// # Errors
/// 401 when the caller is not an operator.
pub(crate) fn authenticate(
    peer: Peer,
    headers: &HeaderMap,
    token: Option<&OperatorToken>,
) -> Result<String, NotAnOperatorError> {
    if let Peer::Unix { uid } = peer {
        return Ok(uid.map_or_else(|| "local".to_owned(), |uid| format!("local:{uid}")));
    }
    let presented = headers.get(AUTHORIZATION).and_then(|value| {
        let (scheme, rest) = value.as_bytes().split_at_checked(7)?;
        scheme.eq_ignore_ascii_case(b"bearer ").then_some(rest)
    });
    match (presented, token) {
        (Some(presented), Some(token)) if token.matches(presented) => Ok("operator-token".to_owned()),
        _ => Err(NotAnOperatorError),
    }
}

/// The caller is not an operator.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct NotAnOperatorError;

impl axum::response::IntoResponse for NotAnOperatorError {
    fn into_response(self) -> axum::response::Response {
        let problem = Problem::new(StatusCode::UNAUTHORIZED, "An operator token is required").with_kind("unauthorized");
        let mut response = problem.into_response();
        response.headers_mut().insert(WWW_AUTHENTICATE, HeaderValue::from_static("Bearer realm=\"woad\""));
        response
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const TOKEN: &str = "0123456789abcdef0123456789abcdef";

    fn authenticate_with_header(
        authorization: &str,
        token: Option<&OperatorToken>,
    ) -> Result<String, NotAnOperatorError> {
        let mut headers = HeaderMap::new();
        headers.insert(AUTHORIZATION, HeaderValue::from_str(authorization).unwrap());
        authenticate(Peer::Unknown, &headers, token)
    }

    #[test]
    fn only_the_exact_token_is_accepted() {
        let token = OperatorToken::new(TOKEN).unwrap();
        assert!(authenticate_with_header(&format!("Bearer {TOKEN}"), Some(&token)).is_ok());
        let invalid_headers =
            ["Bearer", "Bearer ", &format!("Bearer {TOKEN}x"), &format!("Bearer {}", &TOKEN[1..]), TOKEN];
        for invalid_header in invalid_headers {
            assert_eq!(
                authenticate_with_header(invalid_header, Some(&token)),
                Err(NotAnOperatorError),
                "{invalid_header}"
            );
        }
        assert_eq!(authenticate_with_header(&format!("Bearer {TOKEN}"), None), Err(NotAnOperatorError));
        assert_eq!(authenticate_with_header("Bearer ", None), Err(NotAnOperatorError));
    }

    #[test]
    fn short_tokens_are_rejected() {
        for bad in ["", "short", "with a blank 0123456789abcdef"] {
            assert!(OperatorToken::new(bad).is_err(), "{bad}");
        }
    }

    #[test]
    fn the_local_socket_needs_no_token() {
        let name = authenticate(Peer::Unix { uid: Some(0) }, &HeaderMap::new(), None);
        assert_eq!(name, Ok("local:0".to_owned()));
    }
}
