//! Groups of a realm, their members and their managers. A path names a group by id, or by `name:` and the full name.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::fields::fields;
use crate::object::Object;
use crate::user::{Attribute, Label};

/// A group to be.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateGroup {
    /// A UUID; without one it is drawn.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub id: Option<String>,
    /// `a/b/c`; `a/b` must be there.
    pub full_name: String,
    /// What it is for.
    #[serde(default)]
    pub description: String,
    /// Its labels.
    #[serde(default)]
    pub labels: Vec<Object<Label>>,
    /// Its attributes.
    // Nodes of the release before refuse a field that they do not know.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub attributes: Vec<Object<Attribute>>,
    /// The provisioning system's id of it.
    #[serde(default)]
    pub external_id: String,
}

fields! {
    /// What changes of a group. An empty text or list unsets.
    UpdateGroup {
        /// The last part of its name.
        leaf: String,
        /// What it is for.
        description: String,
        /// All its labels.
        labels: Vec<Object<Label>>,
        /// All its attributes.
        attributes: Vec<Object<Attribute>>,
        /// The provisioning system's id of it.
        external_id: String,
    }
}

/// Another place in the tree.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct MoveGroup {
    /// The group above, by id or full name.
    pub parent: String,
}

/// When a membership counts. Without a body a new one counts at once and for ever, and one that is there stays as it is.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
pub struct Span {
    /// From when, ms since 1970; zero: from its making.
    pub starts_ms: u64,
    /// Until when, ms since 1970; zero: for ever.
    pub ends_ms: u64,
}

endpoints! {
    /// Make a group. The one above it must be there.
    CREATE: Post "/v1/realms/{realm}/groups" [Required CreateGroup];
    /// List the groups of a realm by id, in pages.
    LIST: Get "/v1/realms/{realm}/groups" {"count" "after" "stale"};
    /// Show the groups of a realm as a tree, or those below one of them.
    TREE: Get "/v1/realms/{realm}/group-tree" {"below" "stale"};
    /// Show a group with its subgroups and managers, and how many members it has.
    SHOW: Get "/v1/realms/{realm}/groups/{group}" {"stale"};
    /// Change the fields of a group that are named.
    UPDATE: Patch "/v1/realms/{realm}/groups/{group}" [Required UpdateGroup];
    /// Delete a group that has neither members nor subgroups.
    DELETE: Delete "/v1/realms/{realm}/groups/{group}";
    /// Move a group, with all below it, below another.
    MOVE: Put "/v1/realms/{realm}/groups/{group}/parent" [Required MoveGroup];
    /// Move a group, with all below it, to the top of the tree.
    MOVE_TO_TOP: Delete "/v1/realms/{realm}/groups/{group}/parent";
    /// List the members of a group by id, in pages.
    MEMBERS: Get "/v1/realms/{realm}/groups/{group}/members" {"count" "after" "stale"};
    /// Put a person into a group, and into every group above it.
    ADD_MEMBER: Put "/v1/realms/{realm}/groups/{group}/members/{user}" [Optional Span];
    /// Take a person out of a group, and out of every group below it.
    REMOVE_MEMBER: Delete "/v1/realms/{realm}/groups/{group}/members/{user}";
    /// List the managers of a group.
    MANAGERS: Get "/v1/realms/{realm}/groups/{group}/managers" {"stale"};
    /// Let a person manage a group: its description and its members.
    ADD_MANAGER: Put "/v1/realms/{realm}/groups/{group}/managers/{user}";
    /// Let a person manage a group no more.
    REMOVE_MANAGER: Delete "/v1/realms/{realm}/groups/{group}/managers/{user}";
}
