//! Time-based one-time passwords (RFC 6238): HMAC-SHA-1, six digits, 30 seconds. These parameters are not configurable,
//! because the most common apps use them regardless of what a QR code specifies.

use std::fmt;

use aws_lc_rs::hmac;
use data_encoding::BASE32_NOPAD;
use raft_store_core::Timestamp;
use subtle::ConstantTimeEq as _;
use url::form_urlencoded::byte_serialize;
use zeroize::Zeroizing;

/// The number of digits in a code.
pub(super) const DIGITS: usize = 6;
/// The length of a time step, in ms.
const STEP_MS: u64 = 30_000;
/// Maximum length of each name in a QR code, in characters. Longer names make the image too dense for a camera.
const MAX_NAME_CHARS: usize = 48;

/// The secret that is shared with an authenticator app. `Debug` does not reveal it.
#[derive(Clone, PartialEq, Eq)]
pub struct TotpSecret(pub(super) Zeroizing<Vec<u8>>);

impl fmt::Debug for TotpSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Seed")
    }
}

impl TotpSecret {
    /// Creates a secret from fresh random bytes, of the length that RFC 4226 §4 recommends.
    #[must_use]
    pub fn from_random(random: &[u8; 20]) -> Self {
        Self(Zeroizing::new(random.to_vec()))
    }

    /// Returns the secret in base32, as users type it into an app.
    #[must_use]
    pub fn reveal(&self) -> String {
        BASE32_NOPAD.encode(&self.0)
    }

    /// Returns the `otpauth` URI for the QR code. Apps list the entry under `issuer` and `account`.
    #[must_use]
    pub fn provisioning_uri(&self, issuer: &str, account: &str) -> String {
        // A colon separates the two names, even when it is encoded. Some apps show a `+` literally.
        let encode_name = |name: &str| {
            let name: String = name.chars().take(MAX_NAME_CHARS).map(|c| if c == ':' { ' ' } else { c }).collect();
            byte_serialize(name.as_bytes()).collect::<String>().replace('+', "%20")
        };
        let issuer = encode_name(issuer);
        format!("otpauth://totp/{issuer}:{}?secret={}&issuer={issuer}", encode_name(account), self.reveal())
    }

    /// Computes the code of a time step (RFC 4226 §5.3).
    pub(super) fn code(&self, step: u64) -> String {
        let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &self.0);
        let tag = hmac::sign(&key, &step.to_be_bytes());
        let offset = usize::from(tag.as_ref().last().copied().unwrap_or_default() & 0x0f);
        let number = tag.as_ref().iter().skip(offset).take(4).fold(0_u32, |sum, byte| sum << 8 | u32::from(*byte));
        format!("{:0DIGITS$}", (number & 0x7fff_ffff) % 1_000_000)
    }

    /// Returns the latest time step that has this code, among the current step and its two neighbours. The window
    /// allows for clock skew and typing time.
    pub(super) fn find_step(&self, code: &str, now: Timestamp) -> Option<u64> {
        let current = step_at(now);
        let steps = current.saturating_sub(1)..=current.saturating_add(1);
        steps.filter(|step| self.code(*step).as_bytes().ct_eq(code.as_bytes()).into()).max()
    }
}

/// Returns the time step of a timestamp.
pub(super) const fn step_at(now: Timestamp) -> u64 {
    now.0 / STEP_MS
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The last six digits of the values for SHA-1 in RFC 6238, appendix B.
    #[test]
    fn codes_match_the_rfc_6238_test_vectors() {
        let secret = TotpSecret::from_random(b"12345678901234567890");
        for (seconds, code) in
            [(59, "287082"), (1_111_111_109, "081804"), (1_234_567_890, "005924"), (20_000_000_000, "353130")]
        {
            assert_eq!(secret.code(step_at(Timestamp(seconds * 1000))), code);
        }
    }

    #[test]
    fn code_is_accepted_one_step_before_and_after_its_own() {
        let secret = TotpSecret::from_random(&[7; 20]);
        let matched_steps =
            [98, 99, 100, 101, 102].map(|step| secret.find_step(&secret.code(step), Timestamp(100 * STEP_MS)));
        assert_eq!(matched_steps, [None, Some(99), Some(100), Some(101), None]);
    }

    #[test]
    fn totp_uri_has_the_issuer_and_omits_the_algorithm() {
        let uri = TotpSecret::from_random(&[0; 20]).provisioning_uri("CMS: Genève & co", "a+b@c");
        let issuer = "CMS%20%20Gen%C3%A8ve%20%26%20co";
        let secret = "A".repeat(32);
        assert_eq!(uri, format!("otpauth://totp/{issuer}:a%2Bb%40c?secret={secret}&issuer={issuer}"));
    }
}
