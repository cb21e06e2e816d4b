//! The keys that identify a realm in a federation.

use aws_lc_rs::digest::{SHA256, digest};
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{ECDSA_P256_SHA256_FIXED_SIGNING, EcdsaKeyPair, KeyPair as _};
use base64::Engine as _;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, Read};
use serde_json::{Value, json};
use zeroize::Zeroizing;

use crate::ids::RealmId;
use crate::protocols::federation_key::{FederationEntity, KeyRing};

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

    pub(crate) fn id(&self) -> &str {
        &self.kid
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

/// Loads a realm's keys, beginning with the one that signs. There are none before the first use.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn load_keys(read: &dyn Read, realm: &RealmId) -> Result<Vec<EntityKey>, AbortError> {
    let ring = KeyRing::load(read, realm, &FederationEntity::OpenIdFederation)?;
    let keys = ring.into_iter().flat_map(|ring| [ring.active].into_iter().chain(ring.standby));
    keys.map(|pkcs8| EntityKey::parse(&pkcs8).ok_or_else(|| AbortError::corrupt("key for OpenID Federation"))).collect()
}
