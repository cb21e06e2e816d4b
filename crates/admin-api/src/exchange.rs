//! A realm's token exchange policies, which define which clients may exchange which clients' tokens.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::scope_policy::default_matching;

/// A token exchange policy. Each side selects one client, the clients that have a scope, or, if neither is given, all
/// clients.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExchangePolicy {
    /// The purpose of the policy.
    #[serde(default)]
    pub description: String,
    /// `PERMIT` or `DENY`.
    #[serde(default = "default_rule")]
    pub rule: String,
    /// Applies to tokens of this client.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Applies to tokens of clients that are allowed this scope.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_scope: Option<String>,
    /// Applies to exchanges by this client.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<String>,
    /// Applies to exchanges by clients that are allowed this scope.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to_scope: Option<String>,
    /// The scopes that may be exchanged: at least one rule must permit a scope, and none may deny it. Without rules,
    /// all scopes are permitted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub scopes: Vec<ExchangeScopeRule>,
}

/// A rule of an exchange policy that permits or denies scopes.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ScopeRule")]
pub struct ExchangeScopeRule {
    /// `PERMIT` or `DENY`.
    #[serde(default = "default_rule")]
    pub rule: String,
    /// How scopes are matched: `EQ`, `PATH` or `REGEXP`.
    #[serde(default = "default_matching")]
    pub matching: String,
    /// The scope, path or regular expression to match.
    pub scope: String,
}

fn default_rule() -> String {
    "PERMIT".to_owned()
}

endpoints! {
    /// Create a token exchange policy.
    CREATE: Post "/v1/realms/{realm}/exchange-policies" [Required ExchangePolicy];
    /// List a realm's token exchange policies.
    LIST: Get "/v1/realms/{realm}/exchange-policies" {"stale"};
    /// Replace a token exchange policy.
    REPLACE: Put "/v1/realms/{realm}/exchange-policies/{policy}" [Required ExchangePolicy];
    /// Delete a token exchange policy.
    DELETE: Delete "/v1/realms/{realm}/exchange-policies/{policy}";
}
