//! Token IDs. A `jti` encodes the revision at which the token was issued, and its grant.
//!
//! The text form, version 1, has only URL-safe characters:
//!
//! ```text
//! w1.<revision>.<grant>.<random>
//! ```
//!
//! - `revision`: the revision of the state that the token was issued from, in lower-case hexadecimal without leading
//!   zeros. A realm that was restored alone or moved adds its [offset](crate::realms::realm::RestoreMark).
//! - `grant`: `0`, or the grant's 128-bit ID in base64url (22 characters).
//! - `random`: 128 fresh bits in base64url (22 characters). On a restored or recovered cluster, the first 32 are its
//!   [tag](crate::restore::IncarnationTag). In such a realm, the next 32 are the realm's tag.
//!
//! A token is active only if its revision is at least that of every "not before" marker that applies to it. A marker's
//! revision is that of the revoking commit, and a state at or above it has seen the revocation.

use std::fmt;

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{Revision, key_newtype};

const VERSION: &str = "w1";
const NO_GRANT: &str = "0";

/// The ID of a grant: a user's authorization of a client, one device flow, or one session. Refresh tokens and access
/// tokens are issued under it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct GrantId(pub [u8; 16]);

key_newtype!(GrantId);

impl GrantId {
    /// Parses the text form used in a `jti`.
    ///
    /// # Errors
    /// When the text is not in that form.
    pub fn parse(text: &str) -> Result<Self, InvalidJtiError> {
        decode_128_bits(text).map(Self)
    }
}

/// A token ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Jti {
    /// The revision at which the token was issued.
    pub revision: Revision,
    /// The token's grant. Client credentials tokens have none.
    pub grant_id: Option<GrantId>,
    /// Random bytes that make the ID unique and impossible to guess.
    pub random: [u8; 16],
}

/// The text is not a `jti` of this issuer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not a token id of this issuer")]
pub struct InvalidJtiError;

impl Jti {
    /// Parses the text form that [`fmt::Display`] writes. Every other form is rejected.
    ///
    /// # Errors
    /// When the text is not in that form.
    pub fn parse(text: &str) -> Result<Self, InvalidJtiError> {
        let mut parts = text.split('.');
        let (Some(VERSION), Some(revision), Some(grant), Some(random), None) =
            (parts.next(), parts.next(), parts.next(), parts.next(), parts.next())
        else {
            return Err(InvalidJtiError);
        };
        let jti = Self {
            revision: Revision(u64::from_str_radix(revision, 16).map_err(|_| InvalidJtiError)?),
            grant_id: if grant == NO_GRANT { None } else { Some(GrantId(decode_128_bits(grant)?)) },
            random: decode_128_bits(random)?,
        };
        if jti.to_string() == text { Ok(jti) } else { Err(InvalidJtiError) }
    }
}

fn decode_128_bits(text: &str) -> Result<[u8; 16], InvalidJtiError> {
    let bytes = BASE64_URL_SAFE_NO_PAD.decode(text).map_err(|_| InvalidJtiError)?;
    bytes.try_into().map_err(|_| InvalidJtiError)
}

impl fmt::Display for Jti {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{VERSION}.{:x}.", self.revision.0)?;
        match &self.grant_id {
            Some(GrantId(grant)) => write_128_bits(f, grant)?,
            None => f.write_str(NO_GRANT)?,
        }
        f.write_str(".")?;
        write_128_bits(f, &self.random)
    }
}

fn write_128_bits(f: &mut fmt::Formatter<'_>, bits: &[u8; 16]) -> fmt::Result {
    let mut text = [0; 22];
    BASE64_URL_SAFE_NO_PAD.encode_slice(bits, &mut text).map_err(|_| fmt::Error)?;
    f.write_str(str::from_utf8(&text).map_err(|_| fmt::Error)?)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn text_form_is_stable() {
        let jti = Jti { revision: Revision(0x2a), grant_id: None, random: [0xff; 16] };
        assert_eq!(jti.to_string(), "w1.2a.0._____________________w");
        let jti = Jti { grant_id: Some(GrantId([0; 16])), ..jti };
        assert_eq!(jti.to_string(), "w1.2a.AAAAAAAAAAAAAAAAAAAAAA._____________________w");
    }

    #[test]
    fn other_text_is_rejected() {
        let random = "_____________________w";
        for bad in [
            String::new(),
            "7a2c6ff6-7d54-4a4b-9b1f-0e1c9b1a2d3e".to_owned(),
            format!("w2.1.0.{random}"),
            format!("w1.01.0.{random}"),
            format!("w1.2A.0.{random}"),
            format!("w1.+1.0.{random}"),
            format!("w1.11111111111111111.0.{random}"),
            format!("w1..0.{random}"),
            format!("w1.1.00.{random}"),
            format!("w1.1.0.{random}."),
            "w1.1.0._____________________x".to_owned(),
            "w1.1.0.____".to_owned(),
        ] {
            assert_eq!(Jti::parse(&bad), Err(InvalidJtiError), "{bad}");
        }
    }

    proptest! {
        #[test]
        fn text_form_round_trips(
            revision: u64, grant in proptest::option::of(any::<[u8; 16]>()), random: [u8; 16],
        ) {
            let jti = Jti { revision: Revision(revision), grant_id: grant.map(GrantId), random };
            prop_assert_eq!(Jti::parse(&jti.to_string()), Ok(jti));
        }

        #[test]
        fn each_id_has_only_one_text_form(text in "w1\\.[0-9a-f]{1,17}\\.[0A-Za-z_-]{1,22}\\.[0-9A-Za-z_-]{22}") {
            if let Ok(jti) = Jti::parse(&text) {
                prop_assert_eq!(jti.to_string(), text);
            }
        }
    }
}
