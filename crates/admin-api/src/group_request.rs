//! Members' requests to join groups.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// How somebody is let into a group.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ApproveGroupRequest {
    /// When the membership ends, ms since 1970; without it, never.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ends_ms: Option<u64>,
}

/// Why somebody is not let into a group.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RefuseGroupRequest {
    /// The person is told.
    pub reason: String,
}

endpoints! {
    /// List requests to join groups: those that wait, or all of a person, to a group, or in a state.
    LIST: Get "/v1/realms/{realm}/group-requests" {"user" "group" "state" "stale"};
    /// Let the person into the group that they asked to join.
    APPROVE: Post "/v1/realms/{realm}/group-requests/{request}/approve" [Optional ApproveGroupRequest];
    /// Refuse a request to join a group.
    REFUSE: Post "/v1/realms/{realm}/group-requests/{request}/refuse" [Required RefuseGroupRequest];
}
