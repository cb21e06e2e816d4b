//! Storing a document by hand, and removing a source from the realm's list.

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx};

use super::parse::parse;
use super::sources::find_source;
use crate::clients::client::document_status::DocumentClients;
use crate::clients::client::registration::Registrations;
use crate::clients::client::{Client, ClientNotBefore, ClientPatch, InvalidClientError};
use crate::ids::{ClientId, RealmId};
use crate::realms::realm::{Realm, Realms};

/// Fills the fields that an administrator's patch omits from its `metadata_document`. The scopes are never taken from
/// the document, because a third party wrote it.
pub(crate) fn expand_patch(id: &ClientId, patch: &ClientPatch) -> Result<ClientPatch, InvalidClientError> {
    let mut patch = patch.clone();
    let Some(text) = &patch.metadata_document else { return Ok(patch) };
    let metadata = parse(id, text.as_bytes())?;
    if patch.jwk.is_none() && patch.jwks_uri.is_none() {
        patch.jwk = Some(metadata.jwks.map(|keys| keys.to_string()).unwrap_or_default());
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
