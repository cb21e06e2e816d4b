//! A realm's scope policies.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// A scope policy. It applies to one user, to the members of a group, or to all users.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "Policy")]
pub struct ScopePolicyRequest {
    /// The purpose of the policy.
    #[serde(default)]
    pub description: String,
    /// `PERMIT` or `DENY`.
    pub rule: String,
    /// How scopes are matched: `EQ`, `PATH` or `REGEXP`.
    #[serde(default = "default_matching")]
    pub matching: String,
    /// The user that the policy applies to, by ID or user name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// The group whose members the policy applies to, by ID or full name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// Restricts the policy to users with this attribute value, such as `site=cern`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attribute: Option<String>,
    /// The scopes that the policy covers. Default: all scopes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scopes: Option<Vec<String>>,
    /// With `DENY` and `PATH`: also deny the parent directories of these paths, whose scopes would grant access to
    /// them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub block_parents: bool,
}

/// Returns the matching mode of a policy that specifies none.
pub(crate) fn default_matching() -> String {
    "EQ".to_owned()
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

endpoints! {
    /// Create a scope policy.
    CREATE: Post "/v1/realms/{realm}/scope-policies" [Required ScopePolicyRequest];
    /// List a realm's scope policies.
    LIST: Get "/v1/realms/{realm}/scope-policies" {"stale"};
    /// Show a scope policy.
    SHOW: Get "/v1/realms/{realm}/scope-policies/{policy}" {"stale"};
    /// Replace a scope policy.
    REPLACE: Put "/v1/realms/{realm}/scope-policies/{policy}" [Required ScopePolicyRequest];
    /// Delete a scope policy.
    DELETE: Delete "/v1/realms/{realm}/scope-policies/{policy}";
    /// Report who would gain or lose which scopes after a change to a scope policy.
    SIMULATE_SCOPE_POLICY: Post "/v1/realms/{realm}/scope-policy-dry-run" [Required SimulateScopePolicyRequest] {"after"};
}
