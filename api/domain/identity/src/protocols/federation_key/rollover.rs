//! Adds, promotes and retires federation keys.

use raft_store_core::{AbortError, ClusterLevel, Read, Tx, TxDecision};
use serde_json::json;
use woad_saml::KeyPairError;
use zeroize::Zeroizing;

use super::entity::FederationEntity;
use super::key_ring::{KeyRing, PrivateKey};
use super::view::{FederationKeyView, derive_id};
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::RealmId;
use crate::protocols::openid_federation::EntityKey;
use crate::{TxResult, fail};

/// The reason why a step of a rollover is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum KeyRolloverError {
    /// The entity names an identity source that does not exist or does not use SAML.
    #[error("no such entity: expected saml-idp, openid-federation, or saml-sp: and the ID of a SAML identity source")]
    EntityNotFound,
    /// The entity has no key with this ID.
    #[error("the entity has no such key")]
    KeyNotFound,
    /// Nodes of the previous release would ignore the second key.
    #[error("keys can be replaced once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    UpgradeNotFinalised,
    /// The entity already has two keys.
    #[error("a rollover is in progress: promote the next key, and retire the previous one")]
    InProgress,
    /// There is no key to promote.
    #[error("the entity has no next key: add one, or specify the previous key's ID to return to that key")]
    NoNextKey,
    /// There is no key to retire.
    #[error("the entity has no previous key: promote the next key first, or specify its ID to discard it")]
    NoPreviousKey,
    /// The key to add or retire is the one that signs.
    #[error("this is the active key")]
    ActiveKey,
    /// The supplied SAML key cannot be used.
    #[error(transparent)]
    InvalidKey(#[from] KeyPairError),
    /// More than one SAML key, or an OpenID Federation key, was supplied.
    #[error("only one key for a SAML entity can be supplied; a key for OpenID Federation is always generated")]
    UnexpectedKey,
}

impl ClassifiedError for KeyRolloverError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::EntityNotFound => (ErrorClass::NotFound, "no-such-entity"),
            Self::KeyNotFound => (ErrorClass::NotFound, "no-such-key"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
            Self::InProgress => (ErrorClass::Conflict, "rollover-in-progress"),
            Self::NoNextKey | Self::NoPreviousKey | Self::ActiveKey => (ErrorClass::Conflict, "wrong-key-state"),
            Self::InvalidKey(_) | Self::UnexpectedKey => (ErrorClass::Invalid, "invalid-key"),
        }
    }
}

type RolloverResult = TxResult<Vec<FederationKeyView>, KeyRolloverError>;

/// Checks that the caller may add a key. A holder of the identity provider's private key can sign in to every SAML
/// application without leaving a trace, so only an operator may supply it.
///
/// # Errors
/// When the caller lacks permission, or storage fails.
pub fn authorize_new_key(
    read: &dyn Read,
    realm: &RealmId,
    entity: &FederationEntity,
    is_supplied: bool,
    caller: &Caller,
) -> Result<(), AbortError> {
    let needs_operator = is_supplied && *entity == FederationEntity::SamlIdp;
    access::authorize(read, realm, caller, if needs_operator { Permission::Operate } else { Permission::Administer })
        .map(drop)
}

/// Stores a generated key, unless the entity already has one.
///
/// # Errors
/// When storage fails, or this node is sealed.
pub fn store_first_key(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    entity: &FederationEntity,
    key: &[u8],
) -> Result<TxDecision<()>, AbortError> {
    if KeyRing::load(tx, realm, entity)?.is_some() {
        return Ok(TxDecision::NoWrite(()));
    }
    KeyRing::new(Zeroizing::new(key.to_vec())).store(tx, realm, entity).map(TxDecision::Commit)
}

fn parse_new_key(entity: &FederationEntity, key: &[u8], is_supplied: bool) -> Result<PrivateKey, KeyRolloverError> {
    if *entity == FederationEntity::OpenIdFederation {
        let is_valid = !is_supplied && EntityKey::parse(key).is_some();
        return is_valid.then(|| Zeroizing::new(key.to_vec())).ok_or(KeyRolloverError::UnexpectedKey);
    }
    let ring = KeyRing::from_pem(key)?;
    if ring.standby.is_some() { Err(KeyRolloverError::UnexpectedKey) } else { Ok(ring.active) }
}

fn commit(
    tx: &mut Tx<'_>,
    (realm, entity): (&RealmId, &FederationEntity),
    write_access: &WriteAccess<'_>,
    ring: KeyRing,
    action: &str,
    key_id: &str,
) -> RolloverResult {
    if tx.level() < ClusterLevel::RELEASE_0_4 {
        return fail(KeyRolloverError::UpgradeNotFinalised);
    }
    let ring = KeyRing { changed_ms: tx.now().0, ..ring };
    ring.store(tx, realm, entity)?;
    write_access.record_event(tx, action, &entity.to_string(), json!({ "key": key_id }))?;
    Ok(TxDecision::Commit(Ok(ring.describe(entity))))
}

/// Publishes a new key beside the active one, and returns the entity's keys. An entity's first key is active at once.
/// `is_supplied` is whether the key comes from the caller.
///
/// # Errors
/// Inner error: see [`KeyRolloverError`]; nothing is written then.
pub fn add_key(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    entity: &FederationEntity,
    key: &[u8],
    is_supplied: bool,
    caller: &Caller,
) -> RolloverResult {
    authorize_new_key(tx, realm, entity, is_supplied, caller)?;
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let key = match parse_new_key(entity, key, is_supplied) {
        Ok(key) => key,
        Err(error) => return fail(error),
    };
    let id = derive_id(entity, &key);
    let ring = match KeyRing::load(tx, realm, entity)? {
        None if matches!(entity, FederationEntity::SamlSp(_)) => return fail(KeyRolloverError::EntityNotFound),
        None => KeyRing::new(key),
        Some(ring) if ring.standby.is_some() => return fail(KeyRolloverError::InProgress),
        Some(ring) if derive_id(entity, &ring.active) == id => return fail(KeyRolloverError::ActiveKey),
        Some(ring) => KeyRing { standby: Some(key), is_promoted: false, ..ring },
    };
    commit(tx, (realm, entity), &write_access, ring, "federation_key.add", &id)
}

/// Splits the standby key off an entity's keys. Without an ID, the key must be in the state that the step expects, so
/// that a repeated or premature command cannot undo the rollover.
fn take_standby(
    read: &dyn Read,
    realm: &RealmId,
    entity: &FederationEntity,
    key_id: Option<&str>,
    expects_previous: bool,
) -> Result<Result<(KeyRing, PrivateKey), KeyRolloverError>, AbortError> {
    let missing = if expects_previous { KeyRolloverError::NoPreviousKey } else { KeyRolloverError::NoNextKey };
    let Some(mut ring) = KeyRing::load(read, realm, entity)? else {
        return Ok(Err(if matches!(entity, FederationEntity::SamlSp(_)) {
            KeyRolloverError::EntityNotFound
        } else {
            missing
        }));
    };
    Ok(match (key_id, ring.standby.take()) {
        (None, Some(standby)) if ring.is_promoted == expects_previous => Ok((ring, standby)),
        (None, _) => Err(missing),
        (Some(id), Some(standby)) if derive_id(entity, &standby) == id => Ok((ring, standby)),
        (Some(id), _) if derive_id(entity, &ring.active) == id => Err(KeyRolloverError::ActiveKey),
        (Some(_), _) => Err(KeyRolloverError::KeyNotFound),
    })
}

/// Makes the next key the one that signs, and returns the entity's keys. With the previous key's ID, this undoes a
/// promotion.
///
/// # Errors
/// Inner error: see [`KeyRolloverError`]; nothing is written then.
pub fn promote_key(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    entity: &FederationEntity,
    key_id: Option<&str>,
    caller: &Caller,
) -> RolloverResult {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let expects_previous = false;
    let (old, active) = match take_standby(tx, realm, entity, key_id, expects_previous)? {
        Ok(keys) => keys,
        Err(error) => return fail(error),
    };
    let id = derive_id(entity, &active);
    let ring = KeyRing { standby: Some(old.active), is_promoted: !old.is_promoted, ..KeyRing::new(active) };
    commit(tx, (realm, entity), &write_access, ring, "federation_key.promote", &id)
}

/// Deletes the previous key, and returns the entity's keys. With the next key's ID, this cancels the rollover.
///
/// # Errors
/// Inner error: see [`KeyRolloverError`]; nothing is written then.
pub fn retire_key(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    entity: &FederationEntity,
    key_id: Option<&str>,
    caller: &Caller,
) -> RolloverResult {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let expects_previous = true;
    let (old, retired) = match take_standby(tx, realm, entity, key_id, expects_previous)? {
        Ok(keys) => keys,
        Err(error) => return fail(error),
    };
    let id = derive_id(entity, &retired);
    commit(tx, (realm, entity), &write_access, KeyRing::new(old.active), "federation_key.retire", &id)
}
