//! Scope policies of a realm.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// A policy. It is for one person, for the members of a group, or for everybody.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Policy {
    /// What it is for.
    #[serde(default)]
    pub description: String,
    /// `PERMIT` or `DENY`.
    pub rule: String,
    /// How scopes are compared: `EQ`, `PATH` or `REGEXP`.
    #[serde(default = "equal")]
    pub matching: String,
    /// For this person, by id or user name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// For the members of this group, by id or full name.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// Only for those whose attribute has a value, as `site=cern`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attribute: Option<String>,
    /// The scopes it is about; without any, all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scopes: Option<Vec<String>>,
    /// With `DENY` and `PATH`: also deny the parent directories of these paths, whose scopes would open them.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub block_parents: bool,
}

/// How scopes are compared unless a policy says.
pub(crate) fn equal() -> String {
    "EQ".to_owned()
}

endpoints! {
    /// Make a scope policy.
    CREATE: Post "/v1/realms/{realm}/scope-policies" [Required Policy];
    /// List the scope policies of a realm.
    LIST: Get "/v1/realms/{realm}/scope-policies" {"stale"};
    /// Show a scope policy.
    SHOW: Get "/v1/realms/{realm}/scope-policies/{policy}" {"stale"};
    /// Replace a scope policy.
    REPLACE: Put "/v1/realms/{realm}/scope-policies/{policy}" [Required Policy];
    /// Delete a scope policy.
    DELETE: Delete "/v1/realms/{realm}/scope-policies/{policy}";
}
