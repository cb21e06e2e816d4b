//! The public parts of federation keys.

use raft_store_core::{AbortError, Read};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use woad_saml::certificate;

use super::entity::FederationEntity;
use super::key_ring::{KeyRing, parse_certificates};
use crate::access::{self, Caller, Permission};
use crate::ids::RealmId;
use crate::protocols::openid_federation::EntityKey;

/// The number of hexadecimal digits of a certificate's fingerprint that identify its key.
const ID_DIGITS: usize = 16;

/// The role of a key in a rollover.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
#[schemars(rename = "FederationKeyState")]
pub enum KeyState {
    /// The key signs.
    Active,
    /// The key is published and decrypts, but does not sign yet.
    Next,
    /// The key no longer signs. It still decrypts, and is published for verifying signatures.
    Previous,
}

/// A key of one of the realm's federation entities.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "FederationKey")]
pub struct FederationKeyView {
    /// `saml-idp`, `saml-sp:SOURCE` or `openid-federation`.
    pub entity: String,
    /// The beginning of the certificate's SHA-256 fingerprint, or the JWK's `kid`.
    pub id: String,
    /// The key's role.
    pub state: KeyState,
    /// When a key of this entity was last added, promoted or retired, in ms; zero if never.
    pub changed_ms: u64,
    /// When the certificate of a SAML key expires, in ms.
    pub expires_ms: Option<u64>,
    /// The certificate of a SAML key, in PEM.
    pub certificate: Option<String>,
    /// The certificate's SHA-256 fingerprint.
    pub sha256_fingerprint: Option<String>,
    /// The certificate's SHA-1 fingerprint.
    pub sha1_fingerprint: Option<String>,
    /// The public key for OpenID Federation.
    pub jwk: Option<Value>,
}

/// Returns the ID of a key, or an empty string if it is not a valid key for the entity.
pub(super) fn derive_id(entity: &FederationEntity, key: &[u8]) -> String {
    if *entity == FederationEntity::OpenIdFederation {
        return EntityKey::parse(key).map_or_default(|key| key.id().to_owned());
    }
    let fingerprint = parse_certificates(key).first().map(|der| certificate::sha256_fingerprint(der));
    fingerprint.unwrap_or_default().to_ascii_lowercase().replace(':', "").chars().take(ID_DIGITS).collect()
}

impl KeyRing {
    pub(super) fn describe(&self, entity: &FederationEntity) -> Vec<FederationKeyView> {
        let standby_state = if self.is_promoted { KeyState::Previous } else { KeyState::Next };
        let keys = [(&self.active, KeyState::Active)].into_iter().chain(self.standby.iter().zip([standby_state]));
        keys.map(|(key, state)| {
            let der = parse_certificates(key).into_iter().next();
            let der = der.as_deref();
            FederationKeyView {
                entity: entity.to_string(),
                id: derive_id(entity, key),
                state,
                changed_ms: self.changed_ms,
                expires_ms: der.and_then(certificate::expiry).map(|seconds| seconds * 1000),
                certificate: der.map(certificate::to_pem),
                sha256_fingerprint: der.map(certificate::sha256_fingerprint),
                sha1_fingerprint: der.map(certificate::sha1_fingerprint),
                jwk: EntityKey::parse(key).map(|key| key.to_public_jwk()),
            }
        })
        .collect()
    }
}

/// Lists an entity's keys, beginning with the active one. A key that is generated on first use may not exist yet.
///
/// # Errors
/// When the caller lacks permission, storage fails, or this node is sealed.
pub fn list_keys(
    read: &dyn Read,
    realm: &RealmId,
    entity: &FederationEntity,
    caller: &Caller,
) -> Result<Vec<FederationKeyView>, AbortError> {
    access::authorize(read, realm, caller, Permission::ReadRealm)?;
    Ok(KeyRing::load(read, realm, entity)?.map_or_default(|ring| ring.describe(entity)))
}

/// Returns an entity's active key, which its public metadata also shows.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn find_active_key(
    read: &dyn Read,
    realm: &RealmId,
    entity: &FederationEntity,
) -> Result<Option<FederationKeyView>, AbortError> {
    Ok(KeyRing::load(read, realm, entity)?.and_then(|ring| ring.describe(entity).into_iter().next()))
}
