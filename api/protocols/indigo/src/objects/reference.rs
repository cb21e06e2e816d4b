//! Parts that several of INDIGO IAM's objects share.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::GroupId;
use woad_identity::role::{Held, Role};
use woad_identity::user::{Attribute, Label};

use super::moment::text_of;

/// When a resource was made and changed, and where it is.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Meta {
    /// When it was made.
    pub(crate) created: String,
    /// When it last changed.
    pub(crate) last_modified: String,
    /// Its address at `/scim`.
    pub(crate) location: String,
    /// `User` or `Group`.
    pub(crate) resource_type: &'static str,
}

impl Meta {
    pub(super) fn new(resource_type: &'static str, location: String, created_ms: u64, modified_ms: u64) -> Self {
        Self { created: text_of(created_ms), last_modified: text_of(modified_ms), location, resource_type }
    }
}

/// A person or a group, named by another resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct Reference {
    /// A person's name, a group's full name.
    pub(crate) display: String,
    /// Its id.
    pub(crate) value: String,
    /// Its address at `/scim`.
    #[serde(rename = "$ref")]
    pub(crate) at: String,
}

/// A label. What is not set is null.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct LabelObject {
    /// Whose label it is, as a domain name.
    pub(crate) prefix: Option<String>,
    /// Its name.
    pub(crate) name: String,
    /// Its value.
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

/// An attribute. Without a value it is null.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct AttributeObject {
    /// Its name.
    pub(crate) name: String,
    /// Its value.
    pub(crate) value: Option<String>,
}

impl From<&Attribute> for AttributeObject {
    fn from(attribute: &Attribute) -> Self {
        Self { name: attribute.name.clone(), value: set(&attribute.value) }
    }
}

/// Those of a person's roles that INDIGO knows, by its names. An auditor is a reader to it.
pub(crate) fn authorities(roles: &[Held]) -> Vec<String> {
    let has = |one: Role| roles.iter().any(|held| held.role == one);
    let reads = has(Role::Reader) || has(Role::Auditor);
    let of_realm = [(has(Role::Administrator), "ROLE_ADMIN"), (reads, "ROLE_READER"), (true, "ROLE_USER")];
    let of_realm = of_realm.into_iter().filter(|(held, _)| *held).map(|(_, name)| name.to_owned());
    let managed: BTreeSet<GroupId> = roles.iter().filter_map(|held| held.role.group()).collect();
    of_realm.chain(managed.into_iter().map(|group| format!("ROLE_GM:{group}"))).collect()
}
