//! A realm's token signing keys.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::secret::Secret;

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
}
