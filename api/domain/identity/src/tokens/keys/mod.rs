//! Signing keys: their states, the public key set, signing and verification.

mod allow_eddsa;
mod cache;
mod generate;
mod id_token_signer;
mod import;
mod jwks;
mod keystore;
mod low_s;
mod record;
mod revoke;
mod rotation;
mod rsa_variant;
mod signer;
mod verified_tokens;
mod verifier;

#[cfg(test)]
mod algorithms_test;
#[cfg(test)]
mod keystore_test;
#[cfg(test)]
mod rotation_test;
#[cfg(test)]
mod tests;

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord};

pub use allow_eddsa::allow_eddsa;
pub use cache::{KeyCache, KeyUnavailableError};
pub use generate::{GeneratedKey, KeyError, generate};
pub use id_token_signer::IdTokenSigner;
pub(crate) use id_token_signer::load_id_token_secret;
pub use import::{AddKeyError, import};
pub use jwks::render_jwks;
pub use keystore::{KeystoreError, read_keystore, read_private_key};
pub use record::{ActiveKey, InvalidTransitionError, KeyState, RealmKeys, SigningAlg, SigningKey, SigningKeys};
pub use revoke::{RevokeKeyError, revoke};
pub use rotation::{
    KeyActivation, LIFETIME_MS, PUBLISHED_AHEAD_MS, RETENTION_MS, RotateError, apply_due_rotation, find_due_algorithms,
    rotate,
};
pub use signer::{JwtType, SignError, Signer};
pub use verifier::{MAX_TOKEN_BYTES, TokenVerificationError, Verifier};
pub(crate) use verifier::{parse_kid, verify_with_client_secret};

pub(crate) use record::store;

use crate::ids::{Kid, RealmId};

/// The cluster level from which a realm can have an EdDSA key. Older nodes cannot read one.
const EDDSA_SINCE: ClusterLevel = ClusterLevel(2);

/// Lists all keys of a realm, including retired ones, ordered by ID.
///
/// # Errors
/// When storage fails.
pub fn list(read: &dyn Read, realm: &RealmId) -> Result<Vec<StoredRecord<SigningKeys>>, AbortError> {
    read.all::<RealmKeys>(realm)
}

/// Loads a key by its ID.
///
/// # Errors
/// When storage fails.
pub fn get(read: &dyn Read, realm: &RealmId, kid: &Kid) -> Result<Option<StoredRecord<SigningKeys>>, AbortError> {
    read.get::<SigningKeys>(&(realm.clone(), kid.clone()))
}
