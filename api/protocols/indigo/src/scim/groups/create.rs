//! `POST /scim/Groups`. The extension's `parentGroup` makes it a subgroup.

use schemars::JsonSchema;
use serde::Deserialize;
use woad_http::IamError;
use woad_identity::GroupId;
use woad_identity::access::Permission;
use woad_identity::users::group::{self, CreateGroupError, MAX_FULL_NAME, NewGroup};

use super::{load_group_object, map_domain_error, name};
use crate::objects::GroupObject;
use crate::operation::{CreatedResponse, IamCall, ScimResponse};

/// A group in a request. Its members are ignored.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(rename = "SentGroup")]
pub(super) struct GroupInput {
    /// The group's own name, without its parents' names.
    pub(super) display_name: String,
    #[serde(rename = "urn:indigo-dc:scim:schemas:IndigoGroup")]
    pub(super) indigo: Option<GroupExtensionInput>,
}

/// INDIGO IAM's group extension.
#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase", default)]
#[schemars(rename = "SentGroupExtension")]
pub(super) struct GroupExtensionInput {
    parent_group: Option<ReferenceInput>,
    pub(super) description: Option<String>,
}

#[derive(Clone, Debug, Default, Deserialize, JsonSchema)]
#[serde(default)]
#[schemars(rename = "SentReference")]
struct ReferenceInput {
    /// The group's ID.
    value: String,
}

pub(super) async fn handle(call: IamCall<GroupInput>) -> Result<ScimResponse<CreatedResponse<GroupObject>>, IamError> {
    let input = call.body(Permission::ManageAnyGroup).await?;
    let id = GroupId::from_random(call.services.random()?);
    let extension = input.indigo.unwrap_or_default();
    let parent_id = extension.parent_group.map(|parent| parent.value).filter(|parent| !parent.is_empty());
    let result = call.transact(|tx| {
        let access = call.authorize_read(tx, Permission::ManageAnyGroup)?;
        let leaf = name::parse_leaf(&input.display_name)?;
        let mut full_name = leaf.to_owned();
        let mut parent = None;
        if let Some(text) = &parent_id {
            let parent_not_found = || IamError::not_found(format!("Parent group '{text}' not found"));
            let id = GroupId::parse(text).map_err(|_| parent_not_found())?;
            full_name = format!("{}/{leaf}", access.full_name(id)?.ok_or_else(parent_not_found)?);
            parent = Some(id);
        }
        let description = extension.description.clone().unwrap_or_default();
        let new = NewGroup { id, name: leaf.to_owned(), parent, description, ..NewGroup::default() };
        match group::create(tx, call.realm_id(), &new, &call.caller)?.into_inner() {
            Ok(_) => Ok(()),
            Err(CreateGroupError::NameTaken) => {
                Err(IamError::conflict(format!("Duplicated group '{full_name}'")).into())
            }
            Err(CreateGroupError::NameTooLong) => {
                let text = format!("Group displayName length cannot exceed {MAX_FULL_NAME} characters");
                Err(IamError::bad_request(text).into())
            }
            Err(other) => Err(map_domain_error(other)),
        }
    });
    let revision = result.await?.revision;
    call.read_at(revision, |view| load_group_object(&call, view, Permission::ManageGroup(id), id))
        .await
        .map(|group| ScimResponse(CreatedResponse(group)))
}
