//! Backups: made by the node, written by `woadctl`.

use std::io;

use axum::Json;
use axum::body::Body;
use axum::response::{IntoResponse as _, Response};
use bytes::Bytes;
use futures::stream::BoxStream;
use http::header::CONTENT_TYPE;
use http::{HeaderValue, StatusCode};
use raft_store_core::cluster::ClusterControl;
use raft_store_core::store::BoxFuture;
use raft_store_core::{Request, StoreError};
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde::Serialize;
use woad_admin_api::backup::{BackupStatus, CreateBackup};
use woad_http::Problem;
use woad_identity::settings::BackupSchedule;
use zeroize::Zeroizing;

use crate::call::{Call, bad};
use woad_http::operation::Answer;

/// Why the node makes no backup.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    /// This is no recipient.
    #[error("{0}")]
    Recipient(String),
    /// The node lacks the cluster key.
    #[error("this node is sealed: without the cluster key it can't seal a backup")]
    Sealed,
    /// See [`StoreError`].
    #[error(transparent)]
    Store(#[from] StoreError),
}

impl From<BackupError> for Problem {
    fn from(error: BackupError) -> Self {
        match error {
            BackupError::Recipient(why) => bad(why),
            BackupError::Sealed => StoreError::Sealed.into(),
            BackupError::Store(error) => error.into(),
        }
    }
}

/// A backup's objects as they are sent.
pub type BackupStream = BoxStream<'static, io::Result<Bytes>>;

/// Creates backups; implemented by the node.
pub trait Backups: Send + Sync {
    /// Begins a backup of everything that was acknowledged before this call.
    fn create<'a>(
        &'a self,
        request: &'a Request,
        recipients: &'a [String],
    ) -> BoxFuture<'a, Result<BackupStream, BackupError>>;
    /// How the schedule is getting on; `None`: there is none, or nothing is known of it yet.
    fn status(&self) -> Option<BackupStatus>;
    /// Makes sure, before a schedule is set, that all nodes which answer can use its place and see the same one.
    fn agree_on_place<'a>(
        &'a self,
        control: &'a dyn ClusterControl,
        schedule: &'a BackupSchedule,
    ) -> BoxFuture<'a, Result<(), String>>;
    /// The secrets that open this cluster's backups, in hexadecimal: the present one first.
    fn keys(&self) -> Option<Vec<Zeroizing<String>>>;
}

/// A body whose end is not known when it begins.
pub(crate) struct Streamed(BackupStream);

impl Answer for Streamed {
    const STATUS: StatusCode = StatusCode::OK;

    fn response(self) -> Response {
        let kind = (CONTENT_TYPE, HeaderValue::from_static("application/octet-stream"));
        (Self::STATUS, [kind], Body::from_stream(self.0)).into_response()
    }

    fn schema(_: &mut SchemaGenerator) -> Option<Schema> {
        None
    }
}

fn none() -> Problem {
    Problem::new(StatusCode::CONFLICT, "This node has no store that could be backed up").of_kind("no-backups")
}

pub(crate) async fn create(call: Call<CreateBackup>) -> Result<Streamed, Problem> {
    let backups = call.running.backups.clone().ok_or_else(none)?;
    let begun = backups.create(&call.request, &call.body.recipients).await?;
    tracing::info!(by = call.caller.name(), "a backup was begun");
    Ok(Streamed(begun))
}

/// The keys that open this cluster's backups. Secret.
#[derive(Serialize, JsonSchema)]
pub(crate) struct Keys {
    /// In hexadecimal: that of the present cluster key first, then those of earlier ones.
    #[schemars(with = "Vec<String>")]
    secrets: Vec<Secret>,
}

struct Secret(Zeroizing<String>);

impl Serialize for Secret {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&self.0)
    }
}

pub(crate) async fn keys(call: Call) -> Result<Json<Keys>, Problem> {
    let backups = call.running.backups.clone().ok_or_else(none)?;
    let secrets = backups.keys().ok_or(BackupError::Sealed)?;
    tracing::warn!(by = call.caller.name(), "the keys of this cluster's backups were shown");
    Ok(Json(Keys { secrets: secrets.into_iter().map(Secret).collect() }))
}
