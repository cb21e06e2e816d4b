//! Signing keys: their states, the public key set, signing and verification.

mod cache;
mod generate;
mod id_token_signer;
mod import;
mod jwks;
mod low_s;
mod record;
mod rotation;
mod seen;
mod signer;
mod take;
mod variant;
mod verifier;

#[cfg(test)]
mod algorithms_test;
#[cfg(test)]
mod import_test;
#[cfg(test)]
mod rotation_test;
#[cfg(test)]
mod tests;

use raft_store_core::{Abort, Level, Read, Stored};

pub use cache::{KeyCache, NoKey};
pub use generate::{GeneratedKey, KeyError, generate};
pub use id_token_signer::IdTokenSigner;
pub(crate) use id_token_signer::secret_of_id_tokens;
pub use import::{ImportFault, read_keystore, read_private_key};
pub use jwks::jwks;
pub use record::{ActiveKey, InvalidTransition, KeyState, RealmKeys, SigningAlg, SigningKey, SigningKeys};
pub use rotation::{
    KEPT_MS, LIFETIME_MS, PUBLISHED_AHEAD_MS, RotateError, WithdrawError, due, rotate, take_due, withdraw,
};
pub use signer::{SignError, Signer, Typ};
pub use take::{TakeError, allow_eddsa, import};
pub use verifier::{MAX_TOKEN_BYTES, TokenFault, Verifier};
pub(crate) use verifier::{kid_of, signed_by_client};

pub(crate) use record::store;

use crate::ids::{Kid, RealmId};

/// The cluster level from which a realm can have an EdDSA key. Older nodes can't read one.
const EDDSA_SINCE: Level = Level(2);

/// Lists all keys of a realm, including retired ones, ordered by ID.
///
/// # Errors
/// When storage fails.
pub fn list(read: &impl Read, realm: &RealmId) -> Result<Vec<Stored<SigningKeys>>, Abort> {
    read.all::<RealmKeys>(realm)
}

/// Loads a key by its ID.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId, kid: &Kid) -> Result<Option<Stored<SigningKeys>>, Abort> {
    read.get::<SigningKeys>(&(realm.clone(), kid.clone()))
}
