//! The AuthZEN endpoint paths and discovery document.

use axum::Json;
use raft_store_core::{Freshness, Read as _};
use serde_json::{Value, json};
use woad_http::{OAuthError, PublicCall, Services};
use woad_identity::tokens::discovery::endpoint_url;

pub(crate) const EVALUATION: &str = "/access/v1/evaluation";
pub(crate) const EVALUATIONS: &str = "/access/v1/evaluations";
pub(crate) const SEARCH_SUBJECT: &str = "/access/v1/search/subject";
pub(crate) const SEARCH_ACTION: &str = "/access/v1/search/action";

/// Serves the AuthZEN metadata. There is no resource search endpoint, because clients store their own resources.
pub(crate) async fn authzen_configuration(services: Services, call: PublicCall) -> Result<Json<Value>, OAuthError> {
    let now = services.store.view(&call.context.store_request(), Freshness::Local, |view| Ok(view.now())).await?.value;
    let issuer = call.requested_issuer(now);
    Ok(Json(json!({
        "policy_decision_point": issuer.trim_end_matches('/'),
        "access_evaluation_endpoint": endpoint_url(issuer, EVALUATION),
        "access_evaluations_endpoint": endpoint_url(issuer, EVALUATIONS),
        "search_subject_endpoint": endpoint_url(issuer, SEARCH_SUBJECT),
        "search_action_endpoint": endpoint_url(issuer, SEARCH_ACTION),
    })))
}
