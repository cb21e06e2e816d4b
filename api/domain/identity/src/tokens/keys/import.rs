//! Imports the signing keys of a realm's previous server.

use raft_store_core::{AbortError, Read, Tx, TxDecision};
use serde_json::json;

use super::generate::GeneratedKey;
use super::record::{ActiveKey, KeyState, SigningKey, SigningKeys, store};
use super::rotation::{put_key, replace};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{Kid, RealmId};
use crate::{TxResult, fail};

/// The reason no key is added.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AddKeyError {
    /// The realm already has a key with this ID.
    #[error("the realm already has a key with the id {0}")]
    AlreadyExists(Kid),
    /// The key that is to become active is not among the imported keys.
    #[error("there is no key {0} in the file")]
    SigningKeyNotInFile(Kid),
    /// Nodes of the previous release cannot read an EdDSA key.
    #[error("EdDSA keys are not available until the cluster's upgrade is finalised")]
    UpgradeNotFinalised,
}

impl ClassifiedError for AddKeyError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::AlreadyExists(_) => (ErrorClass::AlreadyExists, "key-exists"),
            Self::SigningKeyNotInFile(_) => (ErrorClass::Invalid, "no-such-key"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "not-yet"),
        }
    }
}

/// Imports keys that signed tokens on another server. They verify for [`super::RETENTION_MS`]. The key `active_kid`
/// becomes active immediately, since services that cache the previous server's key set already know it.
///
/// # Errors
/// Inner error: see [`AddKeyError`]; nothing is written then. Outer error: when the caller lacks the permission,
/// storage fails, or this node is sealed.
pub fn import(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    keys: &[GeneratedKey],
    active_kid: Option<&Kid>,
    caller: &Caller,
) -> TxResult<(), AddKeyError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Operate)?;
    if let Some(kid) = active_kid.filter(|kid| !keys.iter().any(|key| key.kid == **kid)) {
        return fail(AddKeyError::SigningKeyNotInFile(kid.clone()));
    }
    for key in keys {
        // This includes retired keys, whose tokens must not become valid again.
        if super::get(tx, realm, &key.kid)?.is_some() {
            return fail(AddKeyError::AlreadyExists(key.kid.clone()));
        }
    }
    for key in keys {
        // Cannot fail with `DuplicateKeyError`: the key is not active.
        let _ = store(tx, realm, key, KeyState::Published)?;
        write_access.record_event(tx, "key.import", key.kid.as_str(), json!({ "alg": key.alg.name() }))?;
        let record_key = (realm.clone(), key.kid.clone());
        let stored = tx.get::<SigningKeys>(&record_key)?.ok_or_else(|| AbortError::corrupt("new key"))?;
        if active_kid != Some(&key.kid) {
            let now = tx.now().0;
            put_key(tx, record_key, SigningKey { replaced_ms: now, ..stored.row })?;
            continue;
        }
        let active = tx.find::<ActiveKey>(&(realm.clone(), key.alg.stored().unsigned_abs()))?;
        replace(tx, &write_access, active.ok_or_else(|| AbortError::corrupt("active key"))?, stored)?;
    }
    Ok(TxDecision::Commit(Ok(())))
}
