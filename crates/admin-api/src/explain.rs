//! Explanations of what a token would contain, and of why a request failed.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// The token request to explain.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ExplainToken")]
pub struct ExplainTokenRequest {
    /// The client ID.
    pub client: String,
    /// The user, by ID or user name. If omitted, the token is for the client itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// The requested scopes, separated by spaces.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scope: Option<String>,
    /// The requested audiences.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub audience: Vec<String>,
    /// The grant type. Default: `authorization_code` for a user, `client_credentials` for a client.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub grant: Option<String>,
    /// The client whose token is exchanged for this one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
    /// Whether the user signs in with a second factor. Default: only if the token requires one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub mfa: bool,
}

endpoints! {
    /// Explain which scopes and claims a token would have, and why. Does not issue a token.
    EXPLAIN_TOKEN: Post "/v1/realms/{realm}/explain-token" [Required ExplainTokenRequest];
    /// Explain a failed request, given the reference on its error page. Any node may have served the request.
    EXPLAIN_ERROR: Get "/v1/errors/{reference}";
}
