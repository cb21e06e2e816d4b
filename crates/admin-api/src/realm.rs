//! Realms, and explanations of what a token would hold.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use crate::endpoint::endpoints;
use crate::fields::given;
use crate::object::Object;
use crate::secret::Secret;

/// Settings by their names: those of `woad_settings::REALM_SETTINGS`.
pub type Settings = Map<String, Value>;

/// A realm to be. A node reads the settings as its own type `S`.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(bound = "S: Default + JsonSchema + Serialize")]
pub struct CreateRealm<S = Settings> {
    /// Lower-case letters, digits and inner hyphens.
    pub id: String,
    /// `https`, perhaps with a path; published as it stands here.
    pub issuer: String,
    /// The names under which it answers; none: the issuer's.
    #[serde(default)]
    pub hosts: Vec<String>,
    /// Its name for people.
    #[serde(default)]
    pub display_name: String,
    /// How it behaves. What is left out has its default.
    #[serde(default)]
    pub settings: Object<S>,
}

/// What changes of a realm; what is left out stays. A node reads the settings as its own type `S`.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default, bound(deserialize = "S: Default + Deserialize<'de>"))]
#[schemars(bound = "S: Default + JsonSchema + Serialize")]
pub struct UpdateRealm<S = Settings> {
    /// Its name for people.
    #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
    pub display_name: Option<String>,
    /// All names under which it answers, the issuer's among them.
    #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
    pub hosts: Option<Vec<String>>,
    /// A PNG picture in base64 (RFC 4648 §4); empty: none.
    #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
    pub logo_png: Option<String>,
    /// How it behaves.
    #[serde(deserialize_with = "given", skip_serializing_if = "Option::is_none")]
    pub settings: Option<Object<S>>,
}

/// What a token would be asked for.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ExplainToken {
    /// The client's id.
    pub client: String,
    /// The person, by id or user name; without one it is about the client itself.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub user: Option<String>,
    /// Scopes, separated by spaces.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub scope: Option<String>,
    /// Audiences.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub audience: Vec<String>,
    /// The grant type; without one `authorization_code` for a person, `client_credentials` for a client.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub grant: Option<String>,
    /// The client whose token is exchanged for this one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<String>,
}

/// Which signing key is to be replaced, and when.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RotateKey {
    /// `ES256` or `RS256`.
    pub alg: String,
    /// Whether the next key signs at once, instead of two days after it was published. Services that keep the key set refuse
    /// its tokens until they read it again.
    #[serde(default)]
    pub at_once: bool,
}

/// Keys that signed tokens at a realm's former server.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct ImportKeys {
    /// A JSON Web Key Set with private keys, such as INDIGO IAM's keystore.
    pub keystore: Secret,
    /// The id of the one that signs from now on; without it all of them only verify.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub signs: Option<String>,
}

endpoints! {
    /// Make a realm with its first signing keys.
    CREATE: Post "/v1/realms" [Required CreateRealm];
    /// List the realms.
    LIST: Get "/v1/realms" {"stale"};
    /// Show a realm with its settings.
    SHOW: Get "/v1/realms/{realm}" {"stale"};
    /// Change a realm's name, host names, picture and settings.
    UPDATE: Patch "/v1/realms/{realm}" [Required UpdateRealm];
    /// List a realm's signing keys, public halves only.
    KEYS: Get "/v1/realms/{realm}/keys" {"stale"};
    /// Publish the next signing key of an algorithm, or have it sign at once.
    ROTATE_KEY: Post "/v1/realms/{realm}/keys" [Required RotateKey];
    /// Take over keys that signed tokens at the realm's former server.
    IMPORT_KEYS: Post "/v1/realms/{realm}/keys/import" [Required ImportKeys];
    /// Let clients of the realm have their ID tokens signed by Ed25519.
    ALLOW_EDDSA: Post "/v1/realms/{realm}/keys/eddsa";
    /// Take a key that may be known to somebody else out of the key set: no token that it signed counts any more.
    WITHDRAW_KEY: Delete "/v1/realms/{realm}/keys/{kid}";
    /// Say which scopes a token would have, and of each why. Issues nothing.
    EXPLAIN_TOKEN: Post "/v1/realms/{realm}/explain-token" [Required ExplainToken];
}
