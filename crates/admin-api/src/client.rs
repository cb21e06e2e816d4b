//! Clients of a realm. Their fields are those of INDIGO's client object.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use crate::endpoint::endpoints;
use crate::fields::fields;
use crate::object::Object;

/// Fields by INDIGO's names.
pub type ClientFields = Map<String, Value>;

/// The kind of an application, which gives a new client its defaults. Fields that are named override them.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum)]
#[serde(rename_all = "lowercase")]
pub enum Template {
    /// A web server, which keeps a secret: `authorization_code`, `refresh_token`, `client_secret_basic`.
    Web,
    /// An application in the browser: `authorization_code`, `refresh_token`, no secret, PKCE.
    Browser,
    /// A program on a desktop or a command line: `authorization_code`, `refresh_token`, `device_code`, no secret, PKCE;
    /// answers at `http://127.0.0.1/callback` and `http://localhost/callback`, at any port.
    Desktop,
    /// A service that acts for itself: `client_credentials`, `client_secret_basic`.
    Service,
}

impl Template {
    /// Its defaults.
    #[must_use]
    pub fn fields(self) -> ClientFields {
        let for_people = "openid profile email offline_access";
        let fields = match self {
            Self::Web => json!({
                "grant_types": ["authorization_code", "refresh_token"],
                "token_endpoint_auth_method": "client_secret_basic",
                "scope": for_people,
            }),
            Self::Browser => json!({
                "grant_types": ["authorization_code", "refresh_token"],
                "token_endpoint_auth_method": "none",
                "code_challenge_method": "S256",
                "scope": for_people,
            }),
            Self::Desktop => json!({
                "grant_types":
                    ["authorization_code", "refresh_token", "urn:ietf:params:oauth:grant-type:device_code"],
                "token_endpoint_auth_method": "none",
                "code_challenge_method": "S256",
                "redirect_uris": ["http://127.0.0.1/callback", "http://localhost/callback"],
                "scope": for_people,
            }),
            Self::Service => json!({
                "grant_types": ["client_credentials"],
                "token_endpoint_auth_method": "client_secret_basic",
            }),
        };
        if let Value::Object(fields) = fields { fields } else { ClientFields::new() }
    }
}

/// A client to be.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(bound = "F: Default + JsonSchema + Serialize")]
pub struct CreateClient<F = ClientFields> {
    /// Its id; without one a UUID is drawn.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub client_id: Option<String>,
    /// The kind of application it is for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub template: Option<Template>,
    /// What is said of it.
    #[serde(default)]
    pub client: Object<F>,
}

fields! {
    /// What a new secret ends.
    RotateSecret {
        /// The tokens issued so far as well: when the secret has leaked.
        end_tokens: bool,
    }
}

endpoints! {
    /// Make a client. Its secret is shown once.
    CREATE: Post "/v1/realms/{realm}/clients" [Required CreateClient];
    /// List the clients of a realm by id, in pages.
    LIST: Get "/v1/realms/{realm}/clients" {"count" "after" "stale"};
    /// Show a client, never its secret.
    SHOW: Get "/v1/realms/{realm}/clients/{client}" {"stale"};
    /// Change the fields of a client that are named.
    UPDATE: Patch "/v1/realms/{realm}/clients/{client}" [Required ClientFields];
    /// Delete a client. Its tokens are dead at every node once this has answered.
    DELETE: Delete "/v1/realms/{realm}/clients/{client}";
    /// Let a disabled client act again.
    ENABLE: Post "/v1/realms/{realm}/clients/{client}/enable";
    /// Keep a client from acting. Its access tokens are dead at every node once this has answered.
    DISABLE: Post "/v1/realms/{realm}/clients/{client}/disable";
    /// Give a client a new secret, shown once. The old one ceases to work.
    ROTATE_SECRET: Post "/v1/realms/{realm}/clients/{client}/rotate-secret" [Optional RotateSecret];
}
