//! The restore of a single realm. `woad restore --realm` drives it; the uploaded data has no stable format.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// The maximum size of a request that uploads a batch: the largest record in base64, with room to spare.
pub const MAX_BATCH_REQUEST_BYTES: usize = 2 << 20;

/// The start of a restore.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct BeginRestoreRequest {
    /// The restore's ID: 32 random hexadecimal digits.
    pub id: String,
    /// Whether the realm exists in this cluster. It is then taken out of service.
    pub replaces_realm: bool,
}

/// A request that continues a restore.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RenewRestoreRequest {
    /// The restore's ID.
    pub id: String,
}

/// A part of the restored data.
#[derive(Clone, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UploadBatchRequest {
    /// The restore's ID.
    pub id: String,
    /// The number of the batch, starting at zero.
    pub number: u32,
    /// The batch in base64 (RFC 4648 §4). It contains secrets.
    pub data: String,
}

/// The end of an upload.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CommitRestoreRequest {
    /// The restore's ID.
    pub id: String,
    /// The description of the upload, in base64 (RFC 4648 §4).
    pub manifest: String,
}

/// The progress of a realm's restore.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
pub struct RealmRestoreStatus {
    /// The realm's ID.
    pub realm: String,
    /// The restore's ID.
    pub id: String,
    /// `uploading`, `removing`, `importing`, `completed` or `cancelled`.
    pub phase: String,
    /// When the restore began.
    pub started_ms: u64,
    /// The number of batches that were uploaded.
    pub batches: u32,
    /// The number of batches that were imported.
    pub imported_batches: u32,
    /// The reason why the import cannot continue; omitted if it can.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub problem: String,
}

endpoints! {
    /// Begin the restore of a realm, which takes an existing realm out of service.
    BEGIN: Post "/v1/realms/{realm}/restore" [Required BeginRestoreRequest];
    /// Show a realm's latest restore, until a day after it has ended.
    SHOW: Get "/v1/realms/{realm}/restore" {"stale"};
    /// Cancel a restore that is not committed, and put the realm back into service.
    CANCEL: Delete "/v1/realms/{realm}/restore" {"id"};
    /// Keep a restore from timing out for another two minutes.
    RENEW: Post "/v1/realms/{realm}/restore/renew" [Required RenewRestoreRequest];
    /// Upload a batch of a realm's restored data.
    UPLOAD: Post "/v1/realms/{realm}/restore/batches" [Required UploadBatchRequest];
    /// Commit a restore, so that the cluster replaces the realm's data.
    COMMIT: Post "/v1/realms/{realm}/restore/commit" [Required CommitRestoreRequest];
}
