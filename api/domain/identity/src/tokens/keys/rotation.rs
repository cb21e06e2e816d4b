//! Automatic key rotation. The next key is published before it signs, for longer than services cache a key set. The
//! previous key stays published until every token that it signed has expired.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;

use super::generate::GeneratedKey;
use super::record::{KeyState, SigningAlg, SigningKey, SigningKeys, store};
use crate::access::{self, Allowed, Caller, Right};
use crate::client::IdTokenAlg;
use crate::domain_error::{Class, Refusal};
use crate::ids::{Kid, RealmId};
use crate::realm;
use crate::{Decided, refuse};

const DAY_MS: u64 = 24 * 3600 * 1000;
/// How long a key signs, in ms: the six months of the WLCG profile.
pub const LIFETIME_MS: u64 = 180 * DAY_MS;
/// How long a key is published before it signs, in ms. FTS fetches a key set once a day, and a realm lets services
/// cache it for as long.
pub const PUBLISHED_AHEAD_MS: u64 = 2 * DAY_MS;
/// How long a replaced key stays published, in ms: a day longer than the longest access token lifetime of any realm.
pub const KEPT_MS: u64 = 31 * DAY_MS;

enum Act {
    Publish(SigningAlg),
    Replace { old: Stored<SigningKeys>, next: Stored<SigningKeys> },
    Retire(Stored<SigningKeys>),
}

/// Lists the rotation steps that are due, for each algorithm.
fn acts(read: &impl Read, realm: &RealmId) -> Result<Vec<Act>, Abort> {
    let now = read.now().0;
    let all = super::list(read, realm)?;
    let mut acts = Vec::new();
    for alg in SigningAlg::ALL {
        let mut signs = None;
        let mut next = None;
        for key in all.iter().filter(|key| key.row.alg == alg.stored()) {
            match key.row.state()? {
                KeyState::Active => signs = Some(key),
                KeyState::Published if key.row.replaced_ms == 0 => next = Some(key),
                KeyState::Published if now >= key.row.replaced_ms.saturating_add(KEPT_MS) => {
                    acts.push(Act::Retire(key.clone()));
                }
                KeyState::Published | KeyState::Retired => {}
            }
        }
        let Some(signs) = signs else { continue };
        let ends = signs.row.signs_since_ms.max(signs.row.created_ms).saturating_add(LIFETIME_MS);
        match next {
            None if now >= ends.saturating_sub(PUBLISHED_AHEAD_MS) => acts.push(Act::Publish(alg)),
            Some(next) if now >= next.row.created_ms.saturating_add(PUBLISHED_AHEAD_MS) => {
                acts.push(Act::Replace { old: signs.clone(), next: next.clone() });
            }
            _ => {}
        }
    }
    Ok(acts)
}

/// Returns the algorithms that need a new key now, or `None` if no rotation step is due in this realm. Keys are
/// generated outside transactions, because that is slow.
///
/// # Errors
/// When storage fails.
pub fn due(read: &impl Read, realm: &RealmId) -> Result<Option<Vec<SigningAlg>>, Abort> {
    let acts = acts(read, realm)?;
    let publish = |act: &Act| if let Act::Publish(alg) = act { Some(*alg) } else { None };
    Ok((!acts.is_empty()).then(|| acts.iter().filter_map(publish).collect()))
}

/// Applies the rotation steps that are due. `made` holds new keys, of which only those still needed are used.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn take_due(tx: &mut Tx<'_>, realm: &RealmId, made: &[GeneratedKey], by: &Caller) -> Result<TxDecision<()>, Abort> {
    let allowed = Allowed::proven(realm, by);
    for act in acts(tx, realm)? {
        match act {
            Act::Publish(alg) => {
                let Some(key) = made.iter().find(|key| key.alg == alg) else { continue };
                publish(tx, &allowed, realm, key)?;
            }
            Act::Replace { old, next } => replace(tx, &allowed, old, next)?,
            Act::Retire(key) => retire(tx, &allowed, key, "key.retire")?,
        }
    }
    Ok(if tx.has_written() { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
}

fn publish(tx: &mut Tx<'_>, allowed: &Allowed<'_>, realm: &RealmId, key: &GeneratedKey) -> Result<(), Abort> {
    // Cannot fail with `Taken`: the key is not active.
    let _ = store(tx, realm, key, KeyState::Published)?;
    allowed.record(tx, "key.publish", key.kid.as_str(), json!({ "alg": key.alg.name() }))
}

/// Makes `next` the active key in place of `old`. `old` is deactivated first, because only one key per algorithm may be
/// active.
pub(super) fn replace(
    tx: &mut Tx<'_>,
    allowed: &Allowed<'_>,
    old: Stored<SigningKeys>,
    next: Stored<SigningKeys>,
) -> Result<(), Abort> {
    let (now, kid, replaced) = (tx.now().0, next.key.1.to_string(), old.key.1.to_string());
    put(tx, old.key, SigningKey { replaced_ms: now, ..stepped(old.row, KeyState::Published)? })?;
    put(tx, next.key, SigningKey { signs_since_ms: now, ..stepped(next.row, KeyState::Active)? })?;
    allowed.record(tx, "key.activate", &kid, json!({ "replaces": replaced }))
}

/// Removes a key from the key set and deletes its private part.
fn retire(tx: &mut Tx<'_>, allowed: &Allowed<'_>, key: Stored<SigningKeys>, event: &str) -> Result<(), Abort> {
    let kid = key.key.1.clone();
    let row = stepped(key.row, KeyState::Retired)?;
    put(tx, key.key, SigningKey { private_key: Vec::new(), ..row })?;
    allowed.record(tx, event, kid.as_str(), json!({}))
}

fn stepped(row: SigningKey, to: KeyState) -> Result<SigningKey, Abort> {
    let state = row.state()?.step_to(to).map_err(|_| Abort::corrupt("key state"))?;
    Ok(SigningKey { state: state.stored(), ..row })
}

pub(super) fn put(tx: &mut Tx<'_>, key: (RealmId, Kid), row: SigningKey) -> Result<(), Abort> {
    tx.put::<SigningKeys>(key, row)?.map_err(|_| Abort::corrupt("active key"))
}

/// The reason a key is not rotated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RotateError {
    /// The realm has no active key for this algorithm.
    #[error("the realm has no active key of this algorithm")]
    NoActiveKey,
    /// The next key is already published and will become active on schedule.
    #[error("the next key of this algorithm is already published, and becomes active two days after its publication")]
    Waiting,
}

impl Refusal for RotateError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoActiveKey => (Class::Conflict, "no-active-key"),
            Self::Waiting => (Class::Conflict, "key-waiting"),
        }
    }
}

/// Publishes the next key ahead of schedule; it signs [`PUBLISHED_AHEAD_MS`] later. With `at_once`, meant for
/// emergencies, it signs from now on, and services that cache the key set reject its tokens until they fetch the set
/// again. The previous key continues to verify.
///
/// # Errors
/// Inner: see [`RotateError`]. Outer: when storage fails, or this node is sealed.
pub fn rotate(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    made: &GeneratedKey,
    at_once: bool,
    caller: &Caller,
) -> Decided<(), RotateError> {
    let allowed = access::may(tx, realm, caller, Right::Operate)?;
    let all = super::list(tx, realm)?;
    let find = |state: KeyState| {
        let mut of_alg = all.iter().filter(|key| key.row.alg == made.alg.stored() && key.row.state == state.stored());
        of_alg.find(|key| key.row.replaced_ms == 0).cloned()
    };
    let Some(old) = find(KeyState::Active) else { return refuse(RotateError::NoActiveKey) };
    // Some services already know a pending key, so it is the better choice even in an emergency.
    let next = match find(KeyState::Published) {
        Some(_) if !at_once => return refuse(RotateError::Waiting),
        Some(waits) => waits,
        None => {
            publish(tx, &allowed, realm, made)?;
            tx.get::<SigningKeys>(&(realm.clone(), made.kid.clone()))?.ok_or_else(|| Abort::corrupt("new key"))?
        }
    };
    if at_once {
        replace(tx, &allowed, old, next)?;
    }
    Ok(TxDecision::Commit(Ok(())))
}

/// The reason a key is not revoked.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WithdrawError {
    /// The key is not in the key set.
    #[error("no such key")]
    Unknown,
    /// The key is active, so another key must replace it first.
    #[error("this key is active: replace it with `woadctl key rotate --at-once` before you revoke it")]
    Signs,
}

impl Refusal for WithdrawError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Unknown => (Class::NotFound, "no-such-key"),
            Self::Signs => (Class::Conflict, "key-signs"),
        }
    }
}

/// Removes a possibly compromised key from the key set, which invalidates every token that it signed. The EdDSA key is
/// removed even if it is active, and clients can then no longer choose EdDSA, since a realm does not need it.
///
/// # Errors
/// Inner: see [`WithdrawError`]. Outer: when storage fails.
pub fn withdraw(tx: &mut Tx<'_>, realm: &RealmId, kid: &Kid, caller: &Caller) -> Decided<(), WithdrawError> {
    let allowed = access::may(tx, realm, caller, Right::Operate)?;
    let Some(mut key) = super::get(tx, realm, kid)? else { return refuse(WithdrawError::Unknown) };
    match key.row.state()? {
        KeyState::Retired => refuse(WithdrawError::Unknown),
        KeyState::Active if key.row.alg()? != SigningAlg::EdDsa => refuse(WithdrawError::Signs),
        state => {
            if state == KeyState::Active {
                key.row = stepped(key.row, KeyState::Published)?;
                realm::remove_id_token_alg(tx, realm, IdTokenAlg::EdDsa)?;
            }
            retire(tx, &allowed, key, "key.withdraw")?;
            Ok(TxDecision::Commit(Ok(())))
        }
    }
}
