//! The Cedar policies of applications.

use serde_json::Value;

use crate::endpoint::endpoints;

// Bodies declared as `Value` here are domain types, which the OpenAPI document describes.
endpoints! {
    /// Show an application's policy files.
    POLICIES: Get "/v1/realms/{realm}/clients/{client}/policies" {"version" "stale"};
    /// Validate a change to an application's policies and activate it as a new version.
    SAVE_POLICIES: Patch "/v1/realms/{realm}/clients/{client}/policies" [Required Value];
    /// List the versions of an application's policies.
    POLICY_VERSIONS: Get "/v1/realms/{realm}/clients/{client}/policies/versions" {"stale"};
    /// Report who would gain or lose which access after a change to an application's policies.
    SIMULATE_POLICIES: Post "/v1/realms/{realm}/clients/{client}/policies/dry-run" [Required Value] {"after"};
}
