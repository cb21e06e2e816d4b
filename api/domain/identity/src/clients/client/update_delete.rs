//! Updating, disabling and deleting a client.

use raft_store_core::{AbortError, Read, StoredRecord, Table as _, Tx, TxDecision};
use serde_json::Value;

use super::indigo_format::to_object;
use super::patch::{ClientPatch, InvalidClientError};
use super::record::{Client, ClientNotBefore, Clients};
use super::{put, registration, role_audiences};
use crate::access::{self, Caller, PrivilegeHolder};
use crate::clients::cedar_policies;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{ClientId, RealmId};
use crate::lifecycle::expiry;
use crate::realms::realm::Realms;
use crate::references::ReferenceTarget;
use crate::references::cascade::remove_references;
use crate::users::app_role::RoleCatalogues;
use crate::{TxResult, fail};

/// The client does not exist.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such client")]
pub struct ClientNotFoundError;

impl ClassifiedError for ClientNotFoundError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        (ErrorClass::NotFound, "no-such-client")
    }
}

/// An error from an operation on a client: either the client does not exist, or the operation failed with `E`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ClientOperationError<E> {
    /// The client does not exist.
    #[error("no such client")]
    NotFound,
    /// An error that is specific to the operation.
    #[error(transparent)]
    Other(E),
}

impl<E: ClassifiedError> ClassifiedError for ClientOperationError<E> {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => ClientNotFoundError.kind(),
            Self::Other(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Other(error) = self { error.field() } else { None }
    }
}

/// Updates a client's fields. If the new authentication method needs a secret and the old one did not, the client has
/// none until [`rotate_secret`](super::rotate_secret()) sets one. If the new method needs none, the old secret is
/// deleted.
///
/// # Errors
/// Inner error: the client does not exist, or the first invalid field; nothing is written then.
pub fn update(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: &ClientId,
    patch: &ClientPatch,
    caller: &Caller,
) -> TxResult<Client, ClientOperationError<InvalidClientError>> {
    let write_access = access::authorize_client_management(tx, &realm.key, caller, id)?;
    let Some(stored) = super::get(tx, &realm.key, id)? else { return fail(ClientOperationError::NotFound) };
    let mut row = stored.row.clone();
    if let Err(invalid) = patch.apply(&mut row, &realm.row, tx.level())? {
        return fail(ClientOperationError::Other(invalid));
    }
    if row == stored.row {
        return Ok(TxDecision::NoWrite(Ok(row)));
    }
    access::require_rank(tx, &realm.key, caller, PrivilegeHolder::Client(&row))?;
    access::authorize_client_extension(tx, &realm.key, caller, Some(&stored.row), &row)?;
    if let Err(invalid) = role_audiences::validate(tx, &realm.key, patch)? {
        return fail(ClientOperationError::Other(invalid));
    }
    registration::record_administrator_update(tx, &realm.row, &stored, patch, &mut row)?;
    if patch.saml_metadata.is_some() {
        // Owners may not do this: assertions for another service provider's entity ID would give access to that
        // provider.
        let _ = access::authorize(tx, &realm.key, caller, access::Permission::ManageClients)?;
    }
    if let Err(invalid) = super::saml::sync_entity_id(tx, &realm.key, id, [Some(&stored.row), Some(&row)])? {
        return fail(ClientOperationError::Other(invalid));
    }
    put(tx, &realm.key, id, &row)?;
    write_access.record_event(tx, "client.update", id.as_str(), diff_fields(id, &stored.row, &row)?)?;
    Ok(TxDecision::Commit(Ok(row)))
}

/// Enables or disables a client. Disabling revokes every access token issued so far, on every replica once this is
/// committed, and enabling does not restore them. Users' grants do become valid again, so users who are signed in at
/// the client stay signed in.
///
/// # Errors
/// Inner error: the client does not exist.
pub fn set_active(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    active: bool,
    caller: &Caller,
) -> TxResult<Client, ClientNotFoundError> {
    let write_access = access::authorize_client_management(tx, realm, caller, id)?;
    let Some(StoredRecord { mut row, .. }) = super::get(tx, realm, id)? else { return fail(ClientNotFoundError) };
    if row.active == active {
        return Ok(TxDecision::NoWrite(Ok(row)));
    }
    row.active = active;
    row.status_changed_ms = tx.now().0;
    row.status_changed_revision = tx.revision().0;
    caller.name().clone_into(&mut row.status_changed_by);
    put(tx, realm, id, &row)?;
    let action = if active { "client.enable" } else { "client.disable" };
    write_access.record_event(tx, action, id.as_str(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(row)))
}

/// Deletes a client and revokes every token issued to it.
///
/// # Errors
/// Inner error: the client does not exist.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, id: &ClientId, caller: &Caller) -> TxResult<(), ClientNotFoundError> {
    let write_access = access::authorize_client_management(tx, realm, caller, id)?;
    access::authorize_dependant_deletion(tx, realm, caller, id)?;
    if !delete_unchecked(tx, realm, id, caller)? {
        return fail(ClientNotFoundError);
    }
    write_access.record_event(tx, "client.delete", id.as_str(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Deletes a client and its owners without an access check, and revokes every token issued to it. Returns whether the
/// client existed.
pub(crate) fn delete_unchecked(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    caller: &Caller,
) -> Result<bool, AbortError> {
    let key = (realm.clone(), id.clone());
    let Some(old) = tx.get::<Clients>(&key)? else { return Ok(false) };
    tx.delete::<Clients>(&key)?;
    // Cannot fail: deleting a client claims no entity ID.
    let _ = super::saml::sync_entity_id(tx, realm, id, [Some(&old.row), None])?;
    tx.touch::<ClientNotBefore>(&key);
    registration::delete_registration(tx, realm, id)?;
    // A later client with this ID must inherit neither roles nor policies.
    remove_references(tx, realm, &ReferenceTarget::Client(id.to_string()), caller)?;
    cedar_policies::delete_policy_set(tx, realm, id)?;
    role_audiences::remove_from_all(tx, realm, id)?;
    if tx.level() >= RoleCatalogues::SINCE {
        tx.delete::<RoleCatalogues>(&(realm.clone(), id.to_string()))?;
    }
    expiry::delete(tx, realm, expiry::LifecycleSubject::Client(id.clone()))?;
    Ok(true)
}

/// Returns the fields that differ, with their new values (null if unset). The object contains no secret.
pub(super) fn diff_fields(id: &ClientId, old: &Client, new: &Client) -> Result<Value, AbortError> {
    let to_fields = |row: &Client| match serde_json::to_value(to_object(id, row)?) {
        Ok(Value::Object(fields)) => Ok(fields),
        _ => Err(AbortError::corrupt("client")),
    };
    let old = to_fields(old)?;
    let new = to_fields(new)?;
    let mut changes: serde_json::Map<String, Value> =
        old.keys().filter(|name| !new.contains_key(*name)).map(|name| (name.clone(), Value::Null)).collect();
    changes.extend(new.into_iter().filter(|(name, value)| old.get(name) != Some(value)));
    Ok(Value::Object(changes))
}
