//! Scopes that a realm has of its own.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// A scope.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RealmScope {
    /// The scope's name, fixed. For `storage.read:/data` it is `storage.read`.
    pub scope: String,
    /// What it lets an application do, as the consent page says it.
    #[serde(default)]
    pub description: String,
    /// Only an operator can give it to a client.
    #[serde(default)]
    pub restricted: bool,
    /// Clients have it that are made without naming scopes.
    #[serde(default)]
    pub default: bool,
    /// Whether a path follows, as in `storage.read:/data`: a client that has one path has those below it.
    #[serde(default)]
    pub path: bool,
}

endpoints! {
    /// Add a scope to a realm.
    CREATE: Post "/v1/realms/{realm}/scopes" [Required RealmScope];
    /// List the scopes that a realm has of its own.
    LIST: Get "/v1/realms/{realm}/scopes" {"stale"};
    /// Say something else of a scope.
    REPLACE: Put "/v1/realms/{realm}/scopes/{scope}" [Required RealmScope];
    /// Remove a scope. Clients that have it keep it.
    DELETE: Delete "/v1/realms/{realm}/scopes/{scope}";
}
