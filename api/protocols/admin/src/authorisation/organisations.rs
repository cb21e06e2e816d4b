//! Handlers for organisations.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_authorization::organisation::{self, OrganisationFields, OrganisationView};
use woad_http::Problem;

use crate::call::{Call, bad};

/// The organisations of a realm.
#[derive(Serialize, JsonSchema)]
pub(super) struct Organisations {
    organisations: Vec<OrganisationView>,
}

pub(super) async fn list(call: Call) -> Result<Json<Organisations>, Problem> {
    Ok(Json(Organisations {
        organisations: call.ask(|view, realm| organisation::list(view, realm, &call.caller)).await?,
    }))
}

pub(super) async fn set(call: Call<OrganisationFields>) -> Result<(), Problem> {
    let group = call.required("group")?;
    call.change(|tx, realm| organisation::set(tx, realm, group, &call.body, &call.caller)).await
}

pub(super) async fn delete(call: Call) -> Result<(), Problem> {
    let keep = call
        .text("keep_identity_manager")
        .map_or(Ok(false), str::parse)
        .map_err(|_| bad("keep_identity_manager must be true or false"))?;
    let group = call.required("group")?;
    call.change(|tx, realm| organisation::delete(tx, realm, group, keep, &call.caller)).await
}
