//! Handlers for backups. The node produces a backup and `woadctl` writes it out.

use axum::Json;
use axum::body::Body;
use axum::response::{IntoResponse as _, Response};
use http::header::CONTENT_TYPE;
use http::{HeaderValue, StatusCode};
use raft_store_core::StoreError;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::Serialize;
use woad_admin_api::backup::CreateBackupRequest;
use woad_http::Problem;
use zeroize::Zeroizing;

use crate::backup_service::{BackupError, BackupStream};
use crate::call::{AdminCall, bad_request};
use woad_http::operation::OperationResponse;

impl From<BackupError> for Problem {
    fn from(error: BackupError) -> Self {
        match error {
            BackupError::InvalidRecipient(reason) => bad_request(reason),
            BackupError::Sealed => StoreError::Sealed.into(),
            BackupError::Store(error) => error.into(),
        }
    }
}

/// A streamed response body whose length is not known in advance.
pub(crate) struct BackupStreamResponse(BackupStream);

impl OperationResponse for BackupStreamResponse {
    const STATUS: StatusCode = StatusCode::OK;

    fn into_http_response(self) -> Response {
        let content_type = (CONTENT_TYPE, HeaderValue::from_static("application/octet-stream"));
        (Self::STATUS, [content_type], Body::from_stream(self.0)).into_response()
    }

    fn schema(_: &mut SchemaGenerator) -> Option<Schema> {
        None
    }
}

fn backups_unavailable() -> Problem {
    Problem::new(StatusCode::CONFLICT, "This node has no store that can be backed up").with_kind("no-backups")
}

/// Handles `POST /v1/backups`.
pub(crate) async fn create(call: AdminCall<CreateBackupRequest>) -> Result<BackupStreamResponse, Problem> {
    let backups = call.node()?.backups.clone().ok_or_else(backups_unavailable)?;
    let stream = backups.create(&call.request, &call.body.recipients).await?;
    tracing::info!(by = call.caller.name(), "backup started");
    Ok(BackupStreamResponse(stream))
}

/// The secret keys that decrypt this cluster's backups.
#[derive(Serialize, JsonSchema)]
#[schemars(rename = "Keys")]
pub(crate) struct BackupKeysResponse {
    /// The keys in hexadecimal: first the one for the current cluster key, then those for earlier cluster keys.
    #[schemars(with = "Vec<String>")]
    secrets: Vec<BackupSecret>,
}

struct BackupSecret(Zeroizing<String>);

impl Serialize for BackupSecret {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.0)
    }
}

/// Handles `GET /v1/backups/keys`.
pub(crate) async fn show_keys(call: AdminCall) -> Result<Json<BackupKeysResponse>, Problem> {
    let backups = call.node()?.backups.clone().ok_or_else(backups_unavailable)?;
    let secrets = backups.keys().ok_or(BackupError::Sealed)?;
    tracing::warn!(by = call.caller.name(), "the cluster's backup keys were shown");
    Ok(Json(BackupKeysResponse { secrets: secrets.into_iter().map(BackupSecret).collect() }))
}
