//! `GET /woad/client-logo`: serves a client's logo, and builds its URL.

use axum::response::Response;
use raft_store_core::{AbortError, Freshness, Read, StoredRecord};
use woad_http::Services;
use woad_http::page::{PageErrorKind, SessionlessCall};
use woad_identity::clients::client::{self, Clients};
use woad_identity::{ClientId, RealmId, RecordKey as _};

use crate::error::PageError;
use crate::page_request::PageRequest;
use crate::static_files::serve_file;
use crate::urls;

/// The path of the route.
pub const PATH: &str = "/woad/client-logo";

fn build_url(id: &ClientId, hash: &str) -> String {
    urls::build(PATH, &[("client", id.as_str()), ("v", hash)])
}

/// Returns the URL of a client's logo, if it has one.
#[must_use]
pub fn url(client: &StoredRecord<Clients>) -> Option<String> {
    client.row.logo_hash.as_ref().map(|hash| build_url(client.client_id(), hash))
}

/// Like [`url()`], for a client whose record has not been read.
///
/// # Errors
/// When storage fails.
pub fn load_url(read: &dyn Read, realm: &RealmId, id: &ClientId) -> Result<Option<String>, AbortError> {
    Ok(client::load_logo_hash(read, realm, id)?.map(|hash| build_url(id, &hash)))
}

/// Serves a logo from this replica's state. A quorum is consulted only if it is not found there, so that a logo uploaded
/// through another replica appears immediately.
///
/// # Errors
/// When the client has no such logo, or the store is unavailable.
pub async fn serve(services: Services, SessionlessCall(call): SessionlessCall) -> Result<Response, PageError> {
    let request = PageRequest::new(services, call);
    let call = &request.call;
    if let (Some(Ok(id)), Some(hash)) = (call.query.get("client").map(ClientId::parse), call.query.get("v")) {
        for freshness in [Freshness::Local, Freshness::Linearizable] {
            if let Some(png) =
                request.view(freshness, |view| client::load_logo(view, &call.realm.key, &id, hash)).await?
            {
                return Ok(serve_file(&call.parts.uri, &call.parts.headers, "image/png", &png, hash));
            }
        }
    }
    Err(request.fail(PageErrorKind::NotFound))
}
