//! Application roles and policies, event subscriptions, reports, access reviews and organisations.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::endpoint::endpoints;
use crate::scope_policy::ScopePolicyRequest;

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
    pub ends_ms: Option<u64>,
}

/// A scope policy change to simulate without applying it.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ScopePolicyTrial")]
pub struct SimulateScopePolicyRequest {
    /// The ID of a policy that would be replaced or deleted.
    #[serde(rename = "without")]
    pub removed_policy_id: Option<u64>,
    /// A policy that would be created, or would replace the one in `without`.
    #[serde(rename = "with")]
    pub added_policy: Option<ScopePolicyRequest>,
}

/// A decision in an access review.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ReviewAnswer")]
pub struct DecideReviewRequest {
    /// The user whose access is reviewed, by ID or user name.
    pub user: Option<String>,
    /// The group that holds the role, by ID or full name. An alternative to `user`.
    pub group: Option<String>,
    /// The role, such as `wiki/editor`. Omitted in a review of a group's members.
    pub role: Option<String>,
    /// Whether to keep the access. If false, it is revoked immediately.
    pub keep: bool,
}

/// A later deadline for an access review.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExtendReviewRequest {
    /// The new deadline, in ms since the Unix epoch.
    pub ends_ms: u64,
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
    /// Show an application's policy files.
    POLICIES: Get "/v1/realms/{realm}/clients/{client}/policies" {"version" "stale"};
    /// Validate a change to an application's policies and activate it as a new version.
    SAVE_POLICIES: Patch "/v1/realms/{realm}/clients/{client}/policies" [Required Value];
    /// List the versions of an application's policies.
    POLICY_VERSIONS: Get "/v1/realms/{realm}/clients/{client}/policies/versions" {"stale"};
    /// Report who would gain or lose which access after a change to an application's policies.
    SIMULATE_POLICIES: Post "/v1/realms/{realm}/clients/{client}/policies/dry-run" [Required Value] {"after"};
    /// Report who would gain or lose which scopes after a change to a scope policy.
    SIMULATE_SCOPE_POLICY: Post "/v1/realms/{realm}/scope-policy-dry-run" [Required SimulateScopePolicyRequest] {"after"};
    /// List event subscriptions with their delivery status.
    SUBSCRIPTIONS: Get "/v1/realms/{realm}/receivers" {"stale"};
    /// Create an event subscription or replace its settings.
    SET_SUBSCRIPTION: Put "/v1/realms/{realm}/receivers/{receiver}" [Required Value];
    /// Delete an event subscription.
    DELETE_SUBSCRIPTION: Delete "/v1/realms/{realm}/receivers/{receiver}";
    /// Resume delivery for an event subscription, from where it stopped or from another position.
    ENABLE_SUBSCRIPTION: Post "/v1/realms/{realm}/receivers/{receiver}/on" [Optional Value];
    /// Stop delivery for an event subscription.
    DISABLE_SUBSCRIPTION: Post "/v1/realms/{realm}/receivers/{receiver}/off";
    /// Generate a report, or its next page.
    REPORT: Get "/v1/realms/{realm}/reports/{report}" {"user" "group" "application" "role" "scope" "at_ms" "days" "review" "receiver" "after"};
    /// List access reviews.
    REVIEWS: Get "/v1/realms/{realm}/reviews" {"stale"};
    /// Start an access review.
    CREATE_REVIEW: Post "/v1/realms/{realm}/reviews" [Required Value];
    /// Confirm or revoke one item of an access review.
    DECIDE_REVIEW: Post "/v1/realms/{realm}/reviews/{review}/answers" [Required DecideReviewRequest];
    /// Extend the deadline of an access review. A review on hold accepts decisions again.
    EXTEND_REVIEW: Post "/v1/realms/{realm}/reviews/{review}/extend" [Required ExtendReviewRequest];
    /// Close an access review without revoking undecided access.
    CANCEL_REVIEW: Post "/v1/realms/{realm}/reviews/{review}/cancel";
    /// Allow an access review on hold to revoke undecided access.
    APPROVE_REVIEW: Post "/v1/realms/{realm}/reviews/{review}/approve";
    /// List organisations.
    ORGANISATIONS: Get "/v1/realms/{realm}/organisations" {"stale"};
    /// Turn a group into an organisation, or replace its organisation settings.
    SET_ORGANISATION: Put "/v1/realms/{realm}/organisations" [Required Value] {"group"};
    /// Delete an organisation. Its group and all accounts are kept.
    DELETE_ORGANISATION: Delete "/v1/realms/{realm}/organisations" {"group" "keep_identity_manager"};
}
