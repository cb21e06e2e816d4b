//! Members' requests to join groups.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// Options for approving a request to join a group.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ApproveGroupRequest {
    /// The end time of the membership, in ms since the Unix epoch. Default: no expiry.
    #[serde(rename = "ends_ms", skip_serializing_if = "Option::is_none")]
    pub expires_ms: Option<u64>,
}

/// The rejection of a request to join a group.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "RefuseGroupRequest")]
pub struct RejectGroupRequest {
    /// The reason, which is shown to the user.
    pub reason: String,
}

endpoints! {
    /// List requests to join groups: the pending ones, or all that match a user, a group or a state.
    LIST: Get "/v1/realms/{realm}/group-requests" {"user" "group" "state" "stale"};
    /// Approve a request to join a group.
    APPROVE: Post "/v1/realms/{realm}/group-requests/{request}/approve" [Optional ApproveGroupRequest];
    /// Reject a request to join a group.
    REJECT: Post "/v1/realms/{realm}/group-requests/{request}/refuse" [Required RejectGroupRequest];
}
