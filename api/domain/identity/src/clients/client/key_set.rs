//! The public keys of a client: a JSON Web Key Set (RFC 7517), as it is registered or fetched from its `jwks_uri`.

use serde_json::{Map, Value, json};
use x509_parser::pem::Pem;

use super::kinds::AssertionAlg;
use super::public_key::{KeyFault, PublicKey};

/// Maximum number of keys in a set. A client normally has one, or two during a rotation.
pub const MAX_KEYS: usize = 32;
/// Maximum number of keys tried for an assertion that identifies none of them. Each attempt costs as much as signing a
/// token.
const MAX_TRIED: usize = 8;
/// The JWK members that hold secret material.
const PRIVATE_MEMBERS: [&str; 8] = ["d", "p", "q", "dp", "dq", "qi", "oth", "k"];

/// An error from parsing a key set.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("is not {}", self.why())]
pub enum KeySetFault {
    /// The text is not a key set.
    Malformed,
    /// The set contains a private key.
    Private,
    /// The set has more than [`MAX_KEYS`] keys.
    TooMany,
    /// No key in the set can verify a signature.
    Useless,
}

impl KeySetFault {
    /// Describes what a valid key set would be.
    pub(super) const fn why(self) -> &'static str {
        match self {
            Self::Malformed => "a JSON Web Key Set, or public keys or certificates in PEM",
            Self::Private => "public keys only",
            Self::TooMany => "at most 32 keys",
            Self::Useless => "a key that verifies signatures: RSA of 2048 to 8192 bits, P-256, P-384, P-521 or Ed25519",
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
struct Registered {
    kid: Option<String>,
    /// The only algorithm that the key may be used with, if the JWK specifies one.
    alg: Option<AssertionAlg>,
    key: PublicKey,
}

/// The signature verification keys of a key set.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KeySet(Vec<Registered>);

impl KeySet {
    /// Parses a key set or a single key. Keys for other purposes and keys of unknown types are skipped.
    ///
    /// # Errors
    /// See [`KeySetFault`].
    pub fn parse(json: &str) -> Result<Self, KeySetFault> {
        let keys = members(json)?;
        let usable: Vec<Registered> = keys.iter().filter_map(registered).collect();
        if usable.is_empty() { Err(KeySetFault::Useless) } else { Ok(Self(usable)) }
    }

    /// Returns the keys that could have signed with this algorithm: those with this `kid` or, if none has it, those
    /// without a `kid`.
    pub(super) fn fitting(&self, alg: AssertionAlg, kid: Option<&str>) -> impl Iterator<Item = &PublicKey> {
        let named = kid.is_some() && self.0.iter().any(|one| one.kid.as_deref() == kid);
        let fits = move |one: &&Registered| {
            let by_id = if named { one.kid.as_deref() == kid } else { kid.is_none() || one.kid.is_none() };
            by_id && one.alg.is_none_or(|own| own == alg) && one.key.signs_by(alg)
        };
        self.0.iter().filter(fits).map(|one| &one.key).take(MAX_TRIED)
    }

    pub(super) fn has(&self, key: &PublicKey) -> bool {
        self.0.iter().any(|one| one.key == *key)
    }
}

/// Whether a JWK contains secret material.
pub(super) fn is_private(jwk: &Map<String, Value>) -> bool {
    PRIVATE_MEMBERS.iter().any(|member| jwk.contains_key(*member))
}

/// Returns the JWKs of a set, and fails if any of them is private.
fn members(json: &str) -> Result<Vec<Map<String, Value>>, KeySetFault> {
    let Ok(Value::Object(mut set)) = serde_json::from_str::<Value>(json) else { return Err(KeySetFault::Malformed) };
    let keys = match set.remove("keys") {
        Some(Value::Array(keys)) => keys,
        Some(_) => return Err(KeySetFault::Malformed),
        None => vec![Value::Object(set)],
    };
    if keys.len() > MAX_KEYS {
        return Err(KeySetFault::TooMany);
    }
    let key = |key| match key {
        Value::Object(key) if is_private(&key) => Err(KeySetFault::Private),
        Value::Object(key) if key.get("kty").is_some_and(Value::is_string) => Ok(key),
        _ => Err(KeySetFault::Malformed),
    };
    keys.into_iter().map(key).collect()
}

fn registered(jwk: &Map<String, Value>) -> Option<Registered> {
    let text = |member| jwk.get(member).and_then(Value::as_str);
    let operations = jwk.get("key_ops").and_then(Value::as_array);
    let verifies = text("use").is_none_or(|purpose| purpose == "sig")
        && operations.is_none_or(|all| all.iter().any(|operation| operation == "verify"));
    let alg = match text("alg") {
        Some(name) => Some(AssertionAlg::by_name(name)?),
        None => None,
    };
    let key = PublicKey::of_jwk(jwk).ok().filter(|_| verifies)?;
    Some(Registered { kid: text("kid").map(str::to_owned), alg, key })
}

/// Checks that the text is a set of public keys, whatever their purpose.
pub(super) fn check(json: &str) -> Result<(), KeySetFault> {
    members(json).map(drop)
}

/// Converts a key set to its stored form. Public keys and certificates in PEM become a JWK set. JSON is serialized
/// again after parsing: the original text may contain a member twice, and another parser might use the one that was not
/// checked. Any other text is returned unchanged, for [`check`] to reject.
pub(super) fn as_read(text: &str) -> String {
    if text.trim_start().starts_with("-----BEGIN ") {
        return of_pem(text.trim()).unwrap_or_else(|_| text.to_owned());
    }
    serde_json::from_str::<Value>(text).map_or_else(|_| text.to_owned(), |value| value.to_string())
}

/// Returns the error because of which [`as_read`] left a PEM text unchanged.
pub(super) fn pem_fault(text: &str) -> Option<KeySetFault> {
    text.trim_start().starts_with("-----BEGIN ").then(|| of_pem(text.trim()).err()).flatten()
}

fn of_pem(text: &str) -> Result<String, KeySetFault> {
    let mut keys = Vec::new();
    for block in Pem::iter_from_buffer(text.as_bytes()) {
        let block = block.map_err(|_| KeySetFault::Malformed)?;
        let key = match block.label.as_str() {
            "PUBLIC KEY" => PublicKey::of_der(&block.contents),
            "CERTIFICATE" => match block.parse_x509() {
                Ok(certificate) => PublicKey::of_info(certificate.public_key()),
                Err(_) => return Err(KeySetFault::Malformed),
            },
            label if label.ends_with("PRIVATE KEY") => return Err(KeySetFault::Private),
            _ => return Err(KeySetFault::Malformed),
        };
        keys.push(
            key.map_err(
                |fault| if fault == KeyFault::Malformed { KeySetFault::Malformed } else { KeySetFault::Useless },
            )?
            .jwk(),
        );
        if keys.len() > MAX_KEYS {
            return Err(KeySetFault::TooMany);
        }
    }
    if keys.is_empty() { Err(KeySetFault::Malformed) } else { Ok(json!({ "keys": keys }).to_string()) }
}
