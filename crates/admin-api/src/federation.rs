//! A realm's place in SAML and OpenID federations: its own metadata and keys, and the identity providers of its sources.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::Secret;
use crate::endpoint::endpoints;

/// The key to add to an entity.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct AddFederationKeyRequest {
    /// An RSA key and its certificate in PEM, for a SAML entity. If omitted, a key is generated.
    pub pem: Option<Secret>,
}

/// The key to promote or retire.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct SelectFederationKeyRequest {
    /// The key's ID. It is needed only to return to the previous key, or to discard the next one.
    pub key: Option<String>,
}

/// Changes to one SAML identity provider. Omitted fields are unchanged.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UpdateIdpRequest {
    /// The identity provider's entity ID.
    pub entity_id: String,
    /// Whether sign-ins at the identity provider are rejected. Existing sessions and tokens stay valid.
    #[serde(default)]
    pub blocked: Option<bool>,
    /// All settings that differ for its users, each as `SETTING=VALUE`.
    #[serde(default)]
    pub rules: Option<Vec<String>>,
}

/// One step of revoking the access of an identity provider's users.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RevokeIdpAccessRequest {
    /// The identity provider's entity ID.
    pub entity_id: String,
    /// The value of `next` in the previous step's response.
    #[serde(default)]
    pub after: Option<String>,
}

endpoints! {
    /// Check the realm's own metadata against the federation profiles, and list the SAML problems that need attention.
    CHECK: Get "/v1/realms/{realm}/federation/check" {"stale"};
    /// List the keys of the realm's SAML and OpenID Federation entities.
    KEYS: Get "/v1/realms/{realm}/federation/keys" {"stale"};
    /// Publish the next key of an entity: `saml-idp`, `saml-sp:SOURCE` or `openid-federation`.
    ADD_KEY: Post "/v1/realms/{realm}/federation/keys/{entity}" [Optional AddFederationKeyRequest];
    /// Start signing with an entity's next key.
    PROMOTE_KEY: Post "/v1/realms/{realm}/federation/keys/{entity}/promote" [Optional SelectFederationKeyRequest];
    /// Delete an entity's previous key.
    RETIRE_KEY: Post "/v1/realms/{realm}/federation/keys/{entity}/retire" [Optional SelectFederationKeyRequest];
    /// List the messages from SAML identity providers that were rejected in the last week.
    REJECTIONS: Get "/v1/realms/{realm}/federation/rejections" {"stale"};
    /// List the identity providers of a SAML identity source.
    IDPS: Get "/v1/realms/{realm}/identity-managers/{manager}/idps" {"search" "entity_id" "after" "count" "stale"};
    /// Block or unblock an identity provider, or replace its rules.
    UPDATE_IDP: Patch "/v1/realms/{realm}/identity-managers/{manager}/idps" [Required UpdateIdpRequest];
    /// Revoke the sessions and tokens of a batch of an identity provider's users.
    REVOKE_IDP_ACCESS: Post "/v1/realms/{realm}/identity-managers/{manager}/idps/revoke-access" [Required RevokeIdpAccessRequest];
}
