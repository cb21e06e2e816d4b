//! Automatic key rotation. The next key is published before it signs, for longer than services cache a key set. The
//! previous key stays published until every token that it signed has expired.

use raft_store_core::{AbortError, DAY_MS, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::generate::GeneratedKey;
use super::record::{KeyState, SigningAlg, SigningKey, SigningKeys, store};
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{Kid, RealmId};
use crate::{TxResult, fail};

/// How long a key signs, in ms: the six months of the WLCG profile.
pub const LIFETIME_MS: u64 = 180 * DAY_MS;
/// How long a key is published before it signs, in ms. FTS fetches a key set once a day, and a realm lets services
/// cache it for as long.
pub const PUBLISHED_AHEAD_MS: u64 = 2 * DAY_MS;
/// How long a replaced key stays published, in ms: a day longer than the longest access token lifetime of any realm.
pub const RETENTION_MS: u64 = 31 * DAY_MS;

enum RotationStep {
    Publish(SigningAlg),
    Replace { old: StoredRecord<SigningKeys>, next: StoredRecord<SigningKeys> },
    Retire(StoredRecord<SigningKeys>),
}

/// Lists the rotation steps that are due, for each algorithm.
fn list_due_steps(read: &dyn Read, realm: &RealmId) -> Result<Vec<RotationStep>, AbortError> {
    let now = read.now().0;
    let keys = super::list(read, realm)?;
    let mut steps = Vec::new();
    for alg in SigningAlg::ALL {
        let mut active = None;
        let mut next = None;
        for key in keys.iter().filter(|key| key.row.alg == alg.stored()) {
            match key.row.state()? {
                KeyState::Active => active = Some(key),
                KeyState::Published if key.row.replaced_ms == 0 => next = Some(key),
                KeyState::Published if now >= key.row.replaced_ms.saturating_add(RETENTION_MS) => {
                    steps.push(RotationStep::Retire(key.clone()));
                }
                KeyState::Published | KeyState::Retired => {}
            }
        }
        let Some(active) = active else { continue };
        let expiry = active.row.activated_ms.max(active.row.created_ms).saturating_add(LIFETIME_MS);
        match next {
            None if now >= expiry.saturating_sub(PUBLISHED_AHEAD_MS) => steps.push(RotationStep::Publish(alg)),
            Some(next) if now >= next.row.created_ms.saturating_add(PUBLISHED_AHEAD_MS) => {
                steps.push(RotationStep::Replace { old: active.clone(), next: next.clone() });
            }
            _ => {}
        }
    }
    Ok(steps)
}

/// Returns the algorithms that need a new key now, or `None` if no rotation step is due in this realm. Keys are
/// generated outside transactions, because that is slow.
///
/// # Errors
/// When storage fails.
pub fn find_due_algorithms(read: &dyn Read, realm: &RealmId) -> Result<Option<Vec<SigningAlg>>, AbortError> {
    let steps = list_due_steps(read, realm)?;
    let alg_to_publish = |step: &RotationStep| if let RotationStep::Publish(alg) = step { Some(*alg) } else { None };
    Ok((!steps.is_empty()).then(|| steps.iter().filter_map(alg_to_publish).collect()))
}

/// Applies the rotation steps that are due. `generated` holds new keys, of which only those still needed are used.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn apply_due_rotation(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    generated: &[GeneratedKey],
    caller: &Caller,
) -> Result<TxDecision<()>, AbortError> {
    let write_access = WriteAccess::from_verified_secret(realm, caller);
    for step in list_due_steps(tx, realm)? {
        match step {
            RotationStep::Publish(alg) => {
                let Some(key) = generated.iter().find(|key| key.alg == alg) else { continue };
                publish(tx, &write_access, realm, key)?;
            }
            RotationStep::Replace { old, next } => replace(tx, &write_access, old, next)?,
            RotationStep::Retire(key) => retire(tx, &write_access, key, "key.retire")?,
        }
    }
    Ok(if tx.has_written() { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
}

fn publish(
    tx: &mut Tx<'_>,
    write_access: &WriteAccess<'_>,
    realm: &RealmId,
    key: &GeneratedKey,
) -> Result<(), AbortError> {
    // Cannot fail with `DuplicateKeyError`: the key is not active.
    let _ = store(tx, realm, key, KeyState::Published)?;
    write_access.record_event(tx, "key.publish", key.kid.as_str(), json!({ "alg": key.alg.name() }))
}

/// Makes `next` the active key in place of `old`. `old` is deactivated first, because only one key per algorithm may be
/// active.
pub(super) fn replace(
    tx: &mut Tx<'_>,
    write_access: &WriteAccess<'_>,
    old: StoredRecord<SigningKeys>,
    next: StoredRecord<SigningKeys>,
) -> Result<(), AbortError> {
    let now = tx.now().0;
    let kid = next.key.1.to_string();
    let replaced = old.key.1.to_string();
    put_key(tx, old.key, SigningKey { replaced_ms: now, ..with_state(old.row, KeyState::Published)? })?;
    put_key(tx, next.key, SigningKey { activated_ms: now, ..with_state(next.row, KeyState::Active)? })?;
    write_access.record_event(tx, "key.activate", &kid, json!({ "replaces": replaced }))
}

/// Removes a key from the key set and deletes its private part.
pub(super) fn retire(
    tx: &mut Tx<'_>,
    write_access: &WriteAccess<'_>,
    key: StoredRecord<SigningKeys>,
    event: &str,
) -> Result<(), AbortError> {
    let kid = key.key.1.clone();
    let row = with_state(key.row, KeyState::Retired)?;
    put_key(tx, key.key, SigningKey { private_key: Vec::new(), ..row })?;
    write_access.record_event(tx, event, kid.as_str(), json!({}))
}

pub(super) fn with_state(row: SigningKey, to: KeyState) -> Result<SigningKey, AbortError> {
    let state = row.state()?.transition_to(to).map_err(|_| AbortError::corrupt("key state"))?;
    Ok(SigningKey { state: state.stored(), ..row })
}

pub(super) fn put_key(tx: &mut Tx<'_>, key: (RealmId, Kid), row: SigningKey) -> Result<(), AbortError> {
    tx.put::<SigningKeys>(key, row)?.map_err(|_| AbortError::corrupt("active key"))
}

/// The reason a key is not rotated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RotateError {
    /// The realm has no active key for this algorithm.
    #[error("the realm has no active key of this algorithm")]
    NoActiveKey,
    /// The next key is already published and will become active on schedule.
    #[error("the next key of this algorithm is already published, and becomes active two days after its publication")]
    NextKeyPending,
}

impl ClassifiedError for RotateError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NoActiveKey => (ErrorClass::Conflict, "no-active-key"),
            Self::NextKeyPending => (ErrorClass::Conflict, "key-waiting"),
        }
    }
}

/// When the next key starts to sign.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyActivation {
    /// [`PUBLISHED_AHEAD_MS`] after its publication.
    Delayed,
    /// Now, which is meant for emergencies: services that cache the key set reject the key's tokens until they fetch
    /// the set again.
    Immediate,
}

/// Publishes the next key ahead of schedule. The previous key continues to verify.
///
/// # Errors
/// Inner error: see [`RotateError`]. Outer error: when the caller lacks the permission, storage fails, or this node is
/// sealed.
pub fn rotate(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    generated: &GeneratedKey,
    activation: KeyActivation,
    caller: &Caller,
) -> TxResult<(), RotateError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Operate)?;
    let keys = super::list(tx, realm)?;
    let find = |state: KeyState| {
        let mut candidates =
            keys.iter().filter(|key| key.row.alg == generated.alg.stored() && key.row.state == state.stored());
        candidates.find(|key| key.row.replaced_ms == 0).cloned()
    };
    let Some(old) = find(KeyState::Active) else { return fail(RotateError::NoActiveKey) };
    // Some services already know a pending key, so it is the better choice even in an emergency.
    let next = match find(KeyState::Published) {
        Some(_) if activation == KeyActivation::Delayed => return fail(RotateError::NextKeyPending),
        Some(pending) => pending,
        None => {
            publish(tx, &write_access, realm, generated)?;
            tx.get::<SigningKeys>(&(realm.clone(), generated.kid.clone()))?
                .ok_or_else(|| AbortError::corrupt("new key"))?
        }
    };
    if activation == KeyActivation::Immediate {
        replace(tx, &write_access, old, next)?;
    }
    Ok(TxDecision::Commit(Ok(())))
}
