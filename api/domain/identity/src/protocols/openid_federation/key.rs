//! The key that identifies a realm in a federation. It is not rotated with the token signing keys, because it is
//! registered with superior entities by hand.

use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, ClusterLevel, Read, SealedValue, Table, TableId, Tx, TxDecision};
use serde_json::{Value, json};
use zeroize::Zeroizing;

use crate::ids::RealmId;
use crate::tables;

/// The stored record of a realm's federation key.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(crate) struct FederationKey {
    /// The private key in PKCS#8, sealed.
    #[prost(bytes = "vec", tag = "1")]
    pub(crate) sealed_key: Vec<u8>,
}

/// Federation keys by realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct FederationKeys;

impl Table for FederationKeys {
    type Key = RealmId;
    type Row = FederationKey;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::FEDERATION_KEYS;
    const NAME: &'static str = "keys for OpenID Federation";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// An ES256 signing key whose key ID is its thumbprint (RFC 7638).
#[derive(Debug)]
pub struct EntityKey {
    key_pair: EcdsaKeyPair,
    kid: String,
    x: String,
    y: String,
}

impl EntityKey {
    /// Generates a key in PKCS#8. Returns `None` if no randomness is available.
    #[must_use]
    pub fn generate() -> Option<Zeroizing<Vec<u8>>> {
        let generated = EcdsaKeyPair::generate_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, &SystemRandom::new());
        Some(Zeroizing::new(generated.ok()?.as_ref().to_vec()))
    }

    /// Parses a PKCS#8 key. Returns `None` if it is not a P-256 key.
    #[must_use]
    pub fn parse(pkcs8: &[u8]) -> Option<Self> {
        let key_pair = EcdsaKeyPair::from_pkcs8(&ECDSA_P256_SHA256_FIXED_SIGNING, pkcs8).ok()?;
        let (x, y) = key_pair.public_key().as_ref().get(1..)?.split_at_checked(32)?;
        let [x, y] = [x, y].map(|coordinate| BASE64_URL_SAFE_NO_PAD.encode(coordinate));
        let members = format!(r#"{{"crv":"P-256","kty":"EC","x":"{x}","y":"{y}"}}"#);
        Some(Self { key_pair, kid: BASE64_URL_SAFE_NO_PAD.encode(digest(&SHA256, members.as_bytes())), x, y })
    }

    /// Returns the public key as a JWK.
    #[must_use]
    pub fn to_public_jwk(&self) -> Value {
        json!({ "kty": "EC", "crv": "P-256", "x": self.x, "y": self.y, "kid": self.kid, "use": "sig", "alg": "ES256" })
    }

    /// Signs a JWT of this type. Returns `None` if the cryptographic operation fails.
    #[must_use]
    pub fn sign(&self, typ: &str, claims: &Value) -> Option<String> {
        let header = json!({ "alg": "ES256", "kid": self.kid, "typ": typ });
        let input = [&header, claims].map(|part| BASE64_URL_SAFE_NO_PAD.encode(part.to_string())).join(".");
        let signature = self.key_pair.sign(&SystemRandom::new(), input.as_bytes()).ok()?;
        Some(format!("{input}.{}", BASE64_URL_SAFE_NO_PAD.encode(signature)))
    }
}

/// Loads a realm's key. Returns `None` if it has none yet. The cluster's upgrade must be finalised.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn load_key(read: &impl Read, realm: &RealmId) -> Result<Option<EntityKey>, AbortError> {
    let Some(stored) = read.get::<FederationKeys>(realm)? else { return Ok(None) };
    let pkcs8 = read.open::<FederationKeys>(realm, &SealedValue(stored.row.sealed_key))?;
    EntityKey::parse(&pkcs8).map(Some).ok_or_else(|| AbortError::corrupt("key for OpenID Federation"))
}

/// Stores a key from [`EntityKey::generate`] unless the realm already has one, and returns the realm's key.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn store_key_if_absent(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    pkcs8: &[u8],
) -> Result<TxDecision<Option<EntityKey>>, AbortError> {
    if let Some(key) = load_key(tx, realm)? {
        return Ok(TxDecision::NoWrite(Some(key)));
    }
    let SealedValue(sealed) = tx.seal::<FederationKeys>(realm, pkcs8)?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<FederationKeys>(realm.clone(), FederationKey { sealed_key: sealed })?;
    Ok(TxDecision::Commit(EntityKey::parse(pkcs8)))
}
