//! The public keys of a client: a JSON Web Key Set (RFC 7517), as it is registered or fetched from its `jwks_uri`.

use aws_lc_rs::digest::{SHA256, digest};
use serde_json::{Map, Value, json};
use x509_parser::pem::Pem;

use super::field_enums::AssertionAlg;
use super::public_key::{PublicKey, PublicKeyError};

/// Maximum number of keys in a set. A client normally has one, or two during a rotation.
pub const MAX_KEYS: usize = 32;
/// Maximum number of keys tried for an assertion that identifies none of them. Each attempt costs as much as signing a
/// token.
const MAX_CANDIDATES: usize = 8;
/// The JWK members that hold secret material.
const PRIVATE_MEMBERS: [&str; 8] = ["d", "p", "q", "dp", "dq", "qi", "oth", "k"];

/// An error from parsing a key set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.expected())]
pub enum KeySetError {
    /// The text is not a key set.
    Malformed,
    /// The set contains a private key.
    PrivateKey,
    /// The set has more than [`MAX_KEYS`] keys.
    TooManyKeys,
    /// No key in the set can verify a signature.
    NoSigningKey,
}

impl KeySetError {
    /// Returns the requirement that the key set violates.
    pub(super) const fn expected(self) -> &'static str {
        match self {
            Self::Malformed => "must be a JSON Web Key Set, or public keys or certificates in PEM",
            Self::PrivateKey => "must contain only public keys",
            Self::TooManyKeys => "must contain at most 32 keys",
            Self::NoSigningKey => {
                "must contain a key that verifies signatures: RSA of 2048 to 8192 bits, P-256, P-384, P-521 or Ed25519"
            }
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct KeyEntry {
    kid: Option<String>,
    /// The only algorithm that the key may be used with, if the JWK specifies one.
    alg: Option<AssertionAlg>,
    key: PublicKey,
}

/// The signature verification keys of a key set.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KeySet(Vec<KeyEntry>);

/// Keys fetched from a client's `jwks_uri`, or from a workload issuer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FetchedKeys {
    /// The URI that the keys were fetched from, or the workload issuer's URL.
    pub uri: String,
    /// The fetched key set.
    pub keys: std::sync::Arc<KeySet>,
}

impl KeySet {
    /// Parses a key set or a single key. Keys for other purposes and keys of unknown types are skipped.
    ///
    /// # Errors
    /// See [`KeySetError`].
    pub fn parse(json: &str) -> Result<Self, KeySetError> {
        let keys = parse_jwks(json)?;
        let usable: Vec<KeyEntry> = keys.iter().filter_map(parse_entry).collect();
        if usable.is_empty() { Err(KeySetError::NoSigningKey) } else { Ok(Self(usable)) }
    }

    /// Returns the keys that could have signed with this algorithm: those with this `kid` or, if none has it, those
    /// without a `kid`.
    pub(super) fn candidates(&self, alg: AssertionAlg, kid: Option<&str>) -> impl Iterator<Item = &PublicKey> {
        let has_kid_match = kid.is_some() && self.0.iter().any(|entry| entry.kid.as_deref() == kid);
        let is_candidate = move |entry: &&KeyEntry| {
            let by_id = if has_kid_match { entry.kid.as_deref() == kid } else { kid.is_none() || entry.kid.is_none() };
            by_id && entry.alg.is_none_or(|key_alg| key_alg == alg) && entry.key.supports_alg(alg)
        };
        self.0.iter().filter(is_candidate).map(|entry| &entry.key).take(MAX_CANDIDATES)
    }

    /// Returns the SHA-256 of each key, which does not depend on its `kid` or on how it was written.
    pub(super) fn fingerprints(&self) -> Vec<Vec<u8>> {
        self.0
            .iter()
            .map(|entry| digest(&SHA256, entry.key.to_jwk().to_string().as_bytes()).as_ref().to_vec())
            .collect()
    }

    pub(super) fn contains(&self, key: &PublicKey) -> bool {
        self.0.iter().any(|entry| entry.key == *key)
    }
}

/// Whether a JWK contains secret material.
pub(super) fn is_private(jwk: &Map<String, Value>) -> bool {
    PRIVATE_MEMBERS.iter().any(|member| jwk.contains_key(*member))
}

/// Returns the JWKs of a set, and fails if any of them is private.
fn parse_jwks(json: &str) -> Result<Vec<Map<String, Value>>, KeySetError> {
    let Ok(Value::Object(mut set)) = serde_json::from_str::<Value>(json) else { return Err(KeySetError::Malformed) };
    let keys = match set.remove("keys") {
        Some(Value::Array(keys)) => keys,
        Some(_) => return Err(KeySetError::Malformed),
        None => vec![Value::Object(set)],
    };
    if keys.len() > MAX_KEYS {
        return Err(KeySetError::TooManyKeys);
    }
    let parse_key = |key| match key {
        Value::Object(key) if is_private(&key) => Err(KeySetError::PrivateKey),
        Value::Object(key) if key.get("kty").is_some_and(Value::is_string) => Ok(key),
        _ => Err(KeySetError::Malformed),
    };
    keys.into_iter().map(parse_key).collect()
}

fn parse_entry(jwk: &Map<String, Value>) -> Option<KeyEntry> {
    let string_member = |member| jwk.get(member).and_then(Value::as_str);
    let operations = jwk.get("key_ops").and_then(Value::as_array);
    let verifies = string_member("use").is_none_or(|purpose| purpose == "sig")
        && operations.is_none_or(|items| items.iter().any(|operation| operation == "verify"));
    let alg = match string_member("alg") {
        Some(name) => Some(AssertionAlg::from_name(name)?),
        None => None,
    };
    let key = PublicKey::from_jwk(jwk).ok().filter(|_| verifies)?;
    Some(KeyEntry { kid: string_member("kid").map(str::to_owned), alg, key })
}

/// Checks that the text is a set of public keys, whatever their purpose.
pub(super) fn validate(json: &str) -> Result<(), KeySetError> {
    parse_jwks(json).map(drop)
}

/// Converts a key set to its stored form. Public keys and certificates in PEM become a JWK set. JSON is serialized
/// again after parsing: the original text may contain a member twice, and another parser might use the one that was not
/// checked. Any other text is returned unchanged, for [`validate`] to reject.
pub(in crate::clients) fn normalise(text: &str) -> String {
    if text.trim_start().starts_with("-----BEGIN ") {
        return pem_to_jwks(text.trim()).unwrap_or_else(|_| text.to_owned());
    }
    serde_json::from_str::<Value>(text).map_or_else(|_| text.to_owned(), |value| value.to_string())
}

/// Returns the error because of which [`normalise`] left a PEM text unchanged.
pub(in crate::clients) fn pem_error(text: &str) -> Option<KeySetError> {
    text.trim_start().starts_with("-----BEGIN ").then(|| pem_to_jwks(text.trim()).err()).flatten()
}

fn pem_to_jwks(text: &str) -> Result<String, KeySetError> {
    let mut keys = Vec::new();
    for block in Pem::iter_from_buffer(text.as_bytes()) {
        let block = block.map_err(|_| KeySetError::Malformed)?;
        let key = match block.label.as_str() {
            "PUBLIC KEY" => PublicKey::from_der(&block.contents),
            "CERTIFICATE" => match block.parse_x509() {
                Ok(certificate) => PublicKey::from_spki(certificate.public_key()),
                Err(_) => return Err(KeySetError::Malformed),
            },
            label if label.ends_with("PRIVATE KEY") => return Err(KeySetError::PrivateKey),
            _ => return Err(KeySetError::Malformed),
        };
        keys.push(
            key.map_err(|error| {
                if error == PublicKeyError::Malformed { KeySetError::Malformed } else { KeySetError::NoSigningKey }
            })?
            .to_jwk(),
        );
        if keys.len() > MAX_KEYS {
            return Err(KeySetError::TooManyKeys);
        }
    }
    if keys.is_empty() { Err(KeySetError::Malformed) } else { Ok(json!({ "keys": keys }).to_string()) }
}
