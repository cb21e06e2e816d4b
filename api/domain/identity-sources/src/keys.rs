//! The keys for an identity source's SCIM endpoint. Each key is shown once, and only its hash is stored.

use std::fmt::Write as _;

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Right};
use woad_identity::idm::{self, KeysOfManager, ScimKey, ScimKeys};
use woad_identity::opaque::{OpaqueToken, TokenHash};
use woad_identity::{Caller, Class, Decided, ManagerId, RealmId, Refusal, domain};

use crate::source::Source;

/// The maximum number of keys per source: one in use, its successor, and a few forgotten ones.
const MAX_KEYS: usize = 5;
/// A key's use is recorded only if the last recorded use is older than this.
const USE_NOTED_EVERY_MS: u64 = 3_600_000;

/// An error from adding or removing a SCIM key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoKey {
    /// The identity source does not exist.
    #[error("no such identity source")]
    NoSuchManager,
    /// The source does not have SCIM provisioning enabled.
    #[error("this identity source does not provision by SCIM: enable its scim setting first")]
    ScimIsOff,
    /// The source has reached the maximum number of keys.
    #[error("an identity source can have at most {MAX_KEYS} keys: remove one first")]
    TooMany,
    /// The source has no key with this ID.
    #[error("no such key")]
    NotFound,
}

impl Refusal for NoKey {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchManager => (Class::NotFound, "no-such-identity-manager"),
            Self::ScimIsOff => (Class::Conflict, "scim-is-off"),
            Self::TooMany => (Class::Unfit, "too-many"),
            Self::NotFound => (Class::NotFound, "no-such-key"),
        }
    }
}

/// Returns the ID that is displayed for a key: the start of its hash.
#[must_use]
pub fn id_of(hash: &TokenHash) -> String {
    hash.as_bytes().iter().take(4).fold(String::new(), |mut id, byte| {
        let _ = write!(id, "{byte:02x}");
        id
    })
}

/// Lists a source's valid keys, oldest first.
pub(crate) fn list(read: &impl Read, source: &Source) -> Result<Vec<Stored<ScimKeys>>, Abort> {
    let mut keys = Vec::new();
    for key in read.all::<KeysOfManager>(&(source.realm.clone(), source.id.clone()))? {
        if idm::key_counts(read, &key)? {
            keys.push(key);
        }
    }
    keys.sort_by_key(|key| key.row.created_ms);
    Ok(keys)
}

/// Adds a key that is valid for `lasts_ms` milliseconds, or indefinitely if that is zero. Existing keys stay valid.
///
/// # Errors
/// Inner: see [`NoKey`]; nothing is written in that case.
pub fn add(
    tx: &mut Tx<'_>,
    (realm, id): (&RealmId, &ManagerId),
    (key, lasts_ms): (&OpaqueToken, u64),
    caller: &Caller,
) -> Decided<(), NoKey> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let refusal = match Source::get(tx, realm, id)? {
        None => Some(NoKey::NoSuchManager),
        Some(source) if !source.is_on(woad_settings::idm::SCIM) => Some(NoKey::ScimIsOff),
        Some(source) => (list(tx, &source)?.len() >= MAX_KEYS).then_some(NoKey::TooMany),
    };
    if let Some(refusal) = refusal {
        return Ok(TxDecision::NoWrite(Err(refusal)));
    }
    let now = tx.now();
    let row =
        ScimKey { created_ms: now.0, ends_ms: if lasts_ms == 0 { 0 } else { now.plus_ms(lasts_ms).0 }, used_ms: 0 };
    let changes = json!({ "key": id_of(&key.hash()), "ends_ms": row.ends_ms });
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<ScimKeys>((realm.clone(), id.clone(), key.hash()), row)?;
    domain::record(tx, &allowed, "idm.add_key", id.as_str(), changes)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Removes a key. Once this is committed, no replica accepts the key.
///
/// # Errors
/// Inner: see [`NoKey`]; nothing is written in that case.
pub fn remove(tx: &mut Tx<'_>, (realm, id): (&RealmId, &ManagerId), key: &str, caller: &Caller) -> Decided<(), NoKey> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    let Some(source) = Source::get(tx, realm, id)? else { return Ok(TxDecision::NoWrite(Err(NoKey::NoSuchManager))) };
    let Some(found) = list(tx, &source)?.into_iter().find(|one| id_of(&one.key.2).eq_ignore_ascii_case(key)) else {
        return Ok(TxDecision::NoWrite(Err(NoKey::NotFound)));
    };
    tx.delete::<ScimKeys>(&found.key)?;
    domain::record(tx, &allowed, "idm.remove_key", id.as_str(), json!({ "key": id_of(&found.key.2) }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Checks a key for the source's SCIM endpoint. Returns `None` if it is invalid, and otherwise whether its use should
/// be [recorded](note_use).
///
/// # Errors
/// When storage fails.
pub fn opens(read: &impl Read, (realm, id): (&RealmId, &ManagerId), key: &TokenHash) -> Result<Option<bool>, Abort> {
    Ok(idm::valid_key(read, realm, id, key)?.map(|key| key.row.used_ms + USE_NOTED_EVERY_MS <= read.now().0))
}

/// Records that a key was used.
///
/// # Errors
/// When storage fails.
pub fn note_use(
    tx: &mut Tx<'_>,
    (realm, id): (&RealmId, &ManagerId),
    key: &TokenHash,
) -> Result<TxDecision<()>, Abort> {
    let Some(found) = idm::valid_key(tx, realm, id, key)? else { return Ok(TxDecision::NoWrite(())) };
    let used_ms = tx.now().0;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<ScimKeys>(found.key, ScimKey { used_ms, ..found.row })?;
    Ok(TxDecision::Commit(()))
}
