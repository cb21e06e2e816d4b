//! Provider metadata: `GET /.well-known/openid-configuration` and its RFC 8414 equivalent.

use axum::response::Response;
use raft_store_core::{Freshness, Read};
use woad_http::{OAuthError, PublicCall, Services};
use woad_identity::tokens::discovery::build_document;
use woad_identity::tokens::realm_scope;

use crate::etag;

/// How long relying parties may cache the document: as long as INDIGO IAM caches it itself.
const MAX_AGE_SECONDS: u32 = 300;

/// Serves the document from this replica's local state, so it works without a quorum. At the URL of a previous issuer
/// that is still accepted, the document is that of the previous issuer.
pub(crate) async fn handle(services: Services, call: PublicCall) -> Result<Response, OAuthError> {
    let request = call.context.store_request();
    let realm = &call.realm;
    let metadata = services.store.view(&request, Freshness::Local, |view| {
        let published = realm.row.with_issuer(call.requested_issuer(view.now()));
        Ok(build_document(&published, view.level(), &realm_scope::list_known(view, &realm.key)?))
    });
    Ok(etag::respond(&call.parts.headers, metadata.await?.value.to_string(), MAX_AGE_SECONDS))
}
