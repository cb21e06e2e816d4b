//! `GET /jwk`: the realm's public keys (RFC 7517).

use axum::response::Response;
use raft_store_core::Freshness;
use woad_http::{OAuthError, PublicCall, Services};
use woad_identity::tokens::keys::render_jwks;

use crate::etag;

/// Serves the keys from this replica's local state, so it works without a quorum.
pub(crate) async fn handle(services: Services, call: PublicCall) -> Result<Response, OAuthError> {
    let request = call.context.store_request();
    let realm = &call.realm;
    let keys = services.store.view(&request, Freshness::Local, |view| render_jwks(view, &realm.key)).await?.value;
    Ok(etag::respond(&call.parts.headers, keys, realm.row.jwks_max_age_seconds))
}
