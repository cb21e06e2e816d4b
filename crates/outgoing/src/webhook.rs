//! Webhook signatures.

use aws_lc_rs::hmac::{HMAC_SHA256, Key, sign};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;

/// Computes the `webhook-signature` header according to the Standard Webhooks specification (version 1.0), over the ID,
/// the timestamp in seconds and the body.
#[must_use]
pub fn sign_webhook(key: &[u8], id: &str, seconds: u64, body: &[u8]) -> String {
    let signed = [id.as_bytes(), b".", seconds.to_string().as_bytes(), b".", body].concat();
    format!("v1,{}", BASE64_STANDARD.encode(sign(&Key::new(HMAC_SHA256, key), &signed)))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Uses the example from the specification's reference libraries.
    #[test]
    fn signature_matches_the_reference_libraries() {
        let key = BASE64_STANDARD.decode("MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw").unwrap();
        let signed = sign_webhook(&key, "msg_p5jXN8AQM9LWM0D4loKWxJek", 1_614_265_330, br#"{"test": 2432232314}"#);
        assert_eq!(signed, "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE=");
    }
}
