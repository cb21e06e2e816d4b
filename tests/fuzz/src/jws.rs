//! Signs arbitrary headers and claims, so that a target reaches the checks that follow a valid signature.

use std::sync::OnceLock;

use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use serde_json::Value;

use crate::fixture::ES256;

/// The public key that verifies the signatures, as a JWK.
pub(crate) const PUBLIC_KEY: &str = ES256.1;

/// Returns a JWS that is signed with ES256, whatever its header says.
pub(crate) fn sign(header: &str, claims: &str) -> String {
    static KEY: OnceLock<EcdsaKeyPair> = OnceLock::new();
    let key = KEY.get_or_init(|| EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, ES256.0).unwrap());
    let input = format!("{}.{}", BASE64_URL_SAFE_NO_PAD.encode(header), BASE64_URL_SAFE_NO_PAD.encode(claims));
    let signature = key.sign(&SystemRandom::new(), input.as_bytes()).unwrap();
    format!("{input}.{}", BASE64_URL_SAFE_NO_PAD.encode(signature))
}

/// Returns the same JWS with a signature that no key made.
pub(crate) fn forge(jws: &str) -> String {
    format!("{}.{}", jws.rsplit_once('.').unwrap().0, "Q".repeat(86))
}

/// Parses an accepted header or claims set. Returns `None` if it has no `Value` form, which can happen because a member
/// that the parser ignores may hold a number of any size.
pub(crate) fn parse_json(text: &str) -> Option<Value> {
    serde_json::from_str(text).ok()
}

/// Returns a claim that is a string or an array as a list.
pub(crate) fn as_list(claim: &Value) -> &[Value] {
    claim.as_array().map_or(std::slice::from_ref(claim), Vec::as_slice)
}
