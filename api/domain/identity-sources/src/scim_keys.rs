//! The keys for an identity source's SCIM endpoint. Each key is shown once, and only its hash is stored.

use std::fmt::Write as _;

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Permission};
use woad_identity::opaque_token::{OpaqueToken, TokenHash};
use woad_identity::users::identity_source::{self, ScimKey, ScimKeys, ScimKeysOfSource};
use woad_identity::{Caller, ClassifiedError, ErrorClass, RealmId, SourceId, TxResult, unchecked};

use crate::source::SourceConfig;

/// The maximum number of keys per source: one in use, its successor, and a few forgotten ones.
const MAX_KEYS: usize = 5;
/// A key's use is recorded only if the last recorded use is older than this.
const USE_RECORDING_INTERVAL_MS: u64 = 3_600_000;

/// An error from adding or removing a SCIM key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ScimKeyError {
    /// The identity source does not exist.
    #[error("no such identity source")]
    SourceNotFound,
    /// The source does not have SCIM provisioning enabled.
    #[error("this identity source does not provision by SCIM: enable its scim setting first")]
    ScimDisabled,
    /// The source has reached the maximum number of keys.
    #[error("an identity source can have at most {MAX_KEYS} keys: remove one first")]
    TooManyKeys,
    /// The source has no key with this ID.
    #[error("no such key")]
    KeyNotFound,
}

impl ClassifiedError for ScimKeyError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::SourceNotFound => (ErrorClass::NotFound, "no-such-identity-manager"),
            Self::ScimDisabled => (ErrorClass::Conflict, "scim-is-off"),
            Self::TooManyKeys => (ErrorClass::Unprocessable, "too-many"),
            Self::KeyNotFound => (ErrorClass::NotFound, "no-such-key"),
        }
    }
}

/// Returns the ID that is displayed for a key: the start of its hash.
#[must_use]
pub fn format_id(hash: &TokenHash) -> String {
    hash.as_bytes().iter().take(4).fold(String::new(), |mut id, byte| {
        let _ = write!(id, "{byte:02x}");
        id
    })
}

/// Lists a source's valid keys, oldest first.
pub(crate) fn list(read: &dyn Read, source: &SourceConfig) -> Result<Vec<StoredRecord<ScimKeys>>, AbortError> {
    let mut keys = Vec::new();
    for key in read.all::<ScimKeysOfSource>(&(source.realm.clone(), source.id.clone()))? {
        if identity_source::is_key_valid(read, &key)? {
            keys.push(key);
        }
    }
    keys.sort_by_key(|key| key.row.created_ms);
    Ok(keys)
}

/// Adds a key that is valid for `lifetime_ms` milliseconds, or indefinitely if that is zero. Existing keys stay valid.
///
/// # Errors
/// Inner error: see [`ScimKeyError`]; nothing is written in that case.
pub fn add(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &SourceId,
    key: &OpaqueToken,
    lifetime_ms: u64,
    caller: &Caller,
) -> TxResult<(), ScimKeyError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let error = match SourceConfig::load(tx, realm, id)? {
        None => Some(ScimKeyError::SourceNotFound),
        Some(source) if !source.is_on(woad_settings::source_setting::SCIM) => Some(ScimKeyError::ScimDisabled),
        Some(source) => (list(tx, &source)?.len() >= MAX_KEYS).then_some(ScimKeyError::TooManyKeys),
    };
    if let Some(error) = error {
        return Ok(TxDecision::NoWrite(Err(error)));
    }
    let now = tx.now();
    let row = ScimKey {
        created_ms: now.0,
        expires_ms: if lifetime_ms == 0 { 0 } else { now.plus_ms(lifetime_ms).0 },
        used_ms: 0,
    };
    let changes = json!({ "key": format_id(&key.hash()), "ends_ms": row.expires_ms });
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ScimKeys>((realm.clone(), id.clone(), key.hash()), row)?;
    unchecked::record_event(tx, &write_access, "idm.add_key", id.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Removes a key. Once this is committed, no replica accepts the key.
///
/// # Errors
/// Inner error: see [`ScimKeyError`]; nothing is written in that case.
pub fn remove(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &SourceId,
    key: &str,
    caller: &Caller,
) -> TxResult<(), ScimKeyError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(source) = SourceConfig::load(tx, realm, id)? else {
        return Ok(TxDecision::NoWrite(Err(ScimKeyError::SourceNotFound)));
    };
    let Some(stored_key) =
        list(tx, &source)?.into_iter().find(|stored| format_id(&stored.key.2).eq_ignore_ascii_case(key))
    else {
        return Ok(TxDecision::NoWrite(Err(ScimKeyError::KeyNotFound)));
    };
    tx.delete::<ScimKeys>(&stored_key.key)?;
    unchecked::record_event(
        tx,
        &write_access,
        "idm.remove_key",
        id.as_str(),
        json!({ "key": format_id(&stored_key.key.2) }),
    )?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Checks a key for the source's SCIM endpoint. Returns `None` if it is invalid, and otherwise whether its use should
/// be [recorded](record_use).
///
/// # Errors
/// When storage fails.
pub fn authenticate(
    read: &dyn Read,
    realm: &RealmId,
    id: &SourceId,
    key: &TokenHash,
) -> Result<Option<bool>, AbortError> {
    Ok(identity_source::find_valid_key(read, realm, id, key)?
        .map(|key| key.row.used_ms + USE_RECORDING_INTERVAL_MS <= read.now().0))
}

/// Records that a key was used.
///
/// # Errors
/// When storage fails.
pub fn record_use(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &SourceId,
    key: &TokenHash,
) -> Result<TxDecision<()>, AbortError> {
    let Some(stored_key) = identity_source::find_valid_key(tx, realm, id, key)? else {
        return Ok(TxDecision::NoWrite(()));
    };
    let used_ms = tx.now().0;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ScimKeys>(stored_key.key, ScimKey { used_ms, ..stored_key.row })?;
    Ok(TxDecision::Commit(()))
}
