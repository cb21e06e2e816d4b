//! Updates a client's fields.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::Value;

use super::error::ClientOperationError;
use super::indigo_format::to_object;
use super::patch::{ClientPatch, InvalidClientError};
use super::record::Client;
use super::{access_lists, forward_auth, put, registration, role_audiences, workload_binding};
use crate::access::{self, Caller, PrivilegeHolder};
use crate::ids::ClientId;
use crate::realms::realm::Realms;
use crate::tokens::custom_claim;
use crate::{TxResult, fail};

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
    let patch = &match registration::document::expand_patch(id, patch, &row.scope) {
        Ok(patch) => patch,
        Err(invalid) => return fail(ClientOperationError::Other(invalid)),
    };
    if patch.metadata_document.is_some() {
        registration::document::adopt(tx, &stored.key, &mut row)?;
    }
    if let Err(invalid) = patch.apply(&mut row, &realm.row, tx.level())? {
        return fail(ClientOperationError::Other(invalid));
    }
    if let Err(invalid) = access_lists::bind(tx, &realm.key, id, patch, &mut row)? {
        return fail(ClientOperationError::Other(invalid));
    }
    registration::document::lock_named_fields(patch, &mut row);
    if row == stored.row && patch.saml_metadata_url.is_none() {
        return Ok(TxDecision::NoWrite(Ok(row)));
    }
    access::require_rank(tx, &realm.key, caller, PrivilegeHolder::Client(&row))?;
    access::authorize_client_extension(tx, &realm.key, caller, Some(&stored.row), &row)?;
    if let Err(invalid) = workload_binding::check_issuer_exists(tx, &realm.key, patch)? {
        return fail(ClientOperationError::Other(invalid));
    }
    if let Err(reason) = forward_auth::validate_added_origins(tx, id, &stored.row.forward_auth_origins, &row)? {
        return fail(ClientOperationError::Other(InvalidClientError { field: "forward_auth_origins", reason }));
    }
    if stored.row.keycloak_claims && !row.keycloak_claims && custom_claim::needs_keycloak_claims(tx, &realm.key, id)? {
        let reason = InvalidClientError::NEEDED_BY_CLAIMS;
        return fail(ClientOperationError::Other(InvalidClientError { field: "keycloak_claims", reason }));
    }
    if let Err(invalid) = role_audiences::validate(tx, &realm.key, patch)? {
        return fail(ClientOperationError::Other(invalid));
    }
    registration::record_administrator_update(tx, &realm.row, &stored, patch, &mut row)?;
    if patch.describes_service_provider() {
        // Owners may not do this: assertions for another service provider's entity ID would give access to that
        // provider.
        let _ = access::authorize(tx, &realm.key, caller, access::Permission::ManageClients)?;
    }
    if let Err(invalid) = super::saml::sync_entity_id(tx, &realm.key, id, [Some(&stored.row), Some(&row)])? {
        return fail(ClientOperationError::Other(invalid));
    }
    if patch.saml_metadata_url.is_some() {
        // The metadata has just been fetched, or is no longer to be.
        super::saml_problem::clear_problem(tx, &realm.key, id)?;
    }
    if row == stored.row {
        return Ok(if tx.has_written() { TxDecision::Commit(Ok(row)) } else { TxDecision::NoWrite(Ok(row)) });
    }
    put(tx, &realm.key, id, &row)?;
    write_access.record_event(tx, "client.update", id.as_str(), diff_fields(id, &stored.row, &row)?)?;
    Ok(TxDecision::Commit(Ok(row)))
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
