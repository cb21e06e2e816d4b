//! The public keys that backups are encrypted for.

use std::fmt;
use std::str::FromStr;

use aws_lc_rs::aead::Aad;
use aws_lc_rs::agreement::{EphemeralPrivateKey, UnparsedPublicKey, X25519, agree_ephemeral};
use aws_lc_rs::rand::SystemRandom;
use bech32::primitives::decode::CheckedHrpstring;
use bech32::{Bech32, Hrp};

use super::{FileKey, TAG_BYTES, derive_key, key_wrap_nonce, new_cipher};
use crate::key::CryptoError;

const PREFIX: Hrp = Hrp::parse_unchecked("age");
pub(super) const SECRET_KEY_PREFIX: &str = "age-secret-key-";

/// An age public key, `age1…`. The holder of the matching secret key can decrypt data that is encrypted for it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct AgeRecipient(pub(super) [u8; 32]);

/// The text is not a valid recipient.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AgeRecipientError {
    /// The text is a secret key, which the error does not repeat.
    #[error("this is a secret key; specify its public key, age1…, which `age-keygen -y` prints")]
    SecretKey,
    /// The text is a key of an unsupported type.
    #[error("{0:?} is not a supported recipient for backups; generate one with `age-keygen` (it starts with age1)")]
    UnsupportedType(String),
    /// The checksum does not match.
    #[error("{0:?} is mistyped or incomplete: its checksum does not match")]
    ChecksumMismatch(String),
}

impl AgeRecipient {
    /// Wraps the file key, and returns the ephemeral share and the wrapped key for a stanza.
    pub(super) fn wrap_file_key(&self, file_key: &FileKey) -> Result<([u8; 32], Vec<u8>), CryptoError> {
        let ephemeral = EphemeralPrivateKey::generate(&X25519, &SystemRandom::new())?;
        let mut share = [0; 32];
        share.copy_from_slice(ephemeral.compute_public_key()?.as_ref());
        let peer = UnparsedPublicKey::new(&X25519, self.0);
        let key = agree_ephemeral(ephemeral, peer, CryptoError, |secret| self.derive_wrap_key(secret, &share))?;
        let mut body = Vec::with_capacity(file_key.len() + TAG_BYTES);
        body.extend_from_slice(file_key.as_ref());
        new_cipher(&key)?.seal_in_place_append_tag(key_wrap_nonce(), Aad::empty(), &mut body)?;
        Ok((share, body))
    }

    pub(super) fn derive_wrap_key(
        &self,
        secret: &[u8],
        share: &[u8],
    ) -> Result<zeroize::Zeroizing<[u8; 32]>, CryptoError> {
        derive_key(secret, &[share, &self.0].concat(), b"age-encryption.org/v1/X25519")
    }
}

impl FromStr for AgeRecipient {
    type Err = AgeRecipientError;

    fn from_str(text: &str) -> Result<Self, AgeRecipientError> {
        // Email clients wrap long lines, and some keyboards capitalise the first letter.
        let normalized = text.chars().filter(|character| !character.is_whitespace()).collect::<String>().to_lowercase();
        if normalized.contains(SECRET_KEY_PREFIX) {
            return Err(AgeRecipientError::SecretKey);
        }
        // Other recipient types have a longer prefix that also ends with a 1: age1yubikey1…, age1pq1….
        let is_x25519 = normalized.strip_prefix("age1").is_some_and(|data| !data.contains('1'));
        if !is_x25519 {
            return Err(AgeRecipientError::UnsupportedType(text.trim().to_owned()));
        }
        // The padding rule is that of BIP 173, which age follows: shorter than one symbol, and all zero.
        let checked = CheckedHrpstring::new::<Bech32>(&normalized)
            .ok()
            .filter(|checked| checked.validate_segwit_padding().is_ok());
        let bytes = checked.and_then(|checked| checked.byte_iter().collect::<Vec<u8>>().try_into().ok());
        bytes.map(Self).ok_or_else(|| AgeRecipientError::ChecksumMismatch(text.trim().to_owned()))
    }
}

impl fmt::Display for AgeRecipient {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        bech32::encode_lower_to_fmt::<Bech32, _>(f, PREFIX, &self.0).map_err(|_| fmt::Error)
    }
}

impl fmt::Debug for AgeRecipient {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}
