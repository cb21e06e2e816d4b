//! Components shared by several of INDIGO IAM's objects.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::GroupId;
use woad_identity::role::{Held, Role};
use woad_identity::user::{Attribute, Label};

use super::moment::text_of;

/// A resource's creation time, modification time and URL.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Meta {
    /// The creation time.
    pub(crate) created: String,
    /// The time of the last modification.
    pub(crate) last_modified: String,
    /// The resource's URL under `/scim`.
    pub(crate) location: String,
    /// `User` or `Group`.
    pub(crate) resource_type: &'static str,
}

impl Meta {
    pub(super) fn new(resource_type: &'static str, location: String, created_ms: u64, modified_ms: u64) -> Self {
        Self { created: text_of(created_ms), last_modified: text_of(modified_ms), location, resource_type }
    }
}

/// A reference from one resource to a user or a group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct Reference {
    /// The user's name, or the group's full name.
    pub(crate) display: String,
    /// The ID of the user or group.
    pub(crate) value: String,
    /// The URL of the user or group under `/scim`.
    #[serde(rename = "$ref")]
    pub(crate) at: String,
}

/// A label. Unset fields are null.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct LabelObject {
    /// The label's namespace, as a domain name.
    pub(crate) prefix: Option<String>,
    /// The label's name.
    pub(crate) name: String,
    /// The label's value.
    pub(crate) value: Option<String>,
}

fn set(text: &str) -> Option<String> {
    Some(text.to_owned()).filter(|text| !text.is_empty())
}

impl From<&Label> for LabelObject {
    fn from(label: &Label) -> Self {
        Self { prefix: set(&label.prefix), name: label.name.clone(), value: set(&label.value) }
    }
}

/// An attribute. An empty value is null.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct AttributeObject {
    /// The attribute's name.
    pub(crate) name: String,
    /// The attribute's value.
    pub(crate) value: Option<String>,
}

impl From<&Attribute> for AttributeObject {
    fn from(attribute: &Attribute) -> Self {
        Self { name: attribute.name.clone(), value: set(&attribute.value) }
    }
}

/// Converts a user's roles to INDIGO's authorities, skipping the roles that INDIGO does not have. An auditor is
/// reported as a reader.
pub(crate) fn authorities(roles: &[Held]) -> Vec<String> {
    let has = |one: Role| roles.iter().any(|held| held.role == one);
    let reads = has(Role::Reader) || has(Role::Auditor);
    let of_realm = [(has(Role::Administrator), "ROLE_ADMIN"), (reads, "ROLE_READER"), (true, "ROLE_USER")];
    let of_realm = of_realm.into_iter().filter(|(held, _)| *held).map(|(_, name)| name.to_owned());
    let managed: BTreeSet<GroupId> = roles.iter().filter_map(|held| held.role.group()).collect();
    of_realm.chain(managed.into_iter().map(|group| format!("ROLE_GM:{group}"))).collect()
}
