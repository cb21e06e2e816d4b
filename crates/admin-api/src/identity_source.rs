//! Identity sources: the directories and providers that a realm's users come from.

use std::collections::BTreeMap;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::Secret;
use crate::endpoint::endpoints;

/// Settings by name, each as a string. A list has one entry per line. Null resets a setting to its default.
pub type SourceSettingValues = BTreeMap<String, Option<Secret>>;

/// An identity source to create.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "CreateManager")]
pub struct CreateSourceRequest {
    /// The source's ID, which cannot be changed: lower-case letters, digits and hyphens.
    pub id: String,
    /// The preset that provides the initial settings, such as `active-directory` or `google`.
    pub preset: String,
    /// Settings that override those of the preset.
    #[serde(default)]
    pub settings: SourceSettingValues,
    /// Save the source without testing the connection first.
    #[serde(rename = "untested", default)]
    pub skip_test: bool,
}

/// Changes to an identity source.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "UpdateManager")]
pub struct UpdateSourceRequest {
    /// The settings to change.
    pub settings: SourceSettingValues,
    /// Save the settings without testing the connection first.
    #[serde(rename = "untested", default)]
    pub skip_test: bool,
}

/// Identity source settings to test without saving them.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "TryManager")]
pub struct TestSourceRequest {
    /// The preset, for an identity source that does not exist yet.
    pub preset: Option<String>,
    /// The settings to override.
    pub settings: SourceSettingValues,
    /// For a preview: a user's name in a directory, or for other sources the user's claims as JSON.
    #[serde(rename = "person")]
    pub user: String,
}

/// Options for an on-demand synchronisation.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Synchronise")]
pub struct SyncSourceRequest {
    /// Only count the changes that would be made.
    pub dry_run: bool,
    /// Allow up to this many users to be suspended, even if that is more than 5% of all users.
    pub suspend_up_to: u64,
}

/// Options for a new key of an identity source's SCIM endpoint.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "CreateScimKey")]
pub struct CreateScimKeyRequest {
    /// The lifetime of the key, in seconds. Zero: no expiry.
    pub valid_seconds: u32,
}

/// The identity source to move a user to.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "MovePerson")]
pub struct MoveUserRequest {
    /// The ID of an identity source, or `local`.
    pub to: String,
    /// The user's external ID in that source. If empty, the user is matched by user name.
    #[serde(default)]
    pub external_id: String,
}

endpoints! {
    /// Create an identity source.
    CREATE: Post "/v1/realms/{realm}/identity-managers" [Required CreateSourceRequest];
    /// List a realm's identity sources.
    LIST: Get "/v1/realms/{realm}/identity-managers" {"stale"};
    /// Show an identity source.
    SHOW: Get "/v1/realms/{realm}/identity-managers/{manager}" {"stale"};
    /// Update an identity source's settings.
    UPDATE: Patch "/v1/realms/{realm}/identity-managers/{manager}" [Required UpdateSourceRequest];
    /// Delete an identity source that has no users.
    DELETE: Delete "/v1/realms/{realm}/identity-managers/{manager}";
    /// Test the connection to an identity source, without saving anything.
    TEST: Post "/v1/realms/{realm}/identity-managers/{manager}/test" [Optional TestSourceRequest];
    /// Preview how an identity source's settings map a user, without saving anything.
    PREVIEW: Post "/v1/realms/{realm}/identity-managers/{manager}/preview" [Required TestSourceRequest];
    /// Have the leader synchronise a directory or refresh SAML metadata now.
    SYNC: Post "/v1/realms/{realm}/identity-managers/{manager}/sync" [Optional SyncSourceRequest];
    /// List an identity source's users.
    USERS: Get "/v1/realms/{realm}/identity-managers/{manager}/people" {"after" "count"};
    /// Create a key for an identity source's SCIM endpoint.
    CREATE_KEY: Post "/v1/realms/{realm}/identity-managers/{manager}/scim-keys" [Optional CreateScimKeyRequest];
    /// Delete a key of an identity source's SCIM endpoint.
    DELETE_KEY: Delete "/v1/realms/{realm}/identity-managers/{manager}/scim-keys/{key}";
    /// Move a user to another identity source.
    MOVE: Put "/v1/realms/{realm}/users/{user}/identity-manager" [Required MoveUserRequest];
    /// List group names that look like personal data.
    LINT: Get "/v1/realms/{realm}/personal-group-names" {"after"};
}
