//! `POST /iam/group` and `PUT /iam/group/{id}`.

use axum::Json;
use raft_store_core::Read;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::IamError;
use woad_identity::GroupId;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::transaction_step::{HandlerError, TransactionStep};
use woad_identity::users::group::{self, CreateGroupError, GroupPatch, MAX_FULL_NAME, NewGroup};

use super::load_group;
use crate::labels_and_attributes::{NAME_PATTERN, is_valid_name, parse_group_id};
use crate::operation::{CreatedResponse, IamCall, Operation, OperationTable};
use crate::path::IdPath;

/// Maximum length of a description in characters: the size of INDIGO IAM's database column.
const MAX_DESCRIPTION_CHARS: usize = 512;

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with(&Operation::post("/iam/group", "Create a group"), create)
        .with(&Operation::put("/iam/group/{id}", "Update a group's description"), update_description)
}

/// A group, as returned by `/iam/group`.
#[derive(Debug, Serialize, JsonSchema)]
struct GroupView {
    /// The group's full name, `a/b/c`.
    name: String,
    id: String,
    description: Option<String>,
    parent: Option<ParentView>,
}

#[derive(Debug, Serialize, JsonSchema)]
struct ParentView {
    uuid: String,
    name: String,
}

/// A group to create.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(rename = "GroupToMake")]
struct CreateGroupRequest {
    /// The group's own name, without its parents' names.
    #[serde(default)]
    name: String,
    /// A human-readable description.
    #[serde(default)]
    description: Option<String>,
    /// The parent group.
    #[serde(default)]
    parent: Option<ParentReference>,
}

#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(rename = "ParentOf")]
struct ParentReference {
    /// The parent group's ID.
    uuid: String,
}

/// A group's new description.
#[derive(Debug, Deserialize, JsonSchema)]
#[schemars(rename = "Description")]
struct UpdateGroupRequest {
    /// If omitted, the description is cleared.
    #[serde(default)]
    description: Option<String>,
}

fn invalid_group(message: &str) -> IamError {
    IamError::bad_request(format!("Invalid group: {message}"))
}

fn validate_description(description: Option<String>) -> Result<String, IamError> {
    let description = description.unwrap_or_default();
    if description.chars().count() > MAX_DESCRIPTION_CHARS {
        return Err(invalid_group("description cannot be longer than 512 chars"));
    }
    Ok(description)
}

/// Loads a group. `requested_id` is the ID in the path, for the error message; it is empty for a new group.
fn load_view<R: Read>(
    access: ReadAccess<'_, R>,
    requested_id: &str,
    id: GroupId,
) -> Result<GroupView, HandlerError<IamError>> {
    let group = access.group(id)?.ok_or_else(|| crate::labels_and_attributes::group_not_found(requested_id))?;
    let parent =
        group.row.parent().map(|id| Ok::<_, HandlerError<IamError>>((id, access.full_name(id)?))).transpose()?;
    Ok(GroupView {
        name: access.full_name(id)?.unwrap_or_default(),
        id: id.to_string(),
        description: Some(group.row.description.clone()).filter(|text| !text.is_empty()),
        parent: parent.map(|(id, name)| ParentView { uuid: id.to_string(), name: name.unwrap_or_default() }),
    })
}

async fn create(call: IamCall<CreateGroupRequest>) -> Result<CreatedResponse<GroupView>, IamError> {
    let group = call.body(Permission::Administer).await?;
    let id = GroupId::from_random(call.services.random()?);
    let name_error = if group.name.chars().count() > MAX_FULL_NAME {
        Some("name cannot be longer than 512 chars".to_owned())
    } else {
        (!is_valid_name(&group.name)).then(|| format!("invalid name (does not match with regexp: '{NAME_PATTERN}')"))
    };
    let description = validate_description(group.description);
    let parent = group.parent.map(|parent| parent.uuid);
    let result = call.transact(|tx| {
        let access = call.authorize_read(tx, Permission::Administer)?;
        if let Some(message) = &name_error {
            return Err(invalid_group(message).into());
        }
        let parent_id = parent.as_deref().map(|text| GroupId::parse(text).ok());
        let parent =
            parent_id.map(|parent_id| parent_id.ok_or_else(|| invalid_group("parent group not found"))).transpose()?;
        if let Some(parent) = parent
            && access.group(parent)?.is_none()
        {
            return Err(invalid_group("parent group not found").into());
        }
        let new =
            NewGroup { id, name: group.name.clone(), parent, description: description.clone()?, ..NewGroup::default() };
        let created = group::create(tx, call.realm_id(), &new, &call.caller)?;
        match created.into_inner() {
            Err(CreateGroupError::NameTaken) => {
                Err(IamError::conflict("Invalid group: name is already assigned").into())
            }
            Err(CreateGroupError::NameTooLong) => Err(invalid_group("group name too long").into()),
            Err(other) => Err(IamError::from(woad_identity::DomainError::from(other)).into()),
            Ok(_) => Ok(()),
        }
    });
    let revision = result.await?.revision;
    // The caller who created the group may read it.
    call.read_at(revision, |view| load_view(call.authorize_read(view, Permission::ReadGroup(id))?, "", id))
        .await
        .map(CreatedResponse)
}

async fn update_description(call: IamCall<UpdateGroupRequest, IdPath>) -> Result<Json<GroupView>, IamError> {
    let id = parse_group_id(&call.path.id);
    let permission = id.as_ref().map_or(Permission::Administer, |id| Permission::ManageGroup(*id));
    let description = call.body(permission).await.and_then(|body| validate_description(body.description));
    let result = call.transact(|tx| {
        call.authorize(tx, permission)?;
        let id = id.clone()?;
        load_group(&call, tx, permission, id)?;
        let patch = GroupPatch { description: Some(description.clone()?), ..GroupPatch::default() };
        group::update(tx, call.realm_id(), id, &patch, None, &call.caller).into_result()?;
        Ok(id)
    });
    let result = result.await?;
    call.read_at(result.revision, |view| load_view(call.authorize_read(view, permission)?, &call.path.id, result.value))
        .await
        .map(Json)
}
