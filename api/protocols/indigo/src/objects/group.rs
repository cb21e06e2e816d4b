//! A group in INDIGO IAM's representation.

use raft_store_core::{AbortError, Read, StoredRecord};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::RecordKey as _;
use woad_identity::users::group::Groups;

use super::reference::{LabelObject, ResourceMeta, ResourceReference};
use super::{GROUP_EXTENSION_SCHEMA, ObjectRenderer};

const CORE_SCHEMA: &str = "urn:ietf:params:scim:schemas:core:2.0:Group";

/// A group without its members, which are listed separately.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct GroupObject {
    /// The group's ID.
    pub(crate) id: String,
    /// The group's creation time, modification time and URL.
    pub(crate) meta: ResourceMeta,
    /// The schema URIs. Omitted in search results.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) schemas: Option<[&'static str; 2]>,
    /// The group's full name, `a/b/c`.
    pub(crate) display_name: String,
    /// INDIGO IAM's extension.
    #[serde(rename = "urn:indigo-dc:scim:schemas:IndigoGroup")]
    pub(crate) indigo: GroupExtension,
}

/// INDIGO IAM's group extension. Unset fields are null.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct GroupExtension {
    pub(crate) parent_group: Option<ResourceReference>,
    /// A human-readable description.
    pub(crate) description: Option<String>,
    /// The group's labels.
    pub(crate) labels: Option<Vec<LabelObject>>,
}

impl<R: Read + ?Sized> ObjectRenderer<'_, R> {
    /// Renders a group.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn render_group(&self, group: &StoredRecord<Groups>) -> Result<GroupObject, AbortError> {
        let row = &group.row;
        let id = group.id().to_string();
        let parent = row.parent().map(|parent| self.find_group_reference(parent)).transpose()?.flatten();
        let prefix = parent.as_ref().map_or_default(|parent| format!("{}/", parent.display));
        let labels: Vec<LabelObject> = row.labels.iter().map(LabelObject::from).collect();
        let location = format!("{}/Groups/{id}", self.base_url);
        Ok(GroupObject {
            meta: ResourceMeta::new("Group", location, row.created_ms, row.modified_ms),
            id,
            schemas: Some([CORE_SCHEMA, GROUP_EXTENSION_SCHEMA]),
            display_name: format!("{prefix}{}", row.name),
            indigo: GroupExtension {
                parent_group: parent,
                description: Some(row.description.clone()).filter(|text| !text.trim().is_empty()),
                labels: Some(labels).filter(|labels| !labels.is_empty()),
            },
        })
    }
}
