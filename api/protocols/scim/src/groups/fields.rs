//! Converts a resource that has been validated against the schema into the fields of a group record.

use serde_json::{Map, Value};
use woad_identity::GroupId;
use woad_identity::users::group::GroupPatch;
use woad_scim_resources::schema::INDIGO_GROUP;

use crate::error::ScimApiError;

/// The fields of a group in a resource, without its members.
#[derive(Clone, Debug)]
pub(super) struct GroupFields {
    /// The name, description and external ID.
    pub(super) patch: GroupPatch,
    /// The parent group.
    pub(super) parent: Option<GroupId>,
}

/// Extracts the fields of a complete resource; those it lacks are unset.
pub(super) fn from_resource(resource: &Map<String, Value>) -> Result<GroupFields, ScimApiError> {
    let extension = resource.get(INDIGO_GROUP.id).and_then(Value::as_object);
    let string_field = |fields: Option<&Map<String, Value>>, name: &str| {
        fields.and_then(|fields| fields.get(name)).and_then(Value::as_str).unwrap_or_default().to_owned()
    };
    let parent = extension.and_then(|extension| extension.get("parentGroup")).and_then(|parent| parent.get("value"));
    let parse_id = |text: &str| GroupId::parse(text).map_err(|_| super::members::invalid_id_error("parentGroup"));
    Ok(GroupFields {
        patch: GroupPatch {
            name: Some(string_field(Some(resource), "displayName")),
            description: Some(string_field(extension, "description")),
            external_id: Some(string_field(Some(resource), "externalId")),
            ..GroupPatch::default()
        },
        parent: parent.and_then(Value::as_str).map(parse_id).transpose()?,
    })
}
