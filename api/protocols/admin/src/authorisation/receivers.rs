//! Handlers for event subscriptions.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_events::{ReceiverFields, ReceiverView, Resume};
use woad_http::Problem;

use crate::call::Call;

/// The event subscriptions of a realm.
#[derive(Serialize, JsonSchema)]
pub(super) struct Receivers {
    receivers: Vec<ReceiverView>,
}

/// The result of creating or updating an event subscription.
#[derive(Serialize, JsonSchema)]
pub(super) struct ReceiverKey {
    /// The webhook's signing key, if one was generated. It is shown only once.
    key: Option<String>,
}

pub(super) async fn list(call: Call) -> Result<Json<Receivers>, Problem> {
    Ok(Json(Receivers { receivers: call.ask(|view, realm| woad_events::list(view, realm, &call.caller)).await? }))
}

pub(super) async fn set(call: Call<ReceiverFields>) -> Result<Json<ReceiverKey>, Problem> {
    let random = call.random()?;
    let key = call
        .change(|tx, realm| woad_events::set(tx, realm, (call.parameter(1), &call.body), &random, &call.caller))
        .await?;
    Ok(Json(ReceiverKey { key: key.map(|key| key.to_string()) }))
}

pub(super) async fn delete(call: Call) -> Result<(), Problem> {
    call.change(|tx, realm| woad_events::delete(tx, realm, call.parameter(1), &call.caller)).await
}

pub(super) async fn switch_on(call: Call<Resume>) -> Result<(), Problem> {
    call.change(|tx, realm| woad_events::switch_on(tx, realm, call.parameter(1), call.body, &call.caller)).await
}

pub(super) async fn switch_off(call: Call) -> Result<(), Problem> {
    call.change(|tx, realm| woad_events::switch_off(tx, realm, call.parameter(1), &call.caller)).await
}
