//! Opaque tokens: 256 random bits that are shown once and stored as their SHA-256 hash.
//!
//! The hash needs no key and no salt, because the token is unpredictable: an attacker cannot guess what to hash.

use std::fmt;

use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::key_newtype;
use zeroize::Zeroizing;

/// The number of random bytes in a token.
pub const OPAQUE_TOKEN_LEN: usize = 32;
/// The number of characters in a token's text.
const TEXT_LEN: usize = 43;

/// A token to be shown to its recipient. It cannot be printed by accident.
#[derive(Clone)]
pub struct OpaqueToken(Zeroizing<String>);

impl OpaqueToken {
    /// Creates a token from fresh random bytes.
    #[must_use]
    pub fn from_random(random: &[u8; OPAQUE_TOKEN_LEN]) -> Self {
        Self(Zeroizing::new(BASE64_URL_SAFE_NO_PAD.encode(random)))
    }

    /// Returns the token's text, to show it to its recipient.
    #[must_use]
    pub fn reveal(&self) -> &str {
        &self.0
    }

    /// Returns the hash under which the token is stored.
    #[must_use]
    pub fn hash(&self) -> TokenHash {
        TokenHash::digest(self.reveal().as_bytes())
    }
}

impl fmt::Debug for OpaqueToken {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("OpaqueToken")
    }
}

/// The SHA-256 hash of a token's text, which is all that the store knows of the token.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TokenHash([u8; 32]);

key_newtype!(TokenHash);

impl TokenHash {
    /// Hashes a presented token. Returns `None` if the text is not a well-formed token.
    #[must_use]
    pub fn from_presented(text: &str) -> Option<Self> {
        let is_base64url = |byte: u8| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'_');
        (text.len() == TEXT_LEN && text.bytes().all(is_base64url)).then(|| Self::digest(text.as_bytes()))
    }

    /// Reads a hash from the bytes in a record. Returns `None` if they hold no hash.
    pub(crate) fn from_stored(bytes: &[u8]) -> Option<Self> {
        bytes.try_into().map(Self).ok()
    }

    pub(crate) fn digest(bytes: &[u8]) -> Self {
        let mut out = [0; 32];
        out.copy_from_slice(digest(&SHA256, bytes).as_ref());
        Self(out)
    }

    /// Returns the bytes of the hash.
    #[must_use]
    pub const fn as_bytes(&self) -> &[u8; 32] {
        &self.0
    }
}

impl fmt::Debug for TokenHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("TokenHash")
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn token_is_found_by_its_text_and_is_redacted_in_debug_output() {
        let token = OpaqueToken::from_random(&[7; OPAQUE_TOKEN_LEN]);
        assert_eq!(TokenHash::from_presented(token.reveal()), Some(token.hash()));
        assert_eq!(format!("{token:?} {:?}", token.hash()), "OpaqueToken TokenHash");
    }

    proptest! {
        #[test]
        fn only_well_formed_text_is_hashed(text in ".{0,60}") {
            let is_well_formed = text.len() == TEXT_LEN && BASE64_URL_SAFE_NO_PAD.decode(&text).is_ok();
            prop_assert!(!is_well_formed || TokenHash::from_presented(&text).is_some());
            prop_assert!(TokenHash::from_presented(&text).is_none() || text.len() == TEXT_LEN);
        }
    }
}
