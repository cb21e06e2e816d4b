//! Identity managers: directories and providers from which a realm's people come.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::Secret;
use crate::endpoint::endpoints;

/// Settings by name, each as text; a list has one entry a line. Null gives a setting its default.
pub type Settings = BTreeMap<String, Option<Secret>>;

/// A new identity manager.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateManager {
    /// Its id, which never changes: lower-case letters, digits and hyphens.
    pub id: String,
    /// The settings to begin with, such as `active-directory` or `google`.
    pub preset: String,
    /// Its own settings.
    #[serde(default)]
    pub settings: Settings,
    /// Save it without connecting to it first.
    #[serde(default)]
    pub untested: bool,
}

/// A change of an identity manager.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct UpdateManager {
    /// The settings that change.
    pub settings: Settings,
    /// Save them without connecting first.
    #[serde(default)]
    pub untested: bool,
}

/// Settings that are tried, and not saved.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct TryManager {
    /// The preset, for an identity manager that does not exist yet.
    pub preset: Option<String>,
    /// The settings that differ.
    pub settings: Settings,
    /// For a preview: somebody's name in a directory, otherwise their claims in JSON.
    pub person: String,
}

/// A synchronisation that somebody asks for.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Synchronise {
    /// Only count what would be done.
    pub dry_run: bool,
    /// So many people may be suspended, even if that is more than 5 % of all.
    pub suspend_up_to: u64,
}

/// A new key of a SCIM address.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct CreateScimKey {
    /// For how long it counts; zero: for ever.
    pub valid_seconds: u32,
}

/// Where somebody is to belong.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MovePerson {
    /// An identity manager's id, or `local`.
    pub to: String,
    /// Their lasting id there; empty: whoever has their user name there.
    #[serde(default)]
    pub external_id: String,
}

endpoints! {
    /// Connect an identity manager.
    CREATE: Post "/v1/realms/{realm}/identity-managers" [Required CreateManager];
    /// List a realm's identity managers.
    LIST: Get "/v1/realms/{realm}/identity-managers" {"stale"};
    /// Show an identity manager.
    SHOW: Get "/v1/realms/{realm}/identity-managers/{manager}" {"stale"};
    /// Change an identity manager's settings.
    UPDATE: Patch "/v1/realms/{realm}/identity-managers/{manager}" [Required UpdateManager];
    /// Delete an identity manager to which nobody belongs.
    DELETE: Delete "/v1/realms/{realm}/identity-managers/{manager}";
    /// Connect to an identity manager, and save nothing.
    TEST: Post "/v1/realms/{realm}/identity-managers/{manager}/test" [Optional TryManager];
    /// Show what an identity manager's settings make of a person, and save nothing.
    PREVIEW: Post "/v1/realms/{realm}/identity-managers/{manager}/preview" [Required TryManager];
    /// Have the leader read a directory or SAML metadata now.
    SYNC: Post "/v1/realms/{realm}/identity-managers/{manager}/sync" [Optional Synchronise];
    /// List an identity manager's people.
    PEOPLE: Get "/v1/realms/{realm}/identity-managers/{manager}/people" {"after" "count"};
    /// Make a key for an identity manager's SCIM address.
    CREATE_KEY: Post "/v1/realms/{realm}/identity-managers/{manager}/scim-keys" [Optional CreateScimKey];
    /// Remove a key of an identity manager's SCIM address.
    DELETE_KEY: Delete "/v1/realms/{realm}/identity-managers/{manager}/scim-keys/{key}";
    /// Move a person to another identity manager.
    MOVE: Put "/v1/realms/{realm}/users/{user}/identity-manager" [Required MovePerson];
    /// List names of groups that look like personal data.
    LINT: Get "/v1/realms/{realm}/personal-group-names" {"after"};
}
