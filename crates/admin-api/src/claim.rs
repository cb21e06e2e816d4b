//! The custom claims of clients and scopes.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// The definition of a custom claim.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct SetClaimRequest {
    /// The Jinja expression that computes the value, such as `attributes.department`.
    pub expression: String,
    /// The JSON type: `string` (the default), `number`, `boolean`, `list` or `object`.
    #[serde(default, rename = "type")]
    pub value_type: String,
    /// Any of `access_token`, `id_token`, `userinfo` and `introspection`. Default: `id_token` and `userinfo`.
    #[serde(default)]
    pub destinations: Vec<String>,
}

endpoints! {
    /// List the custom claims of all clients and scopes of a realm.
    LIST: Get "/v1/realms/{realm}/claims" {"stale"};
    /// Create or replace a custom claim of a client.
    SET_FOR_CLIENT: Put "/v1/realms/{realm}/clients/{client}/claims/{claim}" [Required SetClaimRequest];
    /// Delete a custom claim of a client.
    DELETE_FOR_CLIENT: Delete "/v1/realms/{realm}/clients/{client}/claims/{claim}";
    /// Create or replace a custom claim of a scope, which is given by name.
    SET_FOR_SCOPE: Put "/v1/realms/{realm}/scopes/{scope}/claims/{claim}" [Required SetClaimRequest];
    /// Delete a custom claim of a scope, which is given by name.
    DELETE_FOR_SCOPE: Delete "/v1/realms/{realm}/scopes/{scope}/claims/{claim}";
}
