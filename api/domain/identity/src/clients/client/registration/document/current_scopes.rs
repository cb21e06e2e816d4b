//! Keeps the scopes of a stored client in line with those that the realm opens to registration, without a fetch.
//!
//! Each client is updated at its next request, because one transaction cannot rewrite all of a realm's clients.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};

use crate::access::{Caller, WriteAccess};
use crate::clients::client::patch::parse_scope_list;
use crate::clients::client::registration::scopes;
use crate::clients::client::update::diff_fields;
use crate::clients::client::{self, Client, Clients, GrantType, locked_fields};
use crate::ids::{ClientId, RealmId};
use crate::realms::realm::{self, Realm};
use crate::tokens::realm_scope::{self, KnownScope};

const OFFLINE_ACCESS: &str = "offline_access";

/// Adds `offline_access` if the realm offers it. MCP clients with the refresh grant request it, although their
/// documents do not list it.
pub(super) fn add_offline_access(
    realm: &Realm,
    known_scopes: &[KnownScope],
    scope: &mut String,
) -> Result<(), AbortError> {
    if !scope.split_whitespace().any(|name| name == OFFLINE_ACCESS)
        && scopes::select(realm, known_scopes, &Client::default(), Some(OFFLINE_ACCESS))?.is_ok()
    {
        scope.push(' ');
        scope.push_str(OFFLINE_ACCESS);
    }
    Ok(())
}

/// Gives the client the refresh grant exactly if its document requests it or it holds `offline_access`. Locked grant
/// types are left unchanged.
pub(crate) fn derive_refresh_grant(row: &mut Client, is_requested: bool) {
    if locked_fields::is_locked(row, locked_fields::GRANT_TYPES) {
        return;
    }
    let can_refresh = is_requested || row.scope.split_whitespace().any(|name| name == OFFLINE_ACCESS);
    if !can_refresh {
        row.grant_types.retain(|grant| *grant != GrantType::RefreshToken.stored());
    } else if !row.allows_grant(GrantType::RefreshToken) {
        row.grant_types.push(GrantType::RefreshToken.stored());
    }
}

/// Returns the record with the scopes that the client's last document would get now, which may be none. Returns `None`
/// if they are unchanged or locked, and for a suspended or ordinary client.
///
/// # Errors
/// When storage fails.
pub fn recompute_scopes(
    read: &dyn Read,
    StoredRecord { key, row: old, .. }: &StoredRecord<Clients>,
) -> Result<Option<Client>, AbortError> {
    // The placeholder from a restore has no document yet.
    let Some(status) = old.document.as_ref().filter(|status| status.fetched_ms != 0) else { return Ok(None) };
    if !old.active || locked_fields::is_locked(old, locked_fields::SCOPE) {
        return Ok(None);
    }
    let Some(realm) = realm::get(read, &key.0)? else { return Ok(None) };
    let known_scopes = realm_scope::list_known(read, &realm.key)?;
    let selected =
        scopes::select(&realm.row, &known_scopes, &Client::default(), Some(status.requested_scope.as_str()))?;
    let granted = selected
        .and_then(|selection| parse_scope_list(&selection.granted.to_string(), &realm.row.path_scopes))
        .unwrap_or_default();
    let can_refresh = if locked_fields::is_locked(old, locked_fields::GRANT_TYPES) {
        old.allows_grant(GrantType::RefreshToken)
    } else {
        status.requests_refresh_grant || granted.has(OFFLINE_ACCESS)
    };
    let mut scope = granted.to_string();
    if can_refresh && !granted.is_empty() {
        add_offline_access(&realm.row, &known_scopes, &mut scope)?;
    }
    if scope == old.scope {
        return Ok(None);
    }
    let mut row = Client { scope, ..old.clone() };
    derive_refresh_grant(&mut row, status.requests_refresh_grant);
    Ok(Some(row))
}

/// Whether [`update_scopes`] would change the client.
///
/// # Errors
/// When storage fails.
pub fn has_outdated_scopes(read: &dyn Read, realm: &RealmId, id: &ClientId) -> Result<bool, AbortError> {
    let Some(stored) = client::get(read, realm, id)? else { return Ok(false) };
    Ok(recompute_scopes(read, &stored)?.is_some())
}

/// Stores the result of [`recompute_scopes`].
///
/// # Errors
/// When storage fails.
pub fn update_scopes(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    caller: &Caller,
) -> Result<TxDecision<()>, AbortError> {
    let Some(stored) = client::get(tx, realm, id)? else { return Ok(TxDecision::NoWrite(())) };
    let Some(row) = recompute_scopes(tx, &stored)? else { return Ok(TxDecision::NoWrite(())) };
    client::put(tx, realm, id, &row)?;
    let actor = caller.as_client(id);
    let changes = diff_fields(id, &stored.row, &row)?;
    WriteAccess::from_verified_secret(realm, &actor).record_event(tx, "client.update", id.as_str(), changes)?;
    Ok(TxDecision::Commit(()))
}
