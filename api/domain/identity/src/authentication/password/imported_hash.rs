//! Password hashes from other servers: bcrypt, PBKDF2, SHA-crypt, and the digests of LDAP directories. They are only
//! verified, never created, and are replaced at the first sign-in.

use std::num::NonZeroU32;

use aws_lc_rs::{digest, pbkdf2};
use base64::Engine as _;
use base64::alphabet::{BCRYPT, STANDARD};
use base64::engine::{DecodePaddingMode, GeneralPurpose, GeneralPurposeConfig};
use md5::{Digest as _, Md5};
use sha_crypt::{PasswordVerifier as _, ShaCrypt};
use subtle::ConstantTimeEq as _;
use zeroize::Zeroizing;

const LENIENT: GeneralPurposeConfig = GeneralPurposeConfig::new()
    .with_decode_padding_mode(DecodePaddingMode::Indifferent)
    .with_decode_allow_trailing_bits(true);
const BASE64: GeneralPurpose = GeneralPurpose::new(&STANDARD, LENIENT);
const BCRYPT_BASE64: GeneralPurpose = GeneralPurpose::new(&BCRYPT, LENIENT);

/// The highest accepted cost for each algorithm, which takes about a second. Keycloak's costliest default is that of
/// PBKDF2 with SHA-1.
const MAX_BCRYPT_COST: u32 = 13;
const MAX_ITERATIONS: u32 = 1_300_000;
const MAX_SHA512_ITERATIONS: u32 = 600_000;
const MAX_CRYPT_ROUNDS: u32 = 700_000;
/// The number of password bytes that bcrypt uses.
const BCRYPT_BYTES: usize = 72;
/// The minimum and maximum number of bytes of PBKDF2's output that are compared. Each block after the first costs as
/// much again and proves nothing more.
const COMPARED_BYTES: (usize, usize) = (16, 20);

/// A parsed password hash from another server.
pub(super) enum ImportedHash<'a> {
    Bcrypt {
        cost: u32,
        salt: [u8; 16],
        hash: Vec<u8>,
    },
    Pbkdf2 {
        algorithm: pbkdf2::Algorithm,
        iterations: NonZeroU32,
        salt: Vec<u8>,
        hash: Vec<u8>,
    },
    ShaCrypt(&'a str),
    /// A single digest of password and salt. An `algorithm` of `None` means MD5.
    Digest {
        algorithm: Option<&'static digest::Algorithm>,
        salt: Vec<u8>,
        hash: Vec<u8>,
    },
}

/// Splits off the scheme that LDAP writes before a hash, such as `{SSHA}`. Returns the scheme in upper case, and the
/// rest.
pub(super) fn split_scheme(text: &str) -> (String, &str) {
    let split = text.strip_prefix('{').and_then(|rest| rest.split_once('}'));
    split.map_or((String::new(), text), |(scheme, rest)| (scheme.to_ascii_uppercase().replace('_', "-"), rest))
}

impl<'a> ImportedHash<'a> {
    /// Parses a hash. Returns `None` if it is of an unsupported kind, malformed, or too expensive.
    pub(super) fn parse(text: &'a str) -> Option<Self> {
        let (scheme, rest) = split_scheme(text);
        let parts: Vec<&str> = rest.split('$').collect();
        match (scheme.as_str(), parts.as_slice()) {
            ("" | "CRYPT" | "BCRYPT", ["", "2a" | "2b" | "2y", cost, combined]) if combined.len() == 53 => {
                Some(Self::Bcrypt {
                    cost: cost.parse().ok().filter(|cost| (4..=MAX_BCRYPT_COST).contains(cost))?,
                    salt: BCRYPT_BASE64.decode(combined.get(..22)?).ok()?.try_into().ok()?,
                    hash: BCRYPT_BASE64.decode(combined.get(22..)?).ok().filter(|hash| hash.len() == 23)?,
                })
            }
            ("" | "CRYPT", ["", kind @ ("5" | "6"), middle @ .., hash]) => {
                let rounds = match middle {
                    [_salt] => 0,
                    [rounds, _salt] => rounds.strip_prefix("rounds=")?.parse().ok()?,
                    _ => return None,
                };
                (rounds <= MAX_CRYPT_ROUNDS && hash.len() == if *kind == "5" { 43 } else { 86 })
                    .then_some(Self::ShaCrypt(rest))
            }
            ("", ["", name, iterations, salt, hash]) => {
                Self::parse_pbkdf2(&name.to_ascii_uppercase(), iterations.trim_start_matches("i="), salt, hash)
            }
            (name, [iterations, salt, hash]) => Self::parse_pbkdf2(name, iterations, salt, hash),
            (name, [combined]) => Self::parse_digest(name, combined),
            _ => None,
        }
    }

    fn parse_pbkdf2(name: &str, iterations: &str, salt: &str, hash: &str) -> Option<Self> {
        let (algorithm, max_iterations) = match name {
            "PBKDF2" | "PBKDF2-SHA1" => (pbkdf2::PBKDF2_HMAC_SHA1, MAX_ITERATIONS),
            "PBKDF2-SHA256" => (pbkdf2::PBKDF2_HMAC_SHA256, MAX_ITERATIONS),
            "PBKDF2-SHA512" => (pbkdf2::PBKDF2_HMAC_SHA512, MAX_SHA512_ITERATIONS),
            _ => return None,
        };
        // OpenLDAP writes a dot for the plus sign.
        let decode_base64 = |text: &str| BASE64.decode(text.replace('.', "+")).ok();
        let mut hash = decode_base64(hash).filter(|hash| hash.len() >= COMPARED_BYTES.0)?;
        hash.truncate(COMPARED_BYTES.1);
        let iterations =
            iterations.parse().ok().filter(|iterations: &NonZeroU32| iterations.get() <= max_iterations)?;
        Some(Self::Pbkdf2 { algorithm, iterations, salt: decode_base64(salt)?, hash })
    }

    fn parse_digest(name: &str, combined: &str) -> Option<Self> {
        let algorithm = match name {
            "MD5" | "SMD5" => None,
            "SHA" | "SSHA" => Some(&digest::SHA1_FOR_LEGACY_USE_ONLY),
            "SHA256" | "SSHA256" => Some(&digest::SHA256),
            "SHA384" | "SSHA384" => Some(&digest::SHA384),
            "SHA512" | "SSHA512" => Some(&digest::SHA512),
            _ => return None,
        };
        let combined = BASE64.decode(combined).ok()?;
        let (hash, salt) = combined.split_at_checked(algorithm.map_or(16, digest::Algorithm::output_len))?;
        Some(Self::Digest { algorithm, salt: salt.to_vec(), hash: hash.to_vec() })
    }

    /// Returns whether verification is so fast that the response time would reveal that the account exists.
    pub(super) const fn is_fast(&self) -> bool {
        matches!(self, Self::Digest { .. } | Self::ShaCrypt(_))
    }

    /// Returns whether a match proves the whole password, including where it ends.
    pub(super) const fn covers(&self, password: &[u8]) -> bool {
        !matches!(self, Self::Bcrypt { .. }) || password.len() < BCRYPT_BYTES
    }

    /// Returns whether this is the hash of the password, exactly as it was typed.
    pub(super) fn verify(&self, password: &[u8]) -> bool {
        match self {
            Self::Bcrypt { cost, salt, hash } => {
                let terminated =
                    Zeroizing::new(password.iter().copied().chain([0]).take(BCRYPT_BYTES).collect::<Vec<u8>>());
                let [computed @ .., _] = bcrypt::bcrypt(*cost, *salt, &terminated);
                computed.ct_eq(hash).into()
            }
            Self::Pbkdf2 { algorithm, iterations, salt, hash } => {
                pbkdf2::verify(*algorithm, *iterations, salt, password, hash).is_ok()
            }
            Self::ShaCrypt(text) => ShaCrypt::default().verify_password(password, *text).is_ok(),
            Self::Digest { algorithm, salt, hash } => {
                let salted = Zeroizing::new([password, salt].concat());
                match algorithm {
                    Some(algorithm) => digest::digest(algorithm, &salted).as_ref().ct_eq(hash).into(),
                    None => Md5::digest(salted.as_slice()).as_slice().ct_eq(hash).into(),
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use base64::Engine as _;
    use proptest::prelude::*;

    use super::{BCRYPT_BASE64, BCRYPT_BYTES};
    use crate::authentication::password::{PasswordHash, PasswordVerification, verify};

    /// Hashes of `pässword`, created by libxcrypt and Python's hashlib.
    const IMPORTED_HASHES: &[&str] = &[
        "$2a$04$abcdefghijklmnopqrstuum174eFeoTj0DHmtuueFaS3Wde4P7wHG",
        "{CRYPT}$5$saltsalt$rQBvFGQx3u6doxkk7cvWbhhnhS2qa1.FI.tt6NGFH66",
        "{crypt}$6$rounds=1000$saltsalt$GRg0cJEHso4LJZYmvs6cl1YziCrkl3pvdLeF58R.fERGV/fOgD8w6F4Ljko0wttVnHPN.v.Sy4JUmYierjxw6/",
        "$pbkdf2-sha1$i=10$c2FsdHNhbHQ=$q8v0i2nYII+IJF3AQgWeJ/lo5PVvSRKgJkShISqH2/en5nWNakTIzFKvws4KkeF6bH3UjD/CMwFaL6T8cWGUmA==",
        "$pbkdf2-sha512$i=10$c2FsdHNhbHQ=$jWh0w7qWCuHLxNPNwGVOVS2Y7BYM5apx1+vFbXFk3Ro=",
        "{PBKDF2-SHA256}10$c2FsdHNhbHQ$Ft540rdVQ6zSrIEudtf/3gls76r4tR5dG.Cwu3Xmqxo",
        "{SSHA}0IWXldXFVZ7t3Labg0KrWqyxprtzYWx0c2FsdA==",
        "{SHA}I7dElEdfX4dJgLdnbVEeI9iG2mQ=",
        "{SSHA256}/AJOdwZqq+lNlMip8fPwf7IsnZG4+46O05qOwdf0kqlzYWx0c2FsdA==",
        "{SMD5}bJXRwcM9V0QWiAEmQ0ADtXNhbHRzYWx0",
    ];

    #[test]
    fn password_that_bcrypt_truncates_is_not_rehashed() {
        for (length, typed_suffix, needs_rehash) in [(71, "", true), (72, "", false), (72, "typo", false)] {
            let password = "p".repeat(length);
            let terminated: Vec<u8> = password.bytes().chain([0]).take(BCRYPT_BYTES).collect();
            let [digest @ .., _] = bcrypt::bcrypt(4, [0; 16], &terminated);
            let encoded = [BCRYPT_BASE64.encode([0; 16]), BCRYPT_BASE64.encode(digest)].concat().replace('=', "");
            let hash = PasswordHash::parse(&format!("$2a$04${encoded}")).unwrap();
            assert_eq!(verify(&hash, &(password + typed_suffix)), PasswordVerification { matches: true, needs_rehash });
        }
    }

    #[test]
    fn foreign_hashes_verify_their_password_and_need_a_rehash() {
        for text in IMPORTED_HASHES {
            let hash = PasswordHash::parse(text).unwrap();
            assert_eq!(verify(&hash, "pässword"), PasswordVerification { matches: true, needs_rehash: true }, "{text}");
            assert!(!verify(&hash, "password").matches, "{text}");
        }
    }

    #[test]
    fn keycloaks_costliest_default_is_accepted_and_nothing_costlier() {
        let build_hash = |kind: &str, iterations: u32| format!("${kind}$i={iterations}$c2FsdA${}", "A".repeat(86));
        assert!(PasswordHash::parse(&build_hash("pbkdf2-sha1", 1_300_000)).is_ok());
        for bad in [
            build_hash("pbkdf2-sha1", 1_300_001),
            build_hash("pbkdf2-sha512", 600_001),
            build_hash("pbkdf2-sha256", 0),
            format!("$2a$14${}", ".".repeat(53)),
            format!("$6$rounds=700001$salt${}", ".".repeat(86)),
            "$pbkdf2-sha256$i=1$c2FsdA$".to_owned(),
            "{SSHA}".to_owned(),
            "{CRYPT}*".to_owned(),
            "{SASL}mira@EXAMPLE.ORG".to_owned(),
            "password".to_owned(),
        ] {
            assert!(PasswordHash::parse(&bad).is_err(), "{bad}");
        }
    }

    proptest! {
        #[test]
        fn parsing_never_panics(text in "(\\{SSHA\\}|\\{CRYPT\\}|\\$2a\\$04\\$|\\$6\\$)[ä$./A-Z]{0,90}") {
            let _ = super::ImportedHash::parse(&text).map(|hash| hash.verify(b""));
        }
    }
}
