//! Signatures and digests.

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use jsonwebtoken::jwk::Jwk;
use jsonwebtoken::{Algorithm, DecodingKey, Validation};
use serde::de::DeserializeOwned;
use serde_json::{Map, Value};

/// A public key, and the one algorithm that it is used with.
pub(crate) struct Key(DecodingKey, Algorithm);

/// SHA-256 in base64url, cut to so many bytes.
pub(crate) fn hashed(bytes: &[u8], length: usize) -> String {
    BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, bytes).as_ref().get(..length).unwrap_or_default())
}

/// The header, unless it has parameters that must be understood.
pub(crate) fn header(text: &str) -> Option<Map<String, Value>> {
    let header: Map<String, Value> =
        serde_json::from_slice(&BASE64_URL_SAFE_NO_PAD.decode(text.split('.').next()?).ok()?).ok()?;
    (!header.contains_key("crit")).then_some(header)
}

impl Key {
    /// `None`: it is no public key for this algorithm.
    pub(crate) fn new(jwk: &Jwk, algorithm: &Value) -> Option<Self> {
        let name = algorithm.as_str().filter(|name| !name.starts_with("HS"))?;
        let (key, algorithm) = (DecodingKey::from_jwk(jwk).ok()?, name.parse::<Algorithm>().ok()?);
        (key.family() == algorithm.family()).then_some(Self(key, algorithm))
    }

    /// The claims, if this key has signed them. None of them is checked.
    pub(crate) fn signed<T: DeserializeOwned>(&self, text: &str) -> Option<T> {
        let mut validation = Validation::new(self.1);
        (validation.validate_exp, validation.validate_nbf, validation.validate_aud) = (false, false, false);
        validation.required_spec_claims.clear();
        jsonwebtoken::decode(text, &self.0, &validation).ok().map(|data| data.claims)
    }
}
