//! Storing a document by hand, overriding it, and removing a source from the realm's list.

use raft_store_core::{AbortError, StoredRecord, Tx};

use super::parse::{NAME_MISSING, parse};
use super::sources::find_source;
use crate::clients::client::document_status::DocumentClients;
use crate::clients::client::locked_fields::{is_locked, with_lockable_fields};
use crate::clients::client::registration::Registrations;
use crate::clients::client::{Client, ClientNotBefore, ClientPatch, GrantType, InvalidClientError};
use crate::ids::{ClientId, RealmId};
use crate::realms::realm::{Realm, Realms};

/// Fills the fields that an administrator's patch omits from its `metadata_document`. The scopes are never taken from
/// the document, because a third party wrote it. `default_scope` is what the client has if the patch sets none.
pub(crate) fn expand_patch(
    id: &ClientId,
    patch: &ClientPatch,
    default_scope: &str,
) -> Result<ClientPatch, InvalidClientError> {
    let mut patch = patch.clone();
    let Some(text) = &patch.metadata_document else { return Ok(patch) };
    let mut metadata = parse(id, text.as_bytes())?;
    if patch.client_name.is_none() && metadata.client_name.is_none() {
        return Err(NAME_MISSING);
    }
    // As for a fetched document, the scope implies the grant type.
    if patch.scope.as_deref().unwrap_or(default_scope).split_whitespace().any(|scope| scope == "offline_access") {
        let (grants, refresh) = (metadata.grant_types.get_or_insert_default(), GrantType::RefreshToken.name());
        if !grants.iter().any(|name| name == refresh) {
            grants.push(refresh.to_owned());
        }
    }
    if patch.jwk.is_none() && patch.jwks_uri.is_none() {
        patch.jwk = Some(metadata.jwks.map_or_default(|keys| keys.to_string()));
        patch.jwks_uri = Some(metadata.jwks_uri.unwrap_or_default());
    }
    macro_rules! fill {
        ($($field:ident)+; $($requirement:ident)+) => {
            $(patch.$field = patch.$field.or(metadata.$field);)+
            $(patch.$requirement = patch.$requirement.or(metadata.$requirement.filter(|is_on| *is_on));)+
        };
    }
    fill! {
        client_name client_uri tos_uri policy_uri contacts redirect_uris post_logout_redirect_uris grant_types
        token_endpoint_auth_method;
        dpop_bound_access_tokens require_pushed_authorization_requests require_signed_request_object
    }
    Ok(patch)
}

macro_rules! declare {
    ($($name:ident)+) => {
        /// Lists the lockable fields that a patch sets.
        fn named_fields(patch: &ClientPatch) -> Vec<&'static str> {
            let names = [
                patch.scope.is_some().then_some("scope"),
                patch.grant_types.is_some().then_some("grant_types"),
                $(patch.$name.is_some().then_some(stringify!($name))),+
            ];
            names.into_iter().flatten().collect()
        }
    };
}
with_lockable_fields!(declare);

/// Keeps the document from changing the fields that an administrator's patch names, whatever their previous values.
pub(crate) fn lock_named_fields(patch: &ClientPatch, row: &mut Client) {
    let Some(status) = row.document.as_mut().filter(|_| patch.locks_named_fields) else { return };
    // These fields have no locks of their own.
    status.is_customised |= patch.pairwise_sector.is_some()
        || patch.dpop_bound_access_tokens.is_some()
        || patch.tls_client_certificate_bound_access_tokens.is_some()
        || patch.require_pushed_authorization_requests.is_some()
        || patch.require_signed_request_object.is_some();
    for name in named_fields(patch) {
        if patch.locked_fields.is_none() && !is_locked(row, name) {
            row.locked_fields.push(name.to_owned());
        }
    }
}

/// Turns a client that follows its document into an ordinary one.
pub(crate) fn adopt(tx: &mut Tx<'_>, key: &(RealmId, ClientId), row: &mut Client) -> Result<(), AbortError> {
    if row.document.take().is_some() {
        row.dynamically_registered = false;
        tx.delete::<Registrations>(key)?;
    }
    Ok(())
}

/// Revokes the tokens and codes of the clients that the realm's new list no longer allows. Their records stay, so that
/// administrators' changes apply again if the source returns.
pub(crate) fn revoke_unlisted(tx: &mut Tx<'_>, old: &StoredRecord<Realms>, new: &Realm) -> Result<(), AbortError> {
    if old.row.client_document_sources == new.client_document_sources {
        return Ok(());
    }
    for StoredRecord { key, .. } in tx.all::<DocumentClients>(&old.key)? {
        if find_source(&old.row, key.1.as_str()).is_ok() && find_source(new, key.1.as_str()).is_err() {
            tx.touch::<ClientNotBefore>(&key);
        }
    }
    Ok(())
}
