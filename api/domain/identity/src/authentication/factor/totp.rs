//! Time-based one-time passwords (RFC 6238): HMAC-SHA-1, six digits, 30 seconds. None of these can be chosen: the most common apps
//! use them whatever a QR code says.

use std::fmt;

use aws_lc_rs::hmac;
use data_encoding::BASE32_NOPAD;
use raft_store_core::Timestamp;
use subtle::ConstantTimeEq as _;
use url::form_urlencoded::byte_serialize;
use zeroize::Zeroizing;

/// Digits of a code.
pub(super) const DIGITS: usize = 6;
/// How long a code is shown, in ms.
const STEP_MS: u64 = 30_000;
/// Characters of each name in a QR code. With longer ones the picture gets too fine for a camera.
const MAX_NAME: usize = 48;

/// The secret that an app shares with us. Can't be printed by accident.
#[derive(Clone, PartialEq, Eq)]
pub struct Seed(pub(super) Zeroizing<Vec<u8>>);

impl fmt::Debug for Seed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Seed")
    }
}

impl Seed {
    /// From fresh random bytes, as many as RFC 4226 §4 recommends.
    #[must_use]
    pub fn from_random(random: &[u8; 20]) -> Self {
        Self(Zeroizing::new(random.to_vec()))
    }

    /// In base32, as people type it into an app.
    #[must_use]
    pub fn reveal(&self) -> String {
        BASE32_NOPAD.encode(&self.0)
    }

    /// What the QR code holds. Apps list the entry under `issuer` and `account`.
    #[must_use]
    pub fn uri(&self, issuer: &str, account: &str) -> String {
        // A colon separates the two names, also an encoded one. Some apps show a `+` as it is.
        let encoded = |name: &str| {
            let name: String = name.chars().take(MAX_NAME).map(|c| if c == ':' { ' ' } else { c }).collect();
            byte_serialize(name.as_bytes()).collect::<String>().replace('+', "%20")
        };
        let issuer = encoded(issuer);
        format!("otpauth://totp/{issuer}:{}?secret={}&issuer={issuer}", encoded(account), self.reveal())
    }

    /// The code of a time step (RFC 4226 §5.3).
    pub(super) fn code(&self, step: u64) -> String {
        let key = hmac::Key::new(hmac::HMAC_SHA1_FOR_LEGACY_USE_ONLY, &self.0);
        let tag = hmac::sign(&key, &step.to_be_bytes());
        let offset = usize::from(tag.as_ref().last().copied().unwrap_or_default() & 0x0f);
        let number = tag.as_ref().iter().skip(offset).take(4).fold(0_u32, |all, byte| all << 8 | u32::from(*byte));
        format!("{:0DIGITS$}", (number & 0x7fff_ffff) % 1_000_000)
    }

    /// The latest step whose code this is, of the present one and its two neighbours: clocks differ, and typing takes time.
    pub(super) fn step_of(&self, code: &str, now: Timestamp) -> Option<u64> {
        let present = step_at(now);
        let steps = present.saturating_sub(1)..=present.saturating_add(1);
        steps.filter(|step| self.code(*step).as_bytes().ct_eq(code.as_bytes()).into()).max()
    }
}

/// The time step of a moment.
pub(super) const fn step_at(now: Timestamp) -> u64 {
    now.0 / STEP_MS
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The last six digits of the values for SHA-1 in RFC 6238, appendix B.
    #[test]
    fn codes_are_those_of_the_standard() {
        let seed = Seed::from_random(b"12345678901234567890");
        for (seconds, code) in
            [(59, "287082"), (1_111_111_109, "081804"), (1_234_567_890, "005924"), (20_000_000_000, "353130")]
        {
            assert_eq!(seed.code(step_at(Timestamp(seconds * 1000))), code);
        }
    }

    #[test]
    fn a_code_counts_one_step_before_and_after_its_own() {
        let seed = Seed::from_random(&[7; 20]);
        let found = [98, 99, 100, 101, 102].map(|step| seed.step_of(&seed.code(step), Timestamp(100 * STEP_MS)));
        assert_eq!(found, [None, Some(99), Some(100), Some(101), None]);
    }

    #[test]
    fn c15_the_qr_code_names_the_organisation_and_no_algorithm() {
        let uri = Seed::from_random(&[0; 20]).uri("CMS: Genève & co", "a+b@c");
        let (issuer, secret) = ("CMS%20%20Gen%C3%A8ve%20%26%20co", "A".repeat(32));
        assert_eq!(uri, format!("otpauth://totp/{issuer}:a%2Bb%40c?secret={secret}&issuer={issuer}"));
    }
}
