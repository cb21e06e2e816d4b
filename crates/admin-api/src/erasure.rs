//! Erased people of a realm: of them nothing stays that tells who they were, and nobody else gets their user name.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// Who may return.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Readmit {
    /// The user name that they had, or one of their mail addresses.
    pub login: String,
}

endpoints! {
    /// List the erasures of a realm in pages, by id. They say what went, and of nobody who it was.
    LIST: Get "/v1/realms/{realm}/erasures" {"count" "after"};
    /// Show how far an erasure is, and what went.
    SHOW: Get "/v1/realms/{realm}/erasures/{erasure}";
    /// Give somebody back the user name that they had before they were erased.
    READMIT: Post "/v1/realms/{realm}/readmissions" [Required Readmit];
}
