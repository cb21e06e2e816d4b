//! Application roles and their assignments.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::endpoint::endpoints;

/// An assignment of an application role to a user, or to all members of a group.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Assignment")]
pub struct AssignRoleRequest {
    /// The role, such as `wiki/editor`.
    pub role: String,
    /// The user, by ID or user name.
    pub user: Option<String>,
    /// The group, by ID or full name.
    pub group: Option<String>,
    /// Start time, in ms since the Unix epoch. Default: immediately.
    pub starts_ms: Option<u64>,
    /// End time, in ms since the Unix epoch. Default: no expiry.
    #[serde(rename = "ends_ms")]
    pub expires_ms: Option<u64>,
}

// Bodies declared as `Value` here are domain types, which the OpenAPI document describes.
endpoints! {
    /// List application roles.
    ROLES: Get "/v1/realms/{realm}/application-roles" {"application" "stale"};
    /// Create or replace an application role.
    DEFINE_ROLE: Put "/v1/realms/{realm}/application-roles" [Required Value] {"role"};
    /// Delete an application role.
    DELETE_ROLE: Delete "/v1/realms/{realm}/application-roles" {"role"};
    /// Grant an application role to a user or a group.
    GRANT: Post "/v1/realms/{realm}/application-roles/assignments" [Required AssignRoleRequest];
    /// Revoke an application role from a user or a group.
    REVOKE: Delete "/v1/realms/{realm}/application-roles/assignments" {"role" "user" "group"};
    /// List the role assignments that await approval by a second administrator.
    PROPOSALS: Get "/v1/realms/{realm}/application-roles/proposals" {"stale"};
    /// Approve a proposed role assignment.
    APPROVE_PROPOSAL: Post "/v1/realms/{realm}/application-roles/proposals" {"role" "user"};
    /// Reject a proposed role assignment.
    REJECT_PROPOSAL: Delete "/v1/realms/{realm}/application-roles/proposals" {"role" "user"};
}
