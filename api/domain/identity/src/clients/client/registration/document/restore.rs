//! The revocations of clients with metadata documents that a restore keeps.

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx, View};

use super::sources::{find_source, parse_url};
use crate::clients::client::document_status::DocumentClients;
use crate::clients::client::registration::{ClientRegistration, Registrations};
use crate::clients::client::{self, AuthMethod, Client, ClientNotBefore, GrantType};
use crate::ids::{ClientId, RealmId};
use crate::realms::realm;

/// Lists the clients that follow a document at a restore point and whose tokens were revoked after it.
pub(crate) fn list_revoked_since(
    restore_point: &View<'_>,
    last: &View<'_>,
    realm: &RealmId,
) -> Result<Vec<ClientId>, AbortError> {
    let mut revoked = Vec::new();
    for StoredRecord { key, .. } in restore_point.all::<DocumentClients>(realm)? {
        if last.marker::<ClientNotBefore>(&key)? > Some(restore_point.revision()) {
            revoked.push(key.1);
        }
    }
    Ok(revoked)
}

/// Whether a client is missing at a restore point, and a consent could create it from its document: immediately, or
/// once its source is listed again.
pub(crate) fn can_register_again(
    restore_point: &View<'_>,
    last: &View<'_>,
    realm: &RealmId,
    id: &ClientId,
) -> Result<bool, AbortError> {
    if client::get(restore_point, realm, id)?.is_some() {
        return Ok(false);
    }
    let is_listed =
        realm::get_recoverable(restore_point, realm)?.is_some_and(|realm| find_source(&realm.row, id.as_str()).is_ok());
    Ok(is_listed || client::get(last, realm, id)?.is_some_and(|client| client.row.document.is_some()))
}

/// Stores a suspended client in place of a missing one, so that no consent creates it. Returns `false` if the ID cannot
/// be the URL of a document.
///
/// Nothing is copied from the lost record, which may hold an excluded author's changes or refer to lost groups. The
/// document counts as never fetched, so it replaces these fields before a resumed client is used.
pub(crate) fn store_suspended(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: &ClientId,
    author: &str,
) -> Result<bool, AbortError> {
    if parse_url(id.as_str()).is_none() {
        return Ok(false);
    }
    let row = Client {
        // An administrator can update only a record that has these fields.
        client_name: id.to_string(),
        redirect_uris: vec![id.to_string()],
        grant_types: vec![GrantType::AuthorizationCode.stored()],
        token_endpoint_auth_method: AuthMethod::None.stored(),

        dynamically_registered: true,
        has_role_audiences: true,
        document: Some(Box::default()),
        created_ms: tx.now().0,
        active: false,
        status_changed_ms: tx.now().0,
        status_changed_revision: tx.revision().0,
        status_changed_by: author.to_owned(),
        ..Client::default()
    };
    client::put(tx, realm, id, &row)?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Registrations>((realm.clone(), id.clone()), ClientRegistration::default())?;
    Ok(true)
}
