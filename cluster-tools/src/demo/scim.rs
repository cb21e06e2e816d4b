//! The demo's SCIM requests.

use std::time::Instant;

use reqwest::StatusCode;
use serde_json::Value;

use super::error::DemoError;
use super::node::DemoNode;
use super::oauth::{TimedResponse, no_response_error};

/// The request that counts users, as it appears in the output.
pub(super) const COUNT_REQUEST: &str = "GET /scim/v2/Users?count=1";

/// Returns the number of users in the realm.
pub(super) async fn count_users(node: &DemoNode, token: &str) -> Result<TimedResponse<usize>, DemoError> {
    let started = Instant::now();
    let path = COUNT_REQUEST.trim_start_matches("GET ");
    let request = node.client.get(format!("{}{path}", node.url)).bearer_auth(token);
    let response = request.send().await.map_err(|error| no_response_error(node, COUNT_REQUEST, &error))?;
    let status = response.status();
    let body = response.bytes().await.map_err(|error| no_response_error(node, COUNT_REQUEST, &error))?;
    let body: Value = serde_json::from_slice(&body).unwrap_or_default();
    let total = body.get("totalResults").and_then(Value::as_u64).and_then(|total| usize::try_from(total).ok());
    match total.filter(|_| status == StatusCode::OK) {
        Some(value) => Ok(TimedResponse { value, elapsed: started.elapsed() }),
        None => Err(DemoError::UnexpectedResponse {
            number: node.number,
            request: COUNT_REQUEST,
            detail: format!("{status} without a list response"),
        }),
    }
}
