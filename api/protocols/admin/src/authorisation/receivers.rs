//! Receivers of events.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_events::{ReceiverFields, ReceiverView, Resume};
use woad_http::Problem;

use crate::call::Call;

/// Receivers of events.
#[derive(Serialize, JsonSchema)]
pub(super) struct Receivers {
    receivers: Vec<ReceiverView>,
}

/// A receiver that was set.
#[derive(Serialize, JsonSchema)]
pub(super) struct ReceiverKey {
    /// A webhook's key, if one was made. It is not shown again.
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
