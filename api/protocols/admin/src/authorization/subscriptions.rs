//! Handlers for event subscriptions.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_events::{EnableSubscriptionRequest, SetSubscriptionRequest, SubscriptionView};
use woad_http::Problem;

use crate::call::AdminCall;

/// The event subscriptions of a realm.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Receivers")]
pub(super) struct ListSubscriptionsResponse {
    receivers: Vec<SubscriptionView>,
}

/// The result of creating or updating an event subscription.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "ReceiverKey")]
pub(super) struct SetSubscriptionResponse {
    /// The webhook's signing key, if one was generated. It is shown only once.
    key: Option<String>,
}

pub(super) async fn list(call: AdminCall) -> Result<Json<ListSubscriptionsResponse>, Problem> {
    Ok(Json(ListSubscriptionsResponse {
        receivers: call.read_in_realm(|view, realm| woad_events::list(view, realm, &call.caller)).await?,
    }))
}

pub(super) async fn set(call: AdminCall<SetSubscriptionRequest>) -> Result<Json<SetSubscriptionResponse>, Problem> {
    let random = call.random_bytes()?;
    let key = call
        .write_in_realm(|tx, realm| {
            woad_events::set(tx, realm, (call.path_param(1), &call.body), &random, &call.caller)
        })
        .await?;
    Ok(Json(SetSubscriptionResponse { key: key.map(|key| key.to_string()) }))
}

pub(super) async fn delete(call: AdminCall) -> Result<(), Problem> {
    call.write_in_realm(|tx, realm| woad_events::delete(tx, realm, call.path_param(1), &call.caller)).await
}

pub(super) async fn enable(call: AdminCall<EnableSubscriptionRequest>) -> Result<(), Problem> {
    call.write_in_realm(|tx, realm| woad_events::enable(tx, realm, call.path_param(1), call.body, &call.caller)).await
}

pub(super) async fn disable(call: AdminCall) -> Result<(), Problem> {
    call.write_in_realm(|tx, realm| woad_events::disable(tx, realm, call.path_param(1), &call.caller)).await
}
