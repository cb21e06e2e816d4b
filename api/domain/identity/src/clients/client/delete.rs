//! Deletes a client.

use raft_store_core::{AbortError, Read, Table as _, Tx, TxDecision};
use serde_json::{Value, json};

use super::error::ClientNotFoundError;
use super::logo::ClientLogos;
use super::record::{ClientNotBefore, Clients};
use super::{registration, role_audiences};
use crate::access::{self, Caller};
use crate::authentication::{hook, sign_in_rule};
use crate::clients::cedar_policies;
use crate::ids::{ClientId, RealmId};
use crate::lifecycle::expiry;
use crate::references::ReferenceTarget;
use crate::references::cascade::remove_references;
use crate::tokens::custom_claim::{self, ClaimOwner};
use crate::users::app_role::RoleCatalogues;
use crate::{TxResult, fail};

/// Deletes a client and revokes every token issued to it.
///
/// # Errors
/// Inner error: the client does not exist.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, id: &ClientId, caller: &Caller) -> TxResult<(), ClientNotFoundError> {
    let write_access = access::authorize_client_management(tx, realm, caller, id)?;
    access::authorize_dependant_deletion(tx, realm, caller, id)?;
    let has_hooks = tx.get::<Clients>(&(realm.clone(), id.clone()))?.is_some_and(|client| client.row.has_token_hooks);
    let changes = if has_hooks {
        json!({ "removed_from_hooks": hook::list_for_client(tx, realm, id.as_str())? })
    } else {
        Value::Null
    };
    if !delete_unchecked(tx, realm, id, caller)? {
        return fail(ClientNotFoundError);
    }
    write_access.record_event(tx, "client.delete", id.as_str(), changes)?;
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
    if old.row.logo_hash.is_some() {
        tx.delete::<ClientLogos>(&key)?;
    }
    // Cannot fail: deleting a client claims no entity ID.
    let _ = super::saml::sync_entity_id(tx, realm, id, [Some(&old.row), None])?;
    tx.touch::<ClientNotBefore>(&key);
    registration::delete_registration(tx, realm, id)?;
    // A later client with this ID must inherit neither roles nor policies.
    remove_references(tx, realm, &ReferenceTarget::Client(id.to_string()), caller)?;
    cedar_policies::delete_policy_set(tx, realm, id)?;
    role_audiences::remove_from_all(tx, realm, id)?;
    custom_claim::delete_all(tx, realm, &ClaimOwner::Client(id.clone()))?;
    if old.row.has_sign_in_rules {
        sign_in_rule::delete_for_client(tx, realm, id)?;
    }
    if old.row.has_token_hooks {
        hook::remove_client(tx, realm, id)?;
    }
    if tx.level() >= RoleCatalogues::SINCE {
        tx.delete::<RoleCatalogues>(&(realm.clone(), id.to_string()))?;
    }
    expiry::delete(tx, realm, expiry::LifecycleSubject::Client(id.clone()))?;
    Ok(true)
}
