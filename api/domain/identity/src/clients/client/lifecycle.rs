//! Updating, disabling and deleting a client, and rotating its secret.

use raft_store_core::{Abort, Read, Stored, Table as _, Tx, TxDecision};
use serde_json::{Value, json};

use super::object::object;
use super::patch::{ClientPatch, InvalidClient};
use super::record::{Client, ClientNotBefore, Clients};
use super::secret::{self, ClientSecret};
use super::{put, registration, role_audiences};
use crate::access::{self, Caller, Whose};
use crate::app_role::RoleCatalogues;
use crate::domain_error::{Class, Refusal};
use crate::ending;
use crate::ids::{ClientId, RealmId};
use crate::realm::Realms;
use crate::references::Target;
use crate::references::cascade::cascade;
use crate::{Decided, policy_set, refuse};

/// The client does not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such client")]
pub struct NoSuchClient;

impl Refusal for NoSuchClient {
    fn kind(&self) -> (Class, &'static str) {
        (Class::NotFound, "no-such-client")
    }
}

/// An error from an operation on a client: either the client does not exist, or the operation failed with `E`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoSuchClientOr<E> {
    /// The client does not exist.
    #[error("no such client")]
    NoSuchClient,
    /// An error that is specific to the operation.
    #[error(transparent)]
    Other(E),
}

impl<E: Refusal> Refusal for NoSuchClientOr<E> {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchClient => NoSuchClient.kind(),
            Self::Other(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Other(error) = self { error.field() } else { None }
    }
}

/// The secret cannot be rotated because the client's authentication method uses none.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the client's authentication method uses no secret")]
pub struct NoSecretUsed;

impl Refusal for NoSecretUsed {
    fn kind(&self) -> (Class, &'static str) {
        (Class::Conflict, "no-secret-used")
    }
}

/// The credentials that rotating a secret revokes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SecretEnds {
    /// Only the old secret.
    Secret,
    /// The old secret, and every token issued so far.
    SecretAndTokens,
}

/// Updates a client's fields. If the new authentication method needs a secret and the old one did not, the client has
/// none until [`rotate_secret`] sets one. If the new method needs none, the old secret is deleted.
///
/// # Errors
/// Inner: the client does not exist, or the first invalid field; nothing is written then.
pub fn update(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: &ClientId,
    patch: &ClientPatch,
    caller: &Caller,
) -> Decided<Client, NoSuchClientOr<InvalidClient>> {
    let allowed = access::may_manage(tx, &realm.key, caller, id)?;
    let Some(stored) = super::get(tx, &realm.key, id)? else { return refuse(NoSuchClientOr::NoSuchClient) };
    let mut row = stored.row.clone();
    if let Err(invalid) = patch.apply(&mut row, &realm.row, tx.level())? {
        return refuse(NoSuchClientOr::Other(invalid));
    }
    if row == stored.row {
        return Ok(TxDecision::NoWrite(Ok(row)));
    }
    access::at_least(tx, &realm.key, caller, Whose::Client(&row))?;
    access::may_extend_client(tx, &realm.key, caller, Some(&stored.row), &row)?;
    if let Err(invalid) = role_audiences::validate(tx, &realm.key, patch)? {
        return refuse(NoSuchClientOr::Other(invalid));
    }
    registration::record_administrator_update(tx, &realm.row, &stored, patch, &mut row)?;
    if patch.saml_metadata.is_some() {
        // Owners may not do this: assertions for another service provider's entity id would give access to that
        // provider.
        let _ = access::may(tx, &realm.key, caller, access::Right::ManageClients)?;
    }
    if let Err(invalid) = super::saml::follow(tx, (&realm.key, id), [Some(&stored.row), Some(&row)])? {
        return refuse(NoSuchClientOr::Other(invalid));
    }
    put(tx, &realm.key, id, &row)?;
    allowed.record(tx, "client.update", id.as_str(), difference(id, &stored.row, &row)?)?;
    Ok(TxDecision::Commit(Ok(row)))
}

/// Enables or disables a client. Disabling revokes every access token issued so far, on every replica once this is
/// committed, and enabling does not restore them. Users' grants do become valid again, so users who are signed in at
/// the client stay signed in.
///
/// # Errors
/// Inner: the client does not exist.
pub fn set_active(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    active: bool,
    caller: &Caller,
) -> Decided<Client, NoSuchClient> {
    let allowed = access::may_manage(tx, realm, caller, id)?;
    let Some(Stored { mut row, .. }) = super::get(tx, realm, id)? else { return refuse(NoSuchClient) };
    if row.active == active {
        return Ok(TxDecision::NoWrite(Ok(row)));
    }
    row.active = active;
    row.status_changed_ms = tx.now().0;
    row.status_changed_revision = tx.revision().0;
    caller.name().clone_into(&mut row.status_changed_by);
    put(tx, realm, id, &row)?;
    let what = if active { "client.enable" } else { "client.disable" };
    allowed.record(tx, what, id.as_str(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(row)))
}

/// Deletes a client and revokes every token issued to it.
///
/// # Errors
/// Inner: the client does not exist.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, id: &ClientId, caller: &Caller) -> Decided<(), NoSuchClient> {
    let allowed = access::may_manage(tx, realm, caller, id)?;
    access::may_delete_dependants_of(tx, realm, caller, id)?;
    if !drop_client(tx, realm, id, caller)? {
        return refuse(NoSuchClient);
    }
    allowed.record(tx, "client.delete", id.as_str(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Whether `secret` is the client's current secret. Only for callers who may replace it.
///
/// # Errors
/// When the caller may not manage the client, or storage fails.
pub fn has_secret(
    read: &impl Read,
    realm: &RealmId,
    id: &ClientId,
    secret: &ClientSecret,
    caller: &Caller,
) -> Result<bool, Abort> {
    access::may_manage(read, realm, caller, id)?;
    let kept = super::get(read, realm, id)?.map(|client| client.row.secrets).unwrap_or_default();
    Ok(secret::SecretKey::load(read, realm)?.proves(id.as_str(), secret.reveal(), &kept))
}

/// Replaces the client's secret with `secret`, which must be fresh. The old secret stops working immediately.
///
/// # Errors
/// Inner: the client does not exist or uses no secret.
pub fn rotate_secret(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    secret: &ClientSecret,
    ends: SecretEnds,
    caller: &Caller,
) -> Decided<Client, NoSuchClientOr<NoSecretUsed>> {
    let allowed = access::may_manage(tx, realm, caller, id)?;
    let Some(Stored { mut row, .. }) = super::get(tx, realm, id)? else {
        return refuse(NoSuchClientOr::NoSuchClient);
    };
    if !row.auth_method()?.needs_secret() {
        return refuse(NoSuchClientOr::Other(NoSecretUsed));
    }
    secret::set(tx, realm, id, &mut row, secret)?;
    put(tx, realm, id, &row)?;
    let tokens = ends == SecretEnds::SecretAndTokens;
    if tokens {
        tx.touch::<ClientNotBefore>(&(realm.clone(), id.clone()));
    }
    allowed.record(tx, "client.rotate_secret", id.as_str(), json!({"tokens_ended": tokens}))?;
    Ok(TxDecision::Commit(Ok(row)))
}

/// Deletes a client and its owners without an access check, and revokes every token issued to it. Returns whether the
/// client existed.
pub(crate) fn drop_client(tx: &mut Tx<'_>, realm: &RealmId, id: &ClientId, caller: &Caller) -> Result<bool, Abort> {
    let at = (realm.clone(), id.clone());
    let Some(old) = tx.get::<Clients>(&at)? else { return Ok(false) };
    tx.delete::<Clients>(&at)?;
    // Cannot fail: deleting a client claims no entity id.
    let _ = super::saml::follow(tx, (realm, id), [Some(&old.row), None])?;
    tx.touch::<ClientNotBefore>(&at);
    registration::forget(tx, realm, id)?;
    // A later client with this id must inherit neither roles nor policies.
    cascade(tx, realm, &Target::Client(id.to_string()), caller)?;
    policy_set::forget(tx, realm, id)?;
    role_audiences::remove_from_all(tx, realm, id)?;
    if tx.level() >= RoleCatalogues::SINCE {
        tx.delete::<RoleCatalogues>(&(realm.clone(), id.to_string()))?;
    }
    ending::forget(tx, realm, ending::Whose::Client(id.clone()))?;
    Ok(true)
}

/// Returns the fields that differ, with their new values (null if unset). The object contains no secret.
pub(super) fn difference(id: &ClientId, old: &Client, new: &Client) -> Result<Value, Abort> {
    let fields = |row: &Client| match serde_json::to_value(object(id, row)?) {
        Ok(Value::Object(fields)) => Ok(fields),
        _ => Err(Abort::corrupt("client")),
    };
    let (old, new) = (fields(old)?, fields(new)?);
    let mut changes: serde_json::Map<String, Value> =
        old.keys().filter(|name| !new.contains_key(*name)).map(|name| (name.clone(), Value::Null)).collect();
    changes.extend(new.into_iter().filter(|(name, value)| old.get(name) != Some(value)));
    Ok(Value::Object(changes))
}
