//! A group.

use raft_store_core::{Abort, Read, Stored};
use schemars::JsonSchema;
use serde::Serialize;
use woad_identity::group::Groups;

use super::reference::{LabelObject, Meta, Reference};
use super::{GROUP, Shown};

const CORE: &str = "urn:ietf:params:scim:schemas:core:2.0:Group";

/// A group without its members: they have lists of their own.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct GroupObject {
    /// Its id.
    pub(crate) id: String,
    /// When it was made and changed, and where it is.
    pub(crate) meta: Meta,
    /// Left out where groups are searched for.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) schemas: Option<[&'static str; 2]>,
    /// Its full name, `a/b/c`.
    pub(crate) display_name: String,
    /// INDIGO IAM's extension.
    #[serde(rename = "urn:indigo-dc:scim:schemas:IndigoGroup")]
    pub(crate) indigo: GroupExtension,
}

/// What INDIGO IAM adds to a group. What is not set is null.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct GroupExtension {
    /// The group right above it.
    pub(crate) parent_group: Option<Reference>,
    /// For people.
    pub(crate) description: Option<String>,
    /// Its labels.
    pub(crate) labels: Option<Vec<LabelObject>>,
}

impl<R: Read> Shown<'_, R> {
    /// A group.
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
