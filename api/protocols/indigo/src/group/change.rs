//! `POST /iam/group` and `PUT /iam/group/{id}`.

use axum::Json;
use raft_store_core::Read;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::IamError;
use woad_identity::GroupId;
use woad_identity::access::{Right, Seen};
use woad_identity::group::{self, CreateGroupError, GroupPatch, MAX_FULL_NAME, NewGroup};
use woad_identity::step::{Step, Stop};

use super::existing;
use crate::fields::{NAME, group as named_group, is_name};
use crate::operation::{Call, Made, MemberCall, Operation, Operations};

/// Maximum length of a description in characters: the size of INDIGO IAM's database column.
const MAX_DESCRIPTION: usize = 512;

pub(super) fn operations(all: Operations) -> Operations {
    all.with(&Operation::post("/iam/group", "Create a group"), create)
        .with(&Operation::put("/iam/group/{id}", "Update a group's description"), describe)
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
struct GroupToMake {
    /// The group's own name, without its parents' names.
    #[serde(default)]
    name: String,
    /// A human-readable description.
    #[serde(default)]
    description: Option<String>,
    /// The parent group.
    #[serde(default)]
    parent: Option<ParentOf>,
}

#[derive(Debug, Deserialize, JsonSchema)]
struct ParentOf {
    /// The parent group's ID.
    uuid: String,
}

/// A group's new description.
#[derive(Debug, Deserialize, JsonSchema)]
struct Description {
    /// If omitted, the description is cleared.
    #[serde(default)]
    description: Option<String>,
}

fn invalid(fault: &str) -> IamError {
    IamError::bad(format!("Invalid group: {fault}"))
}

fn described(description: Option<String>) -> Result<String, IamError> {
    let description = description.unwrap_or_default();
    if description.chars().count() > MAX_DESCRIPTION {
        return Err(invalid("description cannot be longer than 512 chars"));
    }
    Ok(description)
}

fn shown<R: Read>(seen: Seen<'_, R>, call: &MemberCall, id: GroupId) -> Result<GroupView, Stop<IamError>> {
    let group = seen.group(id)?.ok_or_else(|| crate::fields::no_group(call.parameter(0)))?;
    let parent = group.row.parent().map(|id| Ok::<_, Stop<IamError>>((id, seen.full_name(id)?))).transpose()?;
    Ok(GroupView {
        name: seen.full_name(id)?.unwrap_or_default(),
        id: id.to_string(),
        description: Some(group.row.description.clone()).filter(|text| !text.is_empty()),
        parent: parent.map(|(id, name)| ParentView { uuid: id.to_string(), name: name.unwrap_or_default() }),
    })
}

async fn create(call: Call<GroupToMake>) -> Result<Made<GroupView>, IamError> {
    let group = call.body(Right::Administer).await?;
    let id = GroupId::from_random(call.services.random()?);
    let name_fault = if group.name.chars().count() > MAX_FULL_NAME {
        Some("name cannot be longer than 512 chars".to_owned())
    } else {
        (!is_name(&group.name)).then(|| format!("invalid name (does not match with regexp: '{NAME}')"))
    };
    let (description, parent) = (described(group.description), group.parent.map(|parent| parent.uuid));
    let done = call.transact(|tx| {
        let seen = call.see(tx, Right::Administer)?;
        if let Some(fault) = &name_fault {
            return Err(invalid(fault).into());
        }
        let above = parent.as_deref().map(|text| GroupId::parse(text).ok());
        let parent = above.map(|above| above.ok_or_else(|| invalid("parent group not found"))).transpose()?;
        if let Some(parent) = parent
            && seen.group(parent)?.is_none()
        {
            return Err(invalid("parent group not found").into());
        }
        let new =
            NewGroup { id, name: group.name.clone(), parent, description: description.clone()?, ..NewGroup::default() };
        let made = group::create(tx, call.realm_id(), &new, &call.caller)?;
        match made.into_inner() {
            Err(CreateGroupError::NameTaken) => {
                Err(IamError::conflict("Invalid group: name is already assigned").into())
            }
            Err(CreateGroupError::NameTooLong) => Err(invalid("group name too long").into()),
            Err(other) => Err(IamError::from(woad_identity::DomainError::from(other)).into()),
            Ok(_) => Ok(()),
        }
    });
    let revision = done.await?.revision;
    // The caller who created the group may read it.
    call.read_at(revision, |view| shown(call.see(view, Right::ReadGroup(id))?, &call, id)).await.map(Made)
}

async fn describe(call: Call<Description>) -> Result<Json<GroupView>, IamError> {
    let id = named_group(&call, 0);
    let right = id.as_ref().map_or(Right::Administer, |id| Right::ManageGroup(*id));
    let description = call.body(right).await.and_then(|body| described(body.description));
    let done = call.transact(|tx| {
        call.may(tx, right)?;
        let id = id.clone()?;
        existing(&call, tx, right, id)?;
        let patch = GroupPatch { description: Some(description.clone()?), ..GroupPatch::default() };
        group::update(tx, call.realm_id(), id, &patch, None, &call.caller).step()?;
        Ok(id)
    });
    let done = done.await?;
    call.read_at(done.revision, |view| shown(call.see(view, right)?, &call, done.answer)).await.map(Json)
}
