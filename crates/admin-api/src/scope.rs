//! A realm's custom scopes.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// A custom scope.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RealmScope {
    /// The scope's name, which cannot be changed. For `storage.read:/data` it is `storage.read`.
    pub scope: String,
    /// The description of the granted access, shown on the consent page.
    #[serde(default)]
    pub description: String,
    /// Whether only administrators and operators can assign the scope to a client.
    #[serde(default)]
    pub restricted: bool,
    /// Whether the scope is assigned to clients that are created without a list of scopes.
    #[serde(default)]
    pub default: bool,
    /// Whether the scope takes a path, as in `storage.read:/data`. A client that is allowed a path is also allowed the
    /// paths below it.
    #[serde(default)]
    pub path: bool,
}

endpoints! {
    /// Add a scope to a realm.
    CREATE: Post "/v1/realms/{realm}/scopes" [Required RealmScope];
    /// List a realm's custom scopes.
    LIST: Get "/v1/realms/{realm}/scopes" {"stale"};
    /// Replace the definition of a scope.
    REPLACE: Put "/v1/realms/{realm}/scopes/{scope}" [Required RealmScope];
    /// Remove a scope. Clients that have the scope keep it.
    DELETE: Delete "/v1/realms/{realm}/scopes/{scope}";
}
