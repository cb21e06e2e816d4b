//! The HTTP hooks that a realm asks at registration, at sign-in and before it issues a token.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::Secret;
use crate::endpoint::endpoints;

/// The settings of a hook.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetHookRequest {
    /// When the hook is asked: `registration`, `sign_in` or `token`.
    pub point: String,
    /// The HTTPS URL that receives the requests.
    pub url: String,
    /// `webhook` (the default) for signed JSON, or `authzen` for a decision service.
    #[serde(default)]
    pub format: String,
    /// For a token hook: the IDs of its clients.
    #[serde(default)]
    pub clients: Vec<String>,
    /// The user attributes that the hook may set.
    #[serde(default)]
    pub attributes: Vec<String>,
    /// For a sign-in hook: the page of its external step.
    #[serde(default)]
    pub redirect_url: String,
    /// What happens if the hook fails: `deny` (the default) or `continue`.
    #[serde(default)]
    pub on_failure: String,
    /// Whether the hook is not asked.
    #[serde(default)]
    pub disabled: bool,
    /// For a decision service: the token endpoint at which Woad gets its bearer token.
    #[serde(default)]
    pub token_url: String,
    /// The client ID for `token_url`.
    #[serde(default)]
    pub client_id: String,
    /// The signing key or, for a decision service, the bearer token or client secret. Default: the stored secret, or a
    /// generated key for a new hook. It is never returned.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub secret: Option<Secret>,
    /// Whether a new signing key is generated. The old key also signs for one more day.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub rotate_secret: bool,
}

/// The subject of a test request.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct TestHookRequest {
    /// The user, by ID or user name.
    pub user: String,
}

endpoints! {
    /// List a realm's hooks.
    LIST: Get "/v1/realms/{realm}/hooks" {"stale"};
    /// Create or replace a hook. A generated signing key is only in this response.
    SET: Put "/v1/realms/{realm}/hooks/{name}" [Required SetHookRequest];
    /// Delete a hook.
    DELETE: Delete "/v1/realms/{realm}/hooks/{name}";
    /// Stop asking a hook.
    DISABLE: Post "/v1/realms/{realm}/hooks/{name}/disable";
    /// Ask a disabled hook again.
    ENABLE: Post "/v1/realms/{realm}/hooks/{name}/enable";
    /// Send a hook a test request for a user, and return its answer. Changes nothing.
    TEST: Post "/v1/realms/{realm}/hooks/{name}/test" [Required TestHookRequest];
}
