//! Realms and their settings.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::endpoint::endpoints;
use crate::object::JsonObject;
use crate::optional_fields::deserialize_non_null;

/// Realm settings, keyed by their names in `woad_settings::REALM_SETTINGS`.
pub type RealmSettingValues = Map<String, Value>;

/// The settings on which [`find_algorithm_warning`] depends.
pub const ALGORITHM_SETTINGS: [&str; 2] = ["default_profile", "access_token_alg"];

/// Returns a warning if a realm with these settings issues WLCG tokens that some storage services reject.
#[must_use]
pub fn find_algorithm_warning(settings: &RealmSettingValues) -> Option<String> {
    let [profile, algorithm] = ALGORITHM_SETTINGS.map(|name| settings.get(name).and_then(Value::as_str));
    let algorithm = algorithm?;
    (profile == Some("wlcg") && algorithm != "RS256")
        .then(|| format!("access tokens are signed with {algorithm}, but StoRM WebDAV accepts only RS256"))
}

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

/// A new issuer for a realm.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetIssuerRequest {
    /// The new issuer: an `https` URL, optionally with a path. It is published exactly as given.
    pub issuer: String,
    /// How long the current issuer stays accepted, up to 365 days. Default: until its tokens have expired.
    #[serde(default, deserialize_with = "deserialize_non_null", skip_serializing_if = "Option::is_none")]
    pub accept_for_seconds: Option<u64>,
}

/// The query parameter of [`DELETE`] that specifies how long the realm can be recovered.
pub const KEEP_FOR_SECONDS: &str = "keep_for_seconds";

endpoints! {
    /// Create a realm with its initial signing keys.
    CREATE: Post "/v1/realms" [Required CreateRealmRequest];
    /// List realms.
    LIST: Get "/v1/realms" {"stale"};
    /// Show a realm with its settings.
    SHOW: Get "/v1/realms/{realm}" {"stale"};
    /// Update a realm's display name, host names, logo and settings.
    UPDATE: Patch "/v1/realms/{realm}" [Required UpdateRealmRequest];
    /// Delete a realm. It stops serving immediately, and can be recovered for 30 days by default.
    DELETE: Delete "/v1/realms/{realm}" {"keep_for_seconds"};
    /// Put a deleted realm back into service.
    RECOVER: Post "/v1/realms/{realm}/recover";
    /// Start to remove a deleted realm's data permanently.
    PURGE: Post "/v1/realms/{realm}/purge";
    /// List the effects of changing a realm's issuer, without changing it.
    PREVIEW_ISSUER: Post "/v1/realms/{realm}/issuer/preview" [Required SetIssuerRequest];
    /// Change a realm's issuer. The previous one stays accepted for a while.
    SET_ISSUER: Put "/v1/realms/{realm}/issuer" [Required SetIssuerRequest];
    /// Stop accepting a previous issuer.
    RETIRE_ISSUER: Delete "/v1/realms/{realm}/previous-issuers" {"issuer"};
}
