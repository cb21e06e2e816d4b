//! Exchange policies of a realm: which clients may exchange whose tokens.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::policy::equal;

/// A policy. Each side names one client, or a scope that clients have, or neither: all clients.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExchangePolicy {
    /// What it is for.
    #[serde(default)]
    pub description: String,
    /// `PERMIT` or `DENY`.
    #[serde(default = "permit")]
    pub rule: String,
    /// Tokens of this client.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Tokens of clients that may have this scope.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_scope: Option<String>,
    /// Exchanged by this client.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    /// Exchanged by clients that may have this scope.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to_scope: Option<String>,
    /// For which scopes: one must permit a scope, and none deny it. Without any, all.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub scopes: Vec<ScopeRule>,
}

/// What a policy says of some scopes.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ScopeRule {
    /// `PERMIT` or `DENY`.
    #[serde(default = "permit")]
    pub rule: String,
    /// How scopes are compared: `EQ`, `PATH` or `REGEXP`.
    #[serde(default = "equal")]
    pub matching: String,
    /// With what.
    pub scope: String,
}

fn permit() -> String {
    "PERMIT".to_owned()
}

endpoints! {
    /// Make an exchange policy.
    CREATE: Post "/v1/realms/{realm}/exchange-policies" [Required ExchangePolicy];
    /// List the exchange policies of a realm.
    LIST: Get "/v1/realms/{realm}/exchange-policies" {"stale"};
    /// Delete an exchange policy.
    DELETE: Delete "/v1/realms/{realm}/exchange-policies/{policy}";
}
