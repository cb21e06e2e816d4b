//! A realm's groups, their members and their managers. A path identifies a group by ID, or by `name:` followed by its
//! full name.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::object::JsonObject;
use crate::optional_fields::fields;
use crate::user::{Attribute, Label};

/// A group to create.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "CreateGroup")]
pub struct CreateGroupRequest {
    /// The group's UUID. Default: a generated one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// The full name, such as `a/b/c`. The parent group `a/b` must exist.
    pub full_name: String,
    /// The purpose of the group.
    #[serde(default)]
    pub description: String,
    /// The group's labels.
    #[serde(default)]
    pub labels: Vec<JsonObject<Label>>,
    /// The group's attributes.
    // Nodes of the previous release reject unknown fields.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub attributes: Vec<JsonObject<Attribute>>,
    /// The group's ID in the provisioning system.
    #[serde(default)]
    pub external_id: String,
}

fields! {
    /// Changes to a group. An empty string or list clears a field.
    #[schemars(rename = "UpdateGroup")]
    UpdateGroupRequest {
        /// The last segment of the group's name.
        leaf: String,
        /// The purpose of the group.
        description: String,
        /// The complete list of the group's labels.
        labels: Vec<JsonObject<Label>>,
        /// The complete list of the group's attributes.
        attributes: Vec<JsonObject<Attribute>>,
        /// The group's ID in the provisioning system.
        external_id: String,
    }
}

/// The new position of a group in the tree.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "MoveGroup")]
pub struct MoveGroupRequest {
    /// The new parent group, by ID or full name.
    pub parent: String,
}

/// The validity period of a membership. Without a body, a new membership starts immediately and does not expire, and an
/// existing one is left unchanged.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(rename = "Span")]
pub struct MembershipPeriod {
    /// Start time, in ms since the Unix epoch. Zero: when the membership is created.
    pub starts_ms: u64,
    /// End time, in ms since the Unix epoch. Zero: no expiry.
    #[serde(rename = "ends_ms")]
    pub expires_ms: u64,
}

endpoints! {
    /// Create a group. Its parent group must exist.
    CREATE: Post "/v1/realms/{realm}/groups" [Required CreateGroupRequest];
    /// List a realm's groups in pages, ordered by ID.
    LIST: Get "/v1/realms/{realm}/groups" {"count" "after" "stale"};
    /// Show a realm's group tree, or the subtree below one group.
    TREE: Get "/v1/realms/{realm}/group-tree" {"below" "stale"};
    /// Show a group with its subgroups, managers and member count.
    SHOW: Get "/v1/realms/{realm}/groups/{group}" {"stale"};
    /// Update the specified fields of a group.
    UPDATE: Patch "/v1/realms/{realm}/groups/{group}" [Required UpdateGroupRequest];
    /// Delete a group that has neither members nor subgroups.
    DELETE: Delete "/v1/realms/{realm}/groups/{group}";
    /// Move a group, with its subgroups, under another group.
    MOVE: Put "/v1/realms/{realm}/groups/{group}/parent" [Required MoveGroupRequest];
    /// Move a group, with its subgroups, to the top level.
    MOVE_TO_TOP: Delete "/v1/realms/{realm}/groups/{group}/parent";
    /// List a group's members in pages, ordered by ID.
    MEMBERS: Get "/v1/realms/{realm}/groups/{group}/members" {"count" "after" "stale"};
    /// Add a user to a group and to all its ancestor groups.
    ADD_MEMBER: Put "/v1/realms/{realm}/groups/{group}/members/{user}" [Optional MembershipPeriod];
    /// Remove a user from a group and from all its subgroups.
    REMOVE_MEMBER: Delete "/v1/realms/{realm}/groups/{group}/members/{user}";
    /// List the managers of a group.
    MANAGERS: Get "/v1/realms/{realm}/groups/{group}/managers" {"stale"};
    /// Make a user a group manager, who manages the group's description and members.
    ADD_MANAGER: Put "/v1/realms/{realm}/groups/{group}/managers/{user}";
    /// Remove a user from a group's managers.
    REMOVE_MANAGER: Delete "/v1/realms/{realm}/groups/{group}/managers/{user}";
}
