//! A group in INDIGO IAM's representation.

use raft_store_core::{Abort, Read, Stored};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::group::Groups;

use super::reference::{LabelObject, Meta, Reference};
use super::{GROUP, Shown};

const CORE: &str = "urn:ietf:params:scim:schemas:core:2.0:Group";

/// A group without its members, which are listed separately.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct GroupObject {
    /// The group's ID.
    pub(crate) id: String,
    /// The group's creation time, modification time and URL.
    pub(crate) meta: Meta,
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
    /// The parent group.
    pub(crate) parent_group: Option<Reference>,
    /// A human-readable description.
    pub(crate) description: Option<String>,
    /// The group's labels.
    pub(crate) labels: Option<Vec<LabelObject>>,
}

impl<R: Read> Shown<'_, R> {
    /// Renders a group.
    ///
    /// # Errors
    /// When storage fails.
    pub(crate) fn group(&self, group: &Stored<Groups>) -> Result<GroupObject, Abort> {
        let (row, id) = (&group.row, group.key.1.to_string());
        let parent = row.parent().map(|parent| self.subgroup(parent)).transpose()?.flatten();
        let above = parent.as_ref().map(|parent| format!("{}/", parent.display)).unwrap_or_default();
        let labels: Vec<LabelObject> = row.labels.iter().map(LabelObject::from).collect();
        let location = format!("{}/Groups/{id}", self.base);
        Ok(GroupObject {
            meta: Meta::new("Group", location, row.created_ms, row.modified_ms),
            id,
            schemas: Some([CORE, GROUP]),
            display_name: format!("{above}{}", row.name),
            indigo: GroupExtension {
                parent_group: parent,
                description: Some(row.description.clone()).filter(|text| !text.trim().is_empty()),
                labels: Some(labels).filter(|labels| !labels.is_empty()),
            },
        })
    }
}
