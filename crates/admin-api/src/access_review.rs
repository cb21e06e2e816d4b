//! Access reviews.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::endpoint::endpoints;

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
}
