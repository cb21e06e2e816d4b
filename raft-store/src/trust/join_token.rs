//! The join token that an operator copies to a new node.
//!
//! The format is `woad1.<token id>.<secret>.<CA pin>.<addresses>`: everything that a node needs to find the cluster, to
//! authenticate it, and to prove that it may join. The ID is in hex, and the rest in base64url without padding (RFC
//! 4648 §5); the addresses are `host:port`, separated by commas.

use std::fmt;
use std::str::FromStr;

use aws_lc_rs::constant_time;
use aws_lc_rs::digest::{SHA256, digest};
use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use data_encoding::HEXLOWER;
use zeroize::Zeroizing;

use super::address::PeerAddress;
use super::ca::CaPin;
use super::{FillRandom, random_bytes};

const VERSION: &str = "woad1";
/// Maximum number of addresses in a token, which bounds how many are tried in turn. A cluster has three to five
/// members, plus learners and members that are being moved.
pub const MAX_ADDRESSES: usize = 16;
/// Maximum size of a token: 16 addresses of maximum length in base64, plus the other parts.
pub const MAX_TOKEN_BYTES: usize = 8 * 1024;

/// Identifies a token in logs and in the audit chain. It is not secret.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct TokenId(pub [u8; 8]);

raft_store_core::key_newtype!(TokenId);

impl fmt::Display for TokenId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&HEXLOWER.encode(&self.0))
    }
}

impl fmt::Debug for TokenId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

impl FromStr for TokenId {
    type Err = ParseJoinTokenError;

    fn from_str(text: &str) -> Result<Self, ParseJoinTokenError> {
        let number = u64::from_str_radix(text, 16).map_err(|_| ParseJoinTokenError)?;
        let id = Self(number.to_be_bytes());
        if id.to_string() == text { Ok(id) } else { Err(ParseJoinTokenError) }
    }
}

/// A secret of 256 random bits. It is never printed, and is stored only as a hash.
#[derive(Clone)]
pub struct TokenSecret(Zeroizing<[u8; 32]>);

impl TokenSecret {
    /// Generates a new secret.
    #[must_use]
    pub fn generate(fill_random: FillRandom<'_>) -> Self {
        Self(Zeroizing::new(random_bytes(fill_random)))
    }

    /// Returns the raw secret, to be sent to the cluster.
    #[must_use]
    pub fn expose(&self) -> &[u8; 32] {
        &self.0
    }

    /// Creates a secret from received bytes. Returns `None` unless there are exactly 32.
    #[must_use]
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        let mut secret = Zeroizing::new([0; 32]);
        if bytes.len() != secret.len() {
            return None;
        }
        secret.copy_from_slice(bytes);
        Some(Self(secret))
    }

    /// Hashes the secret with SHA-256. It has 256 bits of entropy, so no slower hash is needed.
    pub(super) fn hash(&self) -> Vec<u8> {
        digest(&SHA256, self.0.as_ref()).as_ref().to_vec()
    }

    /// Compares the secret with a stored hash, in constant time.
    pub(super) fn matches(&self, hash: &[u8]) -> bool {
        constant_time::verify_slices_are_equal(&self.hash(), hash).is_ok()
    }
}

impl fmt::Debug for TokenSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("[redacted]")
    }
}

/// The text is not a join token. The error does not quote the text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("not a join token")]
pub struct ParseJoinTokenError;

/// A parsed join token.
#[derive(Clone, Debug)]
pub struct JoinToken {
    /// The token's ID.
    pub id: TokenId,
    /// The secret that authenticates the token.
    pub secret: TokenSecret,
    /// The pin of the CA that the cluster must present.
    pub pin: CaPin,
    /// The peer addresses of members: at least one, and at most [`MAX_ADDRESSES`].
    pub addresses: Vec<PeerAddress>,
}

impl JoinToken {
    /// Generates a new token. Returns `None` if there are no addresses, or too many.
    #[must_use]
    pub fn generate(pin: CaPin, addresses: Vec<PeerAddress>, fill_random: FillRandom<'_>) -> Option<Self> {
        let is_valid_count = (1..=MAX_ADDRESSES).contains(&addresses.len());
        is_valid_count.then(|| Self {
            id: TokenId(random_bytes(fill_random)),
            secret: TokenSecret::generate(fill_random),
            pin,
            addresses,
        })
    }

    /// Encodes the token as text. The result is a secret.
    #[must_use]
    pub fn to_text(&self) -> Zeroizing<String> {
        let addresses: Vec<String> = self.addresses.iter().map(ToString::to_string).collect();
        let secret = Zeroizing::new(URL_SAFE_NO_PAD.encode(self.secret.expose()));
        Zeroizing::new(format!(
            "{VERSION}.{}.{}.{}.{}",
            self.id,
            secret.as_str(),
            URL_SAFE_NO_PAD.encode(self.pin.0),
            URL_SAFE_NO_PAD.encode(addresses.join(",")),
        ))
    }
}

impl FromStr for JoinToken {
    type Err = ParseJoinTokenError;

    fn from_str(text: &str) -> Result<Self, ParseJoinTokenError> {
        if text.len() > MAX_TOKEN_BYTES {
            return Err(ParseJoinTokenError);
        }
        let mut parts = text.split('.');
        let mut next_part = || parts.next().ok_or(ParseJoinTokenError);
        if next_part()? != VERSION {
            return Err(ParseJoinTokenError);
        }
        let id = next_part()?;
        let secret = next_part()?;
        let pin = next_part()?;
        let addresses = next_part()?;
        if parts.next().is_some() {
            return Err(ParseJoinTokenError);
        }
        let decode = |text: &str| URL_SAFE_NO_PAD.decode(text).map(Zeroizing::new).map_err(|_| ParseJoinTokenError);
        let addresses = decode(addresses)?;
        let addresses = std::str::from_utf8(&addresses).map_err(|_| ParseJoinTokenError)?;
        let addresses =
            addresses.split(',').map(str::parse).collect::<Result<Vec<_>, _>>().map_err(|_| ParseJoinTokenError)?;
        if addresses.len() > MAX_ADDRESSES {
            return Err(ParseJoinTokenError);
        }
        Ok(Self {
            id: id.parse()?,
            secret: TokenSecret::from_bytes(&decode(secret)?).ok_or(ParseJoinTokenError)?,
            pin: CaPin(decode(pin)?.as_slice().try_into().map_err(|_| ParseJoinTokenError)?),
            addresses,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::trust::testing;

    fn token() -> JoinToken {
        let addresses = ["10.0.0.1:7000", "[::1]:7000", "node-3.example.org:7000"];
        let addresses = addresses.iter().map(|address| address.parse().unwrap()).collect();
        JoinToken::generate(testing::ca(1).pin(), addresses, &testing::fill).unwrap()
    }

    #[test]
    fn token_round_trips_through_text() {
        let token = token();
        let parsed: JoinToken = token.to_text().parse().unwrap();
        assert_eq!((parsed.id, parsed.pin, &parsed.addresses), (token.id, token.pin, &token.addresses));
        assert_eq!(parsed.secret.expose(), token.secret.expose());
    }

    #[test]
    fn only_the_exact_format_parses() {
        let text = token().to_text();
        let parts: Vec<&str> = text.split('.').collect();
        let replace_part = |index: usize, part: &str| {
            let mut parts = parts.clone();
            parts[index] = part;
            parts.join(".")
        };
        let too_many_addresses = vec!["10.0.0.1:1"; MAX_ADDRESSES + 1].join(",");
        let b64 = |text: &str| URL_SAFE_NO_PAD.encode(text);
        for (case, invalid_text) in [
            ("empty", String::new()),
            ("dots", "....".to_owned()),
            ("version", replace_part(0, "woad2")),
            ("version's case", replace_part(0, "WOAD1")),
            ("space before", format!(" {}", *text)),
            ("newline after", format!("{}\n", *text)),
            ("part missing", parts[..4].join(".")),
            ("part more", format!("{}.", *text)),
            ("id not hex", replace_part(1, "zzzzzzzzzzzzzzzz")),
            ("id short", replace_part(1, "abcd")),
            ("id with a sign", replace_part(1, "+123456789abcdef")),
            ("id in capitals", replace_part(1, "ABCDEF0123456789")),
            ("id empty", replace_part(1, "")),
            ("secret empty", replace_part(2, "")),
            ("secret short", replace_part(2, &URL_SAFE_NO_PAD.encode([1; 31]))),
            ("secret long", replace_part(2, &URL_SAFE_NO_PAD.encode([1; 33]))),
            ("secret padded", replace_part(2, &format!("{}=", parts[2]))),
            ("secret of another alphabet", replace_part(2, &"+".repeat(43))),
            ("secret with loose last bits", replace_part(2, &format!("{}B", "A".repeat(42)))),
            ("pin short", replace_part(3, &URL_SAFE_NO_PAD.encode([1; 16]))),
            ("no address", replace_part(4, "")),
            ("bad address", replace_part(4, &b64("10.0.0.1"))),
            ("empty address", replace_part(4, &b64("10.0.0.1:1,"))),
            ("address with a space", replace_part(4, &b64("10.0.0.1:1, 10.0.0.2:1"))),
            ("too many addresses", replace_part(4, &b64(&too_many_addresses))),
            ("addresses not UTF-8", replace_part(4, &URL_SAFE_NO_PAD.encode([0xff; 8]))),
            ("huge", format!("{}{}", *text, "A".repeat(MAX_TOKEN_BYTES))),
        ] {
            assert_eq!(invalid_text.parse::<JoinToken>().err(), Some(ParseJoinTokenError), "{case}");
        }
    }

    #[test]
    fn longest_token_parses() {
        let label = "a".repeat(63);
        let name = format!("{label}.{label}.{label}.{}:65535", "a".repeat(61));
        let addresses = vec![name.parse().unwrap(); MAX_ADDRESSES];
        let token = JoinToken::generate(testing::ca(1).pin(), addresses, &testing::fill).unwrap();
        assert!(token.to_text().parse::<JoinToken>().is_ok());
        assert!(JoinToken::generate(token.pin, vec![], &testing::fill).is_none());
    }

    #[test]
    fn debug_output_does_not_reveal_the_secret() {
        let token = token();
        let debug_text = format!("{token:?}");
        let secret = URL_SAFE_NO_PAD.encode(token.secret.expose());
        assert!(debug_text.contains("[redacted]") && debug_text.contains(&token.id.to_string()));
        assert!(!debug_text.contains(&secret) && !debug_text.contains(&format!("{:?}", token.secret.expose())));
    }
}
