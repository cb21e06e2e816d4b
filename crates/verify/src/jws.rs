//! JWS signature verification and digests.

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use jsonwebtoken::jwk::Jwk;
use jsonwebtoken::{Algorithm, DecodingKey, Validation};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

/// A public key together with the only algorithm that it may be used with.
pub(crate) struct VerificationKey(DecodingKey, Algorithm);

/// Returns the SHA-256 of `bytes` in base64url.
pub(crate) fn sha256_base64url(bytes: &[u8]) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, bytes).as_ref())
}

/// Returns the SHA-256 of `bytes`, truncated to `length` bytes, in base64url.
pub(crate) fn truncated_sha256(bytes: &[u8], length: usize) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, bytes).as_ref().get(..length).unwrap_or_default())
}

/// Parses a JWS header. Returns `None` if it has critical parameters.
pub(crate) fn parse_header(text: &str) -> Option<Map<String, Value>> {
    let header: Map<String, Value> =
        serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(text.split('.').next()?).ok()?).ok()?;
    (!header.contains_key("crit")).then_some(header)
}

/// Returns the `iss` claim without verifying the signature. Use it only to select a verifier.
pub(crate) fn parse_unverified_issuer(text: &str) -> Option<String> {
    let claims: Value = serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(text.split('.').nth(1)?).ok()?).ok()?;
    claims.get("iss")?.as_str().map(str::to_owned)
}

impl VerificationKey {
    /// Creates a key, or returns `None` if the JWK is not a public key for this algorithm.
    pub(crate) fn new(jwk: &Jwk, algorithm: &Value) -> Option<Self> {
        let name = algorithm.as_str().filter(|name| !name.starts_with("HS"))?;
        let key = DecodingKey::from_jwk(jwk).ok()?;
        let algorithm = name.parse::<Algorithm>().ok()?;
        (key.family() == algorithm.family()).then_some(Self(key, algorithm))
    }

    /// Returns the claims if this key signed them. The claims themselves are not validated.
    pub(crate) fn verify<T: DeserializeOwned>(&self, text: &str) -> Option<T> {
        let mut validation = Validation::new(self.1);
        validation.validate_exp = false;
        validation.validate_nbf = false;
        validation.validate_aud = false;
        validation.required_spec_claims.clear();
        jsonwebtoken::decode(text, &self.0, &validation).ok().map(|data| data.claims)
    }
}
