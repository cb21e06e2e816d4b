//! The `DPoP` header of a request (RFC 9449 §4.1).

use http::request::Parts;
use http::{HeaderMap, HeaderName, HeaderValue};
use woad_identity::realms::realm::Realm;
use woad_identity::tokens::sender_constraint::{DpopError, DpopNonce, DpopProof};

const DPOP: HeaderName = HeaderName::from_static("dpop");

/// Returns whether the request has a `DPoP` header.
pub(crate) fn has_header(parts: &Parts) -> bool {
    parts.headers.contains_key(DPOP)
}

/// Parses the request's only proof. `access_token` is the token presented with it, if any.
pub(crate) fn parse_proof(parts: &Parts, realm: &Realm, access_token: Option<&str>) -> Result<DpopProof, DpopError> {
    let mut values = parts.headers.get_all(DPOP).iter();
    let (Some(header_value), None) = (values.next(), values.next()) else { return Err(DpopError::MissingOrRepeated) };
    let text = header_value.to_str().map_err(|_| DpopError::Malformed)?;
    DpopProof::parse(text, realm, parts.method.as_str(), parts.uri.path(), access_token)
}

/// Adds the nonce that the sender's next proof must contain to a response's headers (RFC 9449 §8).
pub(crate) fn set_nonce(headers: &mut HeaderMap, nonce: DpopNonce) {
    if let Ok(value) = HeaderValue::try_from(nonce.to_string()) {
        headers.insert("dpop-nonce", value);
    }
}
