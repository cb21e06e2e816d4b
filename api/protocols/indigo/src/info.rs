//! `GET /actuator/info`: the server's version, for the realm's users.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::{IamError, VERSION};

use crate::operation::{IamCall, Operation, OperationTable};

pub(crate) fn add_operations(table: OperationTable) -> OperationTable {
    table.with(&Operation::get("/actuator/info", "Get the server's version"), show)
}

/// Information about the server software.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "Info")]
struct ServerInfo {
    build: BuildInfo,
}

#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "Build")]
struct BuildInfo {
    name: &'static str,
    version: &'static str,
}

async fn show(call: IamCall) -> Result<Json<ServerInfo>, IamError> {
    call.require_user()?;
    Ok(Json(ServerInfo { build: BuildInfo { name: "woad", version: VERSION } }))
}
