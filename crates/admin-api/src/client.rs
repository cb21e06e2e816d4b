//! A realm's clients. Their fields are those of INDIGO IAM's client object.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use crate::endpoint::endpoints;
use crate::object::JsonObject;
use crate::optional_fields::fields;

/// Client fields, keyed by their INDIGO IAM names.
pub type ClientFields = Map<String, Value>;

/// Returns a warning if a client with these fields admits no user.
#[must_use]
pub fn find_warning(id: &str, fields: &ClientFields) -> Option<String> {
    let is_empty = |name| fields.get(name).and_then(Value::as_array).is_none_or(Vec::is_empty);
    (fields.get("restrict_access") == Some(&Value::Bool(true)) && is_empty("access_groups") && is_empty("access_roles"))
        .then(|| format!("no user can use the client {id}: it is restricted, and has no access groups or roles"))
}

/// The type of application, which determines a new client's defaults. Explicit fields override the defaults.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "Template")]
pub enum ClientTemplate {
    /// A server-side web application that can keep a secret: `authorization_code`, `refresh_token`,
    /// `client_secret_basic`.
    Web,
    /// A browser application: `authorization_code`, `refresh_token`, no secret, PKCE.
    Browser,
    /// A desktop or command-line application: `authorization_code`, `refresh_token`, `device_code`, no secret, PKCE.
    /// Its redirect URIs are `http://127.0.0.1/callback` and `http://localhost/callback`, on any port.
    Desktop,
    /// A service that acts on its own behalf: `client_credentials`, `client_secret_basic`.
    Service,
    /// The client for `woadctl login`: `device_code`, `refresh_token`, no secret, the scope `iam:admin.cli`. A login
    /// lasts 12 hours.
    Woadctl,
    /// An application behind a reverse proxy with forward authentication: `authorization_code`, no secret, no consent
    /// page. It needs a forward authentication origin.
    Proxy,
}

impl ClientTemplate {
    /// Returns the template's default client fields.
    #[must_use]
    pub fn default_fields(self) -> ClientFields {
        let user_scopes = "openid profile email offline_access";
        let fields = match self {
            Self::Web => json!({
                "grant_types": ["authorization_code", "refresh_token"],
                "token_endpoint_auth_method": "client_secret_basic",
                "scope": user_scopes,
            }),
            Self::Browser => json!({
                "grant_types": ["authorization_code", "refresh_token"],
                "token_endpoint_auth_method": "none",
                "code_challenge_method": "S256",
                "scope": user_scopes,
            }),
            Self::Desktop => json!({
                "grant_types":
                    ["authorization_code", "refresh_token", "urn:ietf:params:oauth:grant-type:device_code"],
                "token_endpoint_auth_method": "none",
                "code_challenge_method": "S256",
                "redirect_uris": ["http://127.0.0.1/callback", "http://localhost/callback"],
                "scope": user_scopes,
            }),
            Self::Woadctl => json!({
                "grant_types": ["refresh_token", "urn:ietf:params:oauth:grant-type:device_code"],
                "token_endpoint_auth_method": "none",
                "scope": crate::login::SCOPES,
                "access_token_validity_seconds": 900,
                "refresh_token_validity_seconds": 43_200,
            }),
            Self::Proxy => json!({
                "grant_types": ["authorization_code"],
                "token_endpoint_auth_method": "none",
                "code_challenge_method": "S256",
                "approved_for_everybody": true,
                // With this, the error for a missing origin names the origins instead of the redirect URIs.
                "forward_auth_origins": [],
                "scope": "openid profile email groups",
            }),
            Self::Service => json!({
                "grant_types": ["client_credentials"],
                "token_endpoint_auth_method": "client_secret_basic",
            }),
        };
        if let Value::Object(fields) = fields { fields } else { ClientFields::new() }
    }
}

/// A client to create.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(bound = "F: Default + JsonSchema + Serialize")]
#[schemars(rename = "CreateClient")]
pub struct CreateClientRequest<F = ClientFields> {
    /// The client ID. Default: a generated UUID.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client_id: Option<String>,
    /// The type of application that the client is for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub template: Option<ClientTemplate>,
    /// The client's fields.
    #[serde(default)]
    pub client: JsonObject<F>,
}

fields! {
    /// Options for rotating a client secret.
    #[schemars(rename = "RotateSecret")]
    RotateSecretRequest {
        /// Whether to also revoke the tokens issued so far. Use this when the secret has leaked.
        end_tokens: bool,
        /// How long the old secret stays valid, at most 90 days. Default: it stops working immediately.
        keep_old_seconds: u32,
    }
}

/// A client's new logo.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetLogoRequest {
    /// A PNG file of at most 64 KiB, in Base64.
    pub logo_png: String,
}

endpoints! {
    /// Create a client. Its secret is shown only once.
    CREATE: Post "/v1/realms/{realm}/clients" [Required CreateClientRequest];
    /// List a realm's clients in pages, ordered by ID.
    LIST: Get "/v1/realms/{realm}/clients" {"count" "after" "stale"};
    /// Show a client, without its secret.
    SHOW: Get "/v1/realms/{realm}/clients/{client}" {"stale"};
    /// Update the specified fields of a client.
    UPDATE: Patch "/v1/realms/{realm}/clients/{client}" [Required ClientFields];
    /// Delete a client. Its tokens are invalid on every node when the call returns.
    DELETE: Delete "/v1/realms/{realm}/clients/{client}";
    /// Enable a disabled client.
    ENABLE: Post "/v1/realms/{realm}/clients/{client}/enable";
    /// Disable a client. Its access tokens are invalid on every node when the call returns.
    DISABLE: Post "/v1/realms/{realm}/clients/{client}/disable";
    /// Generate a new client secret, shown only once. The old secret stops working, unless it is kept.
    ROTATE_SECRET: Post "/v1/realms/{realm}/clients/{client}/rotate-secret" [Optional RotateSecretRequest];
    /// Revoke the old secret that a rotation has kept.
    REVOKE_OLD_SECRET: Post "/v1/realms/{realm}/clients/{client}/revoke-old-secret";
    /// Set the logo that pages show beside a client's name.
    SET_LOGO: Put "/v1/realms/{realm}/clients/{client}/logo" [Required SetLogoRequest];
    /// Remove a client's logo.
    REMOVE_LOGO: Delete "/v1/realms/{realm}/clients/{client}/logo";
}
