//! Components shared by several of INDIGO IAM's objects.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::GroupId;
use woad_identity::users::admin_role::{EffectiveRole, Role};
use woad_identity::users::user::{Attribute, Label};

use super::timestamp::format_timestamp;

/// A resource's creation time, modification time and URL.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "Meta")]
pub(crate) struct ResourceMeta {
    /// The creation time.
    pub(crate) created: String,
    /// The time of the last modification.
    pub(crate) last_modified: String,
    /// The resource's URL under `/scim`.
    pub(crate) location: String,
    /// `User` or `Group`.
    pub(crate) resource_type: &'static str,
}

impl ResourceMeta {
    pub(super) fn new(resource_type: &'static str, location: String, created_ms: u64, modified_ms: u64) -> Self {
        Self {
            created: format_timestamp(created_ms),
            last_modified: format_timestamp(modified_ms),
            location,
            resource_type,
        }
    }
}

/// A reference from one resource to a user or a group.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[schemars(rename = "Reference")]
pub(crate) struct ResourceReference {
    /// The user's name, or the group's full name.
    pub(crate) display: String,
    /// The ID of the user or group.
    pub(crate) value: String,
    /// The URL of the user or group under `/scim`.
    #[serde(rename = "$ref")]
    pub(crate) url: String,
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

fn non_empty(text: &str) -> Option<String> {
    Some(text.to_owned()).filter(|text| !text.is_empty())
}

impl From<&Label> for LabelObject {
    fn from(label: &Label) -> Self {
        Self { prefix: non_empty(&label.prefix), name: label.name.clone(), value: non_empty(&label.value) }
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
        Self { name: attribute.name.clone(), value: non_empty(&attribute.value) }
    }
}

/// Converts a user's roles to INDIGO's authorities, skipping the roles that INDIGO does not have. An auditor is
/// reported as a reader.
pub(crate) fn to_authorities(roles: &[EffectiveRole]) -> Vec<String> {
    let has_role = |role: Role| roles.iter().any(|granted| granted.role == role);
    let is_reader = has_role(Role::Reader) || has_role(Role::Auditor);
    let realm_authorities =
        [(has_role(Role::Administrator), "ROLE_ADMIN"), (is_reader, "ROLE_READER"), (true, "ROLE_USER")];
    let realm_authorities =
        realm_authorities.into_iter().filter(|(granted, _)| *granted).map(|(_, name)| name.to_owned());
    let managed: BTreeSet<GroupId> = roles.iter().filter_map(|granted| granted.role.group()).collect();
    realm_authorities.chain(managed.into_iter().map(|group| format!("ROLE_GM:{group}"))).collect()
}
