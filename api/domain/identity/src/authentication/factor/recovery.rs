//! Recovery codes, each of which can replace a second factor once.

use std::fmt;

use aws_lc_rs::hmac;
use raft_store_core::{AbortError, Read};
use zeroize::Zeroizing;

use crate::ids::{RealmId, UserId};
use crate::realms::realm::secrets::load_client_secret_key;

/// Separates this use of the realm's key from any other.
const PURPOSE: &[u8] = b"woad recovery codes v1";
/// The number of codes that a user receives.
const COUNT: usize = 10;
/// The length of a code in characters, which gives 80 bits.
pub(super) const LENGTH: usize = 16;
/// Crockford's base32, which has no two characters that look alike.
const ALPHABET: &[u8; 32] = b"0123456789abcdefghjkmnpqrstvwxyz";

/// A fresh set of recovery codes, to be shown once. `Debug` does not reveal them.
#[derive(Clone)]
pub struct RecoveryCodes(Zeroizing<Vec<String>>);

impl fmt::Debug for RecoveryCodes {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("RecoveryCodes")
    }
}

impl RecoveryCodes {
    /// Generates the codes from fresh random bytes.
    #[must_use]
    pub fn from_random(random: &[u8; COUNT * LENGTH]) -> Self {
        let to_char = |byte: &u8| ALPHABET.get(usize::from(byte % 32)).copied().map(char::from);
        Self(Zeroizing::new(random.chunks(LENGTH).map(|bytes| bytes.iter().filter_map(to_char).collect()).collect()))
    }

    /// Returns the codes formatted for display, in groups of four characters.
    #[must_use]
    pub fn reveal(&self) -> Vec<String> {
        let format_code =
            |code: &String| code.as_bytes().chunks(4).map(String::from_utf8_lossy).collect::<Vec<_>>().join("-");
        self.0.iter().map(format_code).collect()
    }

    /// Returns the hashes of the codes, as they are stored.
    pub(super) fn hashes(&self, read: &dyn Read, realm: &RealmId, user: UserId) -> Result<Vec<Vec<u8>>, AbortError> {
        self.0.iter().map(|code| hash_code(read, realm, user, code)).collect()
    }
}

/// Returns the stored form of a code that is in lower case and has no hyphens. The HMAC key is sealed, so a copy of the
/// data cannot be used to test guesses.
pub(super) fn hash_code(read: &dyn Read, realm: &RealmId, user: UserId, code: &str) -> Result<Vec<u8>, AbortError> {
    let to_canonical = |c| match c {
        'o' => '0',
        'i' | 'l' => '1',
        other => other,
    };
    let code: String = code.chars().map(to_canonical).collect();
    let key = hmac::Key::new(hmac::HMAC_SHA256, &load_client_secret_key(read, realm)?);
    Ok(hmac::sign(&key, &[PURPOSE, &user.0, code.as_bytes()].concat()).as_ref().to_vec())
}
