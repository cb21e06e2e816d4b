//! The sign-in rules of a realm and of its clients.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// A sign-in rule.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SignInRule {
    /// The name, which is unique in its list.
    pub name: String,
    /// The Jinja expression that decides whether the rule applies, such as `'guests' in groups`.
    pub condition: String,
    /// `allow`, `deny` or `require_mfa`.
    pub action: String,
    /// The message for a user whom the rule denies.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub message: String,
}

/// The rules of a realm or of one client.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
pub struct SignInRulesView {
    /// The rules, in the order of their evaluation.
    pub rules: Vec<SignInRule>,
    /// For the realm's rules: the IDs of the clients that have rules of their own.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub clients_with_rules: Vec<String>,
}

/// The rules that replace a list.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetSignInRulesRequest {
    /// The rules, in the order of their evaluation.
    pub rules: Vec<SignInRule>,
    /// The rules as the caller has read them. If the stored ones differ, the response is 409.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected: Option<Vec<SignInRule>>,
}

/// The sign-in on which to try the rules.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TrySignInRulesRequest {
    /// The user, by ID or user name.
    pub user: String,
    /// The ID of the client that the user signs in to. If omitted, only the realm's rules apply.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub client: Option<String>,
    /// The scopes that the client gets, separated by spaces. Default: all that it holds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub scope: Option<String>,
    /// Whether the user presents a one-time password in addition to their password.
    #[serde(default)]
    pub mfa: bool,
    /// Unsaved rules that take the place of the client's or, without a client, of the realm's.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub rules: Option<Vec<SignInRule>>,
}

endpoints! {
    /// List a realm's sign-in rules, and the clients that have their own.
    LIST: Get "/v1/realms/{realm}/sign-in-rules" {"stale"};
    /// Replace a realm's sign-in rules.
    SET: Put "/v1/realms/{realm}/sign-in-rules" [Required SetSignInRulesRequest];
    /// List a client's sign-in rules.
    LIST_FOR_CLIENT: Get "/v1/realms/{realm}/clients/{client}/sign-in-rules" {"stale"};
    /// Replace a client's sign-in rules.
    SET_FOR_CLIENT: Put "/v1/realms/{realm}/clients/{client}/sign-in-rules" [Required SetSignInRulesRequest];
    /// Show which rules would decide a user's sign-in. Saves nothing.
    TRY: Post "/v1/realms/{realm}/sign-in-rules/try" [Required TrySignInRulesRequest];
}
