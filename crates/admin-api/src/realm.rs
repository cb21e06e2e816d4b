//! Realms, their signing keys, and explanations of what a token would contain.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::endpoint::endpoints;
use crate::object::JsonObject;
use crate::optional_fields::deserialize_non_null;
use crate::secret::Secret;

/// Realm settings, keyed by their names in `woad_settings::REALM_SETTINGS`.
pub type RealmSettingValues = Map<String, Value>;

/// A realm to create. A node deserializes the settings into its own type `S`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(bound = "S: Default + JsonSchema + Serialize")]
#[schemars(rename = "CreateRealm")]
pub struct CreateRealmRequest<S = RealmSettingValues> {
    /// The realm ID: lower-case letters, digits and inner hyphens.
    pub id: String,
    /// The issuer: an `https` URL, optionally with a path. It is published exactly as given.
    pub issuer: String,
    /// The host names that the realm is served on. Default: the issuer's host.
    #[serde(default)]
    pub hosts: Vec<String>,
    /// The realm's display name.
    #[serde(default)]
    pub display_name: String,
    /// The realm's settings. Omitted settings have their defaults.
    #[serde(default)]
    pub settings: JsonObject<S>,
}

/// Changes to a realm. Omitted fields are left unchanged. A node deserializes the settings into its own type `S`.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default, bound(deserialize = "S: Default + Deserialize<'de>"))]
#[schemars(bound = "S: Default + JsonSchema + Serialize")]
#[schemars(rename = "UpdateRealm")]
pub struct UpdateRealmRequest<S = RealmSettingValues> {
    /// The realm's display name.
    #[serde(deserialize_with = "deserialize_non_null", skip_serializing_if = "Option::is_none")]
    pub display_name: Option<String>,
    /// All host names that the realm is served on, including the issuer's host.
    #[serde(deserialize_with = "deserialize_non_null", skip_serializing_if = "Option::is_none")]
    pub hosts: Option<Vec<String>>,
    /// The logo, as a PNG image in base64 (RFC 4648 §4). An empty string removes it.
    #[serde(deserialize_with = "deserialize_non_null", skip_serializing_if = "Option::is_none")]
    pub logo_png: Option<String>,
    /// The realm's settings.
    #[serde(deserialize_with = "deserialize_non_null", skip_serializing_if = "Option::is_none")]
    pub settings: Option<JsonObject<S>>,
}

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
}

/// The signing key to rotate, and when the rotation takes effect.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "RotateKey")]
pub struct RotateKeyRequest {
    /// `ES256` or `RS256`.
    pub alg: String,
    /// Whether the next key starts signing immediately, instead of two days after it is published. Services that cache
    /// the key set reject its tokens until they fetch the set again.
    #[serde(rename = "at_once", default)]
    pub immediate: bool,
}

/// The token signing keys of a realm's previous server.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "ImportKeys")]
pub struct ImportKeysRequest {
    /// A JSON Web Key Set with private keys, such as INDIGO IAM's keystore.
    pub keystore: Secret,
    /// The ID of the key that signs from now on. If omitted, all imported keys are used only for verification.
    #[serde(rename = "signs", skip_serializing_if = "Option::is_none")]
    pub signing_key_id: Option<String>,
}

endpoints! {
    /// Create a realm with its initial signing keys.
    CREATE: Post "/v1/realms" [Required CreateRealmRequest];
    /// List realms.
    LIST: Get "/v1/realms" {"stale"};
    /// Show a realm with its settings.
    SHOW: Get "/v1/realms/{realm}" {"stale"};
    /// Update a realm's display name, host names, logo and settings.
    UPDATE: Patch "/v1/realms/{realm}" [Required UpdateRealmRequest];
    /// List a realm's signing keys (public keys only).
    KEYS: Get "/v1/realms/{realm}/keys" {"stale"};
    /// Publish the next signing key for an algorithm, or activate it immediately.
    ROTATE_KEY: Post "/v1/realms/{realm}/keys" [Required RotateKeyRequest];
    /// Import the token signing keys of the realm's previous server.
    IMPORT_KEYS: Post "/v1/realms/{realm}/keys/import" [Required ImportKeysRequest];
    /// Allow the realm's clients to have their ID tokens signed with Ed25519.
    ALLOW_EDDSA: Post "/v1/realms/{realm}/keys/eddsa";
    /// Remove a possibly compromised key from the key set. All tokens that it signed become invalid.
    REVOKE_KEY: Delete "/v1/realms/{realm}/keys/{kid}";
    /// Explain which scopes a token would have, and why. Does not issue a token.
    EXPLAIN_TOKEN: Post "/v1/realms/{realm}/explain-token" [Required ExplainTokenRequest];
}
