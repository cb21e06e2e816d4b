//! Parses signing keys from a previous server, such as INDIGO IAM's keystore, a JSON Web Key Set with private keys.

use aws_lc_rs::rsa::KeySize;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, RsaKeyPair};
use base64::Engine;
use base64::prelude::{BASE64_URL_SAFE, BASE64_URL_SAFE_NO_PAD};
use serde::{Deserialize, Deserializer};
use zeroize::Zeroizing;

use super::generate::{GeneratedKey, from_ec_pair, from_rsa_pair};
use crate::ids::{Kid, MAX_KID};

/// Maximum number of keys in one file. A keystore has one or two, plus the keys that they replaced.
const MAX_IMPORTED_KEYS: usize = 16;
/// Characters reserved at the end of a key ID for the suffix of another algorithm; see [`super::rsa_variant`].
const KID_SUFFIX_LEN: usize = 6;

/// The reason a key file is rejected. It names the key but reveals none of its content.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeystoreError {
    /// The file is not a key set.
    #[error("not a JSON Web Key Set with private keys, such as INDIGO IAM's keystore")]
    NotAKeySet,
    /// The file has no keys, or too many.
    #[error("the file must contain 1 to {MAX_IMPORTED_KEYS} keys")]
    InvalidKeyCount,
    /// A key has no valid ID.
    #[error("a key has a missing or invalid `kid`: use at most {} letters, digits, `-`, `_` and `.`", MAX_KID - KID_SUFFIX_LEN)]
    InvalidKid,
    /// Two keys have the same ID.
    #[error("there are two keys with the id {0}")]
    DuplicateKid(Kid),
    /// The key has no private part, so it cannot sign.
    #[error("key {0} has no private part")]
    MissingPrivateKey(Kid),
    /// The key is of a type that cannot be imported.
    #[error("key {0} is neither an RSA nor a P-256 key: remove it from the file")]
    UnsupportedKeyType(Kid),
    /// The key is invalid or too weak.
    #[error("key {0} is invalid or has fewer than 2048 bits: remove it from the file, or replace it on the old server")]
    Unusable(Kid),
}

#[derive(Deserialize)]
struct PrivateKeySet {
    keys: Vec<PrivateKey>,
}

#[derive(Deserialize)]
struct PrivateKey {
    kty: String,
    kid: Option<String>,
    crv: Option<String>,
    #[serde(default, deserialize_with = "deserialize_secret")]
    d: Zeroizing<String>,
    #[serde(default)]
    n: String,
    #[serde(default)]
    e: String,
    #[serde(default, deserialize_with = "deserialize_secret")]
    p: Zeroizing<String>,
    #[serde(default, deserialize_with = "deserialize_secret")]
    q: Zeroizing<String>,
    #[serde(default, deserialize_with = "deserialize_secret")]
    dp: Zeroizing<String>,
    #[serde(default, deserialize_with = "deserialize_secret")]
    dq: Zeroizing<String>,
    #[serde(default, deserialize_with = "deserialize_secret")]
    qi: Zeroizing<String>,
    #[serde(default)]
    x: String,
    #[serde(default)]
    y: String,
}

fn deserialize_secret<'de, D: Deserializer<'de>>(from: D) -> Result<Zeroizing<String>, D::Error> {
    String::deserialize(from).map(Zeroizing::new)
}

/// Reads the private keys of a key set.
///
/// # Errors
/// See [`KeystoreError`].
pub fn read_keystore(text: &str) -> Result<Vec<GeneratedKey>, KeystoreError> {
    let set: PrivateKeySet = serde_json::from_str(text).map_err(|_| KeystoreError::NotAKeySet)?;
    if set.keys.is_empty() || set.keys.len() > MAX_IMPORTED_KEYS {
        return Err(KeystoreError::InvalidKeyCount);
    }
    let mut keys: Vec<GeneratedKey> = Vec::new();
    for key in &set.keys {
        let parsed = parse_key(key)?;
        if keys.iter().any(|other| other.kid == parsed.kid) {
            return Err(KeystoreError::DuplicateKid(parsed.kid));
        }
        keys.push(parsed);
    }
    Ok(keys)
}

/// Reads a private key in DER, as Keycloak stores it: PKCS#1 or PKCS#8.
///
/// # Errors
/// See [`KeystoreError`].
pub fn read_private_key(kid: &str, der: &[u8]) -> Result<GeneratedKey, KeystoreError> {
    let kid =
        Kid::parse(kid).ok().filter(|_| kid.len() <= MAX_KID - KID_SUFFIX_LEN).ok_or(KeystoreError::InvalidKid)?;
    let parsed = match RsaKeyPair::from_der(der).or_else(|_| RsaKeyPair::from_pkcs8(der)) {
        Ok(pair) if pair.public_modulus_len() < KeySize::Rsa2048.len() => None,
        Ok(pair) => from_rsa_pair(&pair, kid.clone()).ok(),
        Err(_) => {
            let pair = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, der);
            from_ec_pair(&pair.map_err(|_| KeystoreError::UnsupportedKeyType(kid.clone()))?, kid.clone()).ok()
        }
    };
    parsed.ok_or(KeystoreError::Unusable(kid))
}

fn parse_key(key: &PrivateKey) -> Result<GeneratedKey, KeystoreError> {
    let kid =
        key.kid.as_deref().filter(|kid| kid.len() <= MAX_KID - KID_SUFFIX_LEN).and_then(|kid| Kid::parse(kid).ok());
    let kid = kid.ok_or(KeystoreError::InvalidKid)?;
    let rsa = key.kty == "RSA";
    let ec = key.kty == "EC" && key.crv.as_deref() == Some("P-256");
    if !rsa && !ec {
        return Err(KeystoreError::UnsupportedKeyType(kid));
    }
    if key.d.is_empty() {
        return Err(KeystoreError::MissingPrivateKey(kid));
    }
    let parsed = if rsa { read_rsa(key, &kid) } else { read_ec(key, &kid) };
    parsed.ok_or(KeystoreError::Unusable(kid))
}

/// Decodes base64url with or without padding, since some programs write it.
fn decode_base64url(text: &str) -> Option<Zeroizing<Vec<u8>>> {
    let decoded = BASE64_URL_SAFE_NO_PAD.decode(text).or_else(|_| BASE64_URL_SAFE.decode(text));
    decoded.ok().filter(|bytes| !bytes.is_empty()).map(Zeroizing::new)
}

fn read_ec(key: &PrivateKey, kid: &Kid) -> Option<GeneratedKey> {
    let d = decode_base64url(&key.d)?;
    let x = decode_base64url(&key.x)?;
    let y = decode_base64url(&key.y)?;
    let point = [&[4], x.as_slice(), y.as_slice()].concat();
    let pair = EcdsaKeyPair::from_private_key_and_public_key(&ECDSA_P256_SHA256_FIXED_SIGNING, &d, &point).ok()?;
    from_ec_pair(&pair, kid.clone()).ok()
}

fn read_rsa(key: &PrivateKey, kid: &Kid) -> Option<GeneratedKey> {
    // RSAPrivateKey (RFC 8017 §A.1.2).
    let mut content = Zeroizing::new(vec![INTEGER, 1, 0]);
    for number in [&key.n, &key.e, &*key.d, &*key.p, &*key.q, &*key.dp, &*key.dq, &*key.qi] {
        let number = decode_base64url(number)?;
        let high = number.first().is_some_and(|first| first & 0x80 != 0);
        let value = Zeroizing::new([if high { &[0][..] } else { &[] }, number.as_slice()].concat());
        content.extend_from_slice(&encode_der_element(INTEGER, &value)?);
    }
    let pair = RsaKeyPair::from_der(&encode_der_element(SEQUENCE, &content)?).ok()?;
    if pair.public_modulus_len() < KeySize::Rsa2048.len() {
        return None;
    }
    from_rsa_pair(&pair, kid.clone()).ok()
}

const INTEGER: u8 = 0x02;
const SEQUENCE: u8 = 0x30;

/// Encodes a DER element of less than 64 KiB.
fn encode_der_element(tag: u8, content: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
    let [high, low] = u16::try_from(content.len()).ok()?.to_be_bytes();
    let length: &[u8] = match (high, low) {
        (0, 0..=0x7f) => &[low],
        (0, _) => &[0x81, low],
        _ => &[0x82, high, low],
    };
    Some(Zeroizing::new([&[tag], length, content].concat()))
}
