//! Test helpers: a client's signing key, and the JWTs it signs.

use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::{Value, json};

pub(crate) struct ClientKey {
    pair: EcdsaKeyPair,
    pub(crate) jwk: Value,
}

impl ClientKey {
    pub(crate) fn new() -> Self {
        let pair = EcdsaKeyPair::generate(&ECDSA_P256_SHA256_FIXED_SIGNING).unwrap();
        let (x, y) = pair.public_key().as_ref()[1..].split_at(32);
        let to_base64url = |bytes| BASE64_URL_SAFE_NO_PAD.encode(bytes);
        let jwk = json!({"crv": "P-256", "kty": "EC", "x": to_base64url(x), "y": to_base64url(y)});
        Self { pair, jwk }
    }

    /// Signs a JWT with this key, whatever algorithm its header specifies.
    pub(crate) fn sign(&self, header: &Value, claims: &Value) -> String {
        let signed = [header, claims].map(|part| BASE64_URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
        let signature = self.pair.sign(&SystemRandom::new(), signed.as_bytes()).unwrap();
        format!("{signed}.{}", BASE64_URL_SAFE_NO_PAD.encode(signature))
    }
}

/// Merges `overrides` into a JSON object; a `null` value removes the field.
pub(crate) fn merge_json(mut object: Value, overrides: &Value) -> Value {
    let fields = object.as_object_mut().unwrap();
    fields.extend(overrides.as_object().unwrap().clone());
    fields.retain(|_, value| !value.is_null());
    object
}
