//! Keys that an operator brings into a realm: those of its former server, or one of another kind.

use raft_store_core::{Abort, Read, Tx, TxDecision};
use serde_json::json;

use super::generate::GeneratedKey;
use super::record::{ActiveKey, KeyState, SigningAlg, SigningKey, SigningKeys, store};
use super::rotation::{put, replace};
use crate::access::{self, Caller, Right};
use crate::client::IdTokenAlg;
use crate::domain_error::{Class, Refusal};
use crate::ids::{Kid, RealmId};
use crate::realm;
use crate::{Decided, refuse};

/// Why no key was taken.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TakeError {
    /// The realm has one with this id.
    #[error("the realm has a key {0} already")]
    Exists(Kid),
    /// The key that is to sign is not among the new ones.
    #[error("there is no key {0} in the file")]
    NoSuchKey(Kid),
    /// Nodes of the release before can't read it.
    #[error("there can be no EdDSA key until the cluster's upgrade is finalised")]
    NotYet,
}

impl Refusal for TakeError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Exists(_) => (Class::Taken, "key-exists"),
            Self::NoSuchKey(_) => (Class::Invalid, "no-such-key"),
            Self::NotYet => (Class::Conflict, "not-yet"),
        }
    }
}

/// Takes keys that signed tokens at another server. They verify for [`super::KEPT_MS`], and `signs` signs from now on: services
/// that keep the former server's key set know it.
///
/// # Errors
/// Inner: see [`TakeError`]; nothing is written then. Outer: when storage fails, or this node is sealed.
pub fn import(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    keys: &[GeneratedKey],
    signs: Option<&Kid>,
    caller: &Caller,
) -> Decided<(), TakeError> {
    let allowed = access::may(tx, realm, caller, Right::Operate)?;
    if let Some(kid) = signs.filter(|kid| !keys.iter().any(|key| key.kid == **kid)) {
        return refuse(TakeError::NoSuchKey(kid.clone()));
    }
    for key in keys {
        // Also a retired one: its tokens must not count again.
        if super::get(tx, realm, &key.kid)?.is_some() {
            return refuse(TakeError::Exists(key.kid.clone()));
        }
    }
    for key in keys {
        // Cannot fail with `Taken`: the key is not active.
        let _ = store(tx, realm, key, KeyState::Published)?;
        allowed.record(tx, "key.import", key.kid.as_str(), json!({ "alg": key.alg.name() }))?;
        let at = (realm.clone(), key.kid.clone());
        let stored = tx.get::<SigningKeys>(&at)?.ok_or_else(|| Abort::corrupt("new key"))?;
        if signs != Some(&key.kid) {
            let now = tx.now().0;
            put(tx, at, SigningKey { replaced_ms: now, ..stored.row })?;
            continue;
        }
        let active = tx.find::<ActiveKey>(&(realm.clone(), key.alg.stored().unsigned_abs()))?;
        replace(tx, &allowed, active.ok_or_else(|| Abort::corrupt("active key"))?, stored)?;
    }
    Ok(TxDecision::Commit(Ok(())))
}

/// Lets clients of the realm have their ID tokens signed by Ed25519. The key signs at once: who asks for such tokens reads the
/// key set after this. Does nothing where it is allowed already.
///
/// # Errors
/// Inner: see [`TakeError`]; nothing is written then. Outer: when storage fails, or this node is sealed.
pub fn allow_eddsa(tx: &mut Tx<'_>, realm: &RealmId, made: &GeneratedKey, caller: &Caller) -> Decided<(), TakeError> {
    let allowed = access::may(tx, realm, caller, Right::Operate)?;
    if tx.level() < super::EDDSA_SINCE {
        return refuse(TakeError::NotYet);
    }
    if tx.find::<ActiveKey>(&(realm.clone(), SigningAlg::EdDsa.stored().unsigned_abs()))?.is_some() {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    store(tx, realm, made, KeyState::Active)?.map_err(|_| Abort::corrupt("active key"))?;
    realm::add_id_token_alg(tx, realm, IdTokenAlg::EdDsa)?;
    allowed.record(tx, "key.allow_eddsa", made.kid.as_str(), json!({}))?;
    Ok(TxDecision::Commit(Ok(())))
}
