//! The AuthZEN endpoint paths and discovery document.

use axum::Json;
use serde_json::{Value, json};
use woad_http::{PublicCall, Services};
use woad_identity::tokens::discovery::endpoint_url;

pub(crate) const EVALUATION: &str = "/access/v1/evaluation";
pub(crate) const EVALUATIONS: &str = "/access/v1/evaluations";
pub(crate) const SEARCH_SUBJECT: &str = "/access/v1/search/subject";
pub(crate) const SEARCH_ACTION: &str = "/access/v1/search/action";

/// Serves the AuthZEN metadata. There is no resource search endpoint, because clients store their own resources.
pub(crate) async fn authzen_configuration(_: Services, call: PublicCall) -> Json<Value> {
    let issuer = &call.realm.row.issuer;
    Json(json!({
        "policy_decision_point": issuer.trim_end_matches('/'),
        "access_evaluation_endpoint": endpoint_url(issuer, EVALUATION),
        "access_evaluations_endpoint": endpoint_url(issuer, EVALUATIONS),
        "search_subject_endpoint": endpoint_url(issuer, SEARCH_SUBJECT),
        "search_action_endpoint": endpoint_url(issuer, SEARCH_ACTION),
    }))
}
