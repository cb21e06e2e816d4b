//! Proof Key for Code Exchange (RFC 7636). Only the S256 method is supported.

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use subtle::ConstantTimeEq;

/// Returns whether `text` is a well-formed challenge or verifier: 43 to 128 unreserved characters (§4.1, §4.2).
pub(crate) fn is_well_formed(text: &str) -> bool {
    let is_unreserved = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'.' | b'_' | b'~');
    (43..=128).contains(&text.len()) && text.bytes().all(is_unreserved)
}

/// Returns whether the challenge was derived from this verifier (§4.6).
pub(crate) fn verify(verifier: &str, challenge: &str) -> bool {
    let digest = digest(&SHA256, verifier.as_bytes());
    is_well_formed(verifier) && bool::from(BASE64_URL_SAFE_NO_PAD.encode(digest).as_bytes().ct_eq(challenge.as_bytes()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn challenges_and_verifiers_have_43_to_128_unreserved_characters() {
        assert!(is_well_formed(&"a".repeat(43)) && is_well_formed(&"~".repeat(128)));
        for bad in ["a".repeat(42), "a".repeat(129), "=".repeat(43), "+".repeat(43), "ä".repeat(43), String::new()] {
            assert!(!is_well_formed(&bad), "{bad}");
        }
    }
}
