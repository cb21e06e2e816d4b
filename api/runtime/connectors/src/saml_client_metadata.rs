//! Fetches the metadata of SAML applications.

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_http::Services;
use woad_identity::RealmId;
use woad_identity::access::{self, Permission};
use woad_identity::clients::client::ClientPatch;
use woad_outgoing::{RequestPurpose, Requester};
use woad_saml::SamlSp;

use crate::context::SourceRequestContext;
use crate::saml_sp::to_memory;

const TIMEOUT: Duration = Duration::from_secs(5);

/// Fetches an application's metadata from an https URL.
///
/// # Errors
/// The reason why there is no metadata.
pub async fn fetch(services: &Services, realm: &RealmId, url: &str) -> Result<String, String> {
    let outgoing = services.outgoing.as_deref().ok_or("outgoing requests are disabled on this node")?;
    let requester = Requester { purpose: RequestPurpose::Metadata, realm: Some(realm.as_str()) };
    let download = to_memory(outgoing, requester, url, "", SamlSp::MAX_METADATA_BYTES);
    let document = tokio::time::timeout(TIMEOUT, download).await.map_err(|_| "the server did not respond in time")?;
    String::from_utf8(document.map_err(|error| error.to_string())?).map_err(|_| "the metadata is not UTF-8".to_owned())
}

/// Completes a patch that has the URL of the metadata, but not the metadata.
///
/// # Errors
/// Inner error: the reason why there is no metadata. Outer error: when the caller may not manage clients, or the store
/// fails.
pub async fn complete_patch(
    context: &SourceRequestContext<'_>,
    realm: &RealmId,
    patch: &mut ClientPatch,
) -> Result<Result<(), String>, StoreError> {
    let Some(url) = patch.saml_metadata_to_fetch() else { return Ok(Ok(())) };
    let check = context.services.store.view(&context.request, Freshness::Linearizable, |view| {
        access::authorize(view, realm, &context.caller, Permission::ManageClients).map(drop)
    });
    check.await?;
    let fetched =
        fetch(context.services, realm, url).await.map_err(|reason| format!("{url} cannot be fetched: {reason}"));
    patch.is_saml_metadata_fetched = true;
    Ok(fetched.map(|metadata| patch.saml_metadata = Some(metadata)))
}
