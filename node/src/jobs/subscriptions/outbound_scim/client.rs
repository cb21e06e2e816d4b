//! The SCIM requests that users and groups have in common (RFC 7644).

use axum::http::{Method, StatusCode};
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use raft_store_core::{AbortError, Freshness, StoreError, View};
use serde_json::{Value, json};
use woad_events::DeliveryTarget;
use woad_outgoing::OutgoingResponse;

use crate::jobs::JobContext;
use crate::jobs::subscriptions::send::{SendError, request_headers, send};

/// The statuses with which a target says that it lacks a method.
pub(super) const UNSUPPORTED_STATUSES: [StatusCode; 2] = [StatusCode::METHOD_NOT_ALLOWED, StatusCode::NOT_IMPLEMENTED];

#[derive(Clone, Copy)]
pub(super) struct ScimClient<'a> {
    pub(super) ctx: &'a JobContext,
    pub(super) target: &'a DeliveryTarget,
}

fn percent_encode(text: &str) -> String {
    utf8_percent_encode(text, NON_ALPHANUMERIC).to_string().replace("%2D", "-")
}

pub(super) fn resource_path(endpoint: &str, id: &str) -> String {
    format!("{endpoint}/{}", percent_encode(id))
}

pub(super) fn require_success(response: &OutgoingResponse) -> Result<(), SendError> {
    if response.status.is_success() { Ok(()) } else { Err(SendError::from_response(response)) }
}

pub(super) fn parse_json(response: &OutgoingResponse) -> Result<Value, SendError> {
    require_success(response)?;
    let body = serde_json::from_slice(&response.body).ok().filter(Value::is_object);
    body.ok_or_else(|| SendError::Ambiguous(format!("{}, but the body is not a JSON object", response.status)))
}

/// Returns a string attribute of a resource; empty if it is absent.
pub(super) fn attribute<'a>(resource: &'a Value, name: &str) -> &'a str {
    resource.get(name).and_then(Value::as_str).unwrap_or_default()
}

pub(super) fn resource_id(resource: &Value) -> Result<String, SendError> {
    let id = Some(attribute(resource, "id")).filter(|id| (1..=256).contains(&id.len()));
    id.map(str::to_owned).ok_or_else(|| SendError::Ambiguous("the returned resource has no id".to_owned()))
}

impl ScimClient<'_> {
    /// Reads this node's state, which is at least as new as when the target was loaded.
    pub(super) async fn read<T: Send>(
        &self,
        read: impl Fn(&View<'_>) -> Result<T, AbortError> + Send + Sync,
    ) -> Result<T, StoreError> {
        Ok(self.ctx.store().view(&self.ctx.request(), Freshness::Local, read).await?.value)
    }

    pub(super) async fn request(
        &self,
        method: Method,
        path: &str,
        body: Option<&Value>,
    ) -> Result<OutgoingResponse, SendError> {
        let url = format!("{}/{path}", self.target.url().trim_end_matches('/'));
        let headers = request_headers(self.target, "application/scim+json");
        Box::pin(send(self.ctx, self.target, method, &url, headers, body.map_or_default(Value::to_string))).await
    }

    pub(super) async fn patch(&self, path: &str, operations: &[Value]) -> Result<OutgoingResponse, SendError> {
        let body = json!({ "schemas": ["urn:ietf:params:scim:api:messages:2.0:PatchOp"], "Operations": operations });
        self.request(Method::PATCH, path, Some(&body)).await
    }

    /// Finds the resource that has this value in an attribute, ignoring case.
    pub(super) async fn find(&self, endpoint: &str, name: &str, value: &str) -> Result<Option<Value>, SendError> {
        let filter = percent_encode(&format!("{name} eq {}", Value::from(value)));
        let response = self.request(Method::GET, &format!("{endpoint}?filter={filter}"), None).await?;
        // The target does not support this filter.
        if [StatusCode::BAD_REQUEST, StatusCode::NOT_IMPLEMENTED].contains(&response.status) {
            return Ok(None);
        }
        let list = parse_json(&response)?;
        // Some targets ignore the filter.
        let is_match = |resource: &&Value| attribute(resource, name).eq_ignore_ascii_case(value);
        Ok(list.get("Resources").and_then(Value::as_array).into_iter().flatten().find(is_match).cloned())
    }

    /// Returns whether the resource that a request addressed exists. A proxy may respond with 404 to everything, and
    /// believing it would leave an account active for good.
    pub(super) async fn is_found(&self, response: &OutgoingResponse) -> Result<bool, SendError> {
        if response.status == StatusCode::NOT_FOUND {
            self.check_health().await.map(|()| false)
        } else {
            require_success(response).map(|()| true)
        }
    }

    /// Checks that the target serves a request that concerns no particular item.
    pub(super) async fn check_health(&self) -> Result<(), SendError> {
        parse_json(&self.request(Method::GET, "Users?count=1", None).await?).map(drop)
    }
}
