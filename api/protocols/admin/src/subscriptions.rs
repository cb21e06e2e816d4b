//! Handlers for event subscriptions.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_admin_api::EmptyBody;
use woad_events::{DeliveryView, EnableSubscriptionRequest, SetSubscriptionRequest, SubscriptionView};
use woad_http::Problem;

use crate::call::AdminCall;
use crate::path::SubscriptionPath;

/// The event subscriptions of a realm.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Receivers")]
pub(crate) struct ListSubscriptionsResponse {
    receivers: Vec<SubscriptionView>,
}

/// The recent deliveries of an event subscription.
#[derive(Serialize, JsonSchema)]
pub(crate) struct ListDeliveriesResponse {
    deliveries: Vec<DeliveryView>,
}

/// The result of creating or updating an event subscription.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "ReceiverKey")]
pub(crate) struct SetSubscriptionResponse {
    /// The webhook's signing key, if one was generated. It is shown only once.
    key: Option<String>,
}

/// Handles `GET /v1/realms/{realm}/receivers`.
pub(crate) async fn list(call: AdminCall) -> Result<Json<ListSubscriptionsResponse>, Problem> {
    Ok(Json(ListSubscriptionsResponse {
        receivers: call.read_in_realm(|view, realm| woad_events::list(view, realm, &call.caller)).await?,
    }))
}

/// Handles `PUT /v1/realms/{realm}/receivers/{receiver}`.
pub(crate) async fn set(
    call: AdminCall<SetSubscriptionRequest, SubscriptionPath>,
) -> Result<Json<SetSubscriptionResponse>, Problem> {
    let random = call.random_bytes()?;
    let key = call
        .write_in_realm(|tx, realm| {
            woad_events::set(tx, realm, &call.path.subscription, &call.body, &random, &call.caller)
        })
        .await?;
    Ok(Json(SetSubscriptionResponse { key: key.map(|key| key.to_string()) }))
}

/// Handles `DELETE /v1/realms/{realm}/receivers/{receiver}`.
pub(crate) async fn delete(call: AdminCall<EmptyBody, SubscriptionPath>) -> Result<(), Problem> {
    call.write_in_realm(|tx, realm| woad_events::delete(tx, realm, &call.path.subscription, &call.caller)).await
}

/// Handles `POST /v1/realms/{realm}/receivers/{receiver}/on`.
pub(crate) async fn enable(call: AdminCall<EnableSubscriptionRequest, SubscriptionPath>) -> Result<(), Problem> {
    call.write_in_realm(|tx, realm| woad_events::enable(tx, realm, &call.path.subscription, call.body, &call.caller))
        .await
}

/// Handles `POST /v1/realms/{realm}/receivers/{receiver}/off`.
pub(crate) async fn disable(call: AdminCall<EmptyBody, SubscriptionPath>) -> Result<(), Problem> {
    call.write_in_realm(|tx, realm| woad_events::disable(tx, realm, &call.path.subscription, &call.caller)).await
}

/// Handles `POST /v1/realms/{realm}/receivers/{receiver}/test`.
pub(crate) async fn test(call: AdminCall<EmptyBody, SubscriptionPath>) -> Result<(), Problem> {
    call.write_in_realm(|tx, realm| woad_events::request_test(tx, realm, &call.path.subscription, &call.caller)).await
}

/// Handles `GET /v1/realms/{realm}/receivers/{receiver}/deliveries`.
pub(crate) async fn list_deliveries(
    call: AdminCall<EmptyBody, SubscriptionPath>,
) -> Result<Json<ListDeliveriesResponse>, Problem> {
    let deliveries = call
        .read_in_realm(|view, realm| woad_events::list_deliveries(view, realm, &call.path.subscription, &call.caller))
        .await?;
    Ok(Json(ListDeliveriesResponse { deliveries }))
}
