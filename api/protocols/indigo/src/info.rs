//! `GET /actuator/info`: the server's version, for the realm's users.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::{IamError, VERSION};

use crate::operation::{Call, Operation, Operations};

pub(crate) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get("/actuator/info", "Get the server's version"), show)
}

/// Information about the server software.
#[derive(Debug, Serialize, JsonSchema)]
struct Info {
    build: Build,
}

#[derive(Debug, Serialize, JsonSchema)]
struct Build {
    name: &'static str,
    version: &'static str,
}

async fn show(call: Call) -> Result<Json<Info>, IamError> {
    call.person()?;
    Ok(Json(Info { build: Build { name: "woad", version: VERSION } }))
}
