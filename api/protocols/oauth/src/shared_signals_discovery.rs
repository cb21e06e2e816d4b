//! `GET /.well-known/ssf-configuration`: the discovery document of the Shared Signals Framework.

use axum::Json;
use serde_json::{Value, json};
use woad_http::{PublicCall, Services};
use woad_identity::tokens::discovery::endpoint_url;

/// Serves the Shared Signals metadata. Administrators configure the streams, so there is no stream management endpoint.
pub(crate) async fn handle(_: Services, call: PublicCall) -> Json<Value> {
    let issuer = &call.realm.row.issuer;
    Json(json!({
        "spec_version": "1_0",
        "issuer": issuer,
        "jwks_uri": endpoint_url(issuer, "/jwk"),
        "delivery_methods_supported": ["urn:ietf:rfc:8935"],
        "default_subjects": "ALL",
    }))
}
