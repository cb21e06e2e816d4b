//! Adds keys that an operator brings into a realm: those of its previous server, or an EdDSA key.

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

/// The reason no key is added.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TakeError {
    /// The realm already has a key with this ID.
    #[error("the realm already has a key with the id {0}")]
    Exists(Kid),
    /// The key that is to become active is not among the imported keys.
    #[error("there is no key {0} in the file")]
    NoSuchKey(Kid),
    /// Nodes of the previous release can't read an EdDSA key.
    #[error("EdDSA keys are not available until the cluster's upgrade is finalised")]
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

/// Imports keys that signed tokens on another server. They verify for [`super::KEPT_MS`]. The key `signs` becomes
/// active immediately, since services that cache the previous server's key set already know it.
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
        // This includes retired keys, whose tokens must not become valid again.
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

/// Allows the realm's clients to have their ID tokens signed with Ed25519. The key is active immediately, because a
/// client that chooses it fetches the key set afterwards. Does nothing if EdDSA is already allowed.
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
