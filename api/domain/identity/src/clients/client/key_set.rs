//! The public keys of a client: a JSON Web Key Set (RFC 7517), as it is registered or fetched from its `jwks_uri`.

use serde_json::{Map, Value, json};
use x509_parser::pem::Pem;

use super::kinds::AssertionAlg;
use super::public_key::{KeyFault, PublicKey};

/// Keys in a set: a client has one, and two while it replaces it.
pub const MAX_KEYS: usize = 32;
/// Keys of a set that are tried on an assertion which names none of them: each costs as much as the signature of a token.
const MAX_TRIED: usize = 8;
/// Members of a JWK that are secret.
const PRIVATE_MEMBERS: [&str; 8] = ["d", "p", "q", "dp", "dq", "qi", "oth", "k"];

/// Why a set can't be used.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("is not {}", self.why())]
pub enum KeySetFault {
    /// It is none.
    Malformed,
    /// It has a private key.
    Private,
    /// It has more than [`MAX_KEYS`].
    TooMany,
    /// None of its keys can verify a signature.
    Useless,
}

impl KeySetFault {
    /// What would be right.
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
    /// The only algorithm that it is for, if its owner says so.
    alg: Option<AssertionAlg>,
    key: PublicKey,
}

/// The keys of a set that verify signatures.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct KeySet(Vec<Registered>);

impl KeySet {
    /// Reads a set, or a single key. Keys for other purposes and of unknown kinds are left out.
    ///
    /// # Errors
    /// See [`KeySetFault`].
    pub fn parse(json: &str) -> Result<Self, KeySetFault> {
        let keys = members(json)?;
        let usable: Vec<Registered> = keys.iter().filter_map(registered).collect();
        if usable.is_empty() { Err(KeySetFault::Useless) } else { Ok(Self(usable)) }
    }

    /// The keys that may have signed by this algorithm: those of this id, or where none has it those without any.
    pub(super) fn fitting(&self, alg: AssertionAlg, kid: Option<&str>) -> impl Iterator<Item = &PublicKey> {
        let named = kid.is_some() && self.0.iter().any(|one| one.kid.as_deref() == kid);
        let fits = move |one: &&Registered| {
            let by_id = if named { one.kid.as_deref() == kid } else { kid.is_none() || one.kid.is_none() };
            by_id && one.alg.is_none_or(|own| own == alg) && one.key.signs_by(alg)
        };
        self.0.iter().filter(fits).map(|one| &one.key).take(MAX_TRIED)
    }

    /// Whether a key is in the set.
    pub(super) fn has(&self, key: &PublicKey) -> bool {
        self.0.iter().any(|one| one.key == *key)
    }
}

/// Whether a key has a member that is secret.
pub(super) fn is_private(jwk: &Map<String, Value>) -> bool {
    PRIVATE_MEMBERS.iter().any(|member| jwk.contains_key(*member))
}

/// Each key of a set, none of them private.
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

/// Whether it is a set of public keys, whatever they are good for.
pub(super) fn check(json: &str) -> Result<(), KeySetFault> {
    members(json).map(drop)
}

/// A set in the form in which it is kept. Public keys and certificates in PEM become one. JSON is written as it was read
/// here: the original text may hold a member twice, and another parser may take the one that was not checked. What is
/// neither stays, for [`check`] to refuse.
pub(super) fn as_read(text: &str) -> String {
    if text.trim_start().starts_with("-----BEGIN ") {
        return of_pem(text.trim()).unwrap_or_else(|_| text.to_owned());
    }
    serde_json::from_str::<Value>(text).map_or_else(|_| text.to_owned(), |value| value.to_string())
}

/// Why [`as_read`] left a text in PEM as it is.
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
