//! SCIM group endpoints, one operation per file.

mod create;
mod lists;
mod members;
mod name;
mod replace;

use axum::Json;
use raft_store_core::{Read, Stored};
use woad_http::IamError;
use woad_identity::DomainError;
use woad_identity::GroupId;
use woad_identity::access::Right;
use woad_identity::group::{self, DeleteGroupError, Groups};
use woad_identity::step::Stop;

use super::PAGE;
use crate::objects::{GroupObject, Shown};
use crate::operation::{Call, MemberCall, Operation, Operations, Scim};

const ALL: &str = "/scim/Groups";
const ONE: &str = "/scim/Groups/{id}";

pub(super) fn operations(all: Operations) -> Operations {
    let list = Operation::get(ALL, "Groups").query(&["count", "startIndex", "attributes"]);
    let members = Operation::get("/scim/Groups/{id}/members", "List a group's members").query(PAGE);
    let subgroups = Operation::get("/scim/Groups/{id}/subgroups", "List a group's direct subgroups").query(PAGE);
    all.with(&list.scim(), lists::groups)
        .with(&Operation::post(ALL, "Create a group").scim(), create::handle)
        .with(&Operation::get(ONE, "Get a group").scim(), read)
        .with(&Operation::put(ONE, "Rename a group").scim(), replace::handle)
        .with(&Operation::patch(ONE, "Change a group's members").scim(), members::handle)
        .with(&Operation::delete(ONE, "Delete an empty group").scim(), delete)
        .with(&members.scim(), lists::members)
        .with(&subgroups.scim(), lists::subgroups)
}

fn not_found(id: &str) -> IamError {
    IamError::not_found(format!("No group mapped to id '{id}'"))
}

/// Parses the group ID in the path. A malformed ID is reported as not found.
fn named(call: &MemberCall) -> Result<GroupId, IamError> {
    GroupId::parse(call.parameter(0)).map_err(|_| not_found(call.parameter(0)))
}

/// Loads a group, if the caller has this permission.
fn existing(call: &MemberCall, read: &impl Read, right: Right, id: GroupId) -> Result<Stored<Groups>, Stop<IamError>> {
    Ok(call.see(read, right)?.group(id)?.ok_or_else(|| not_found(&id.to_string()))?)
}

fn shown<R: Read>(call: &MemberCall, read: &R, right: Right, id: GroupId) -> Result<GroupObject, Stop<IamError>> {
    let group = existing(call, read, right, id)?;
    Ok(Shown::new(call.see(read, right)?, &call.realm.row).group(&group)?)
}

async fn read(call: Call) -> Result<Scim<Json<GroupObject>>, IamError> {
    let id = named(&call);
    let right = id.as_ref().map_or(Right::ReadPeople, |id| Right::ReadGroup(*id));
    let group = call.read(|view| {
        call.may(view, right)?;
        shown(&call, view, right, id.clone()?)
    });
    group.await.map(|group| Scim(Json(group)))
}

async fn delete(call: Call) -> Result<(), IamError> {
    let id = named(&call);
    let right = id.as_ref().map_or(Right::Provision, |id| Right::ManageGroup(*id));
    let done = call.transact(|tx| {
        call.may(tx, right)?;
        let id = id.clone()?;
        match group::delete(tx, call.realm_id(), id, &call.caller)?.into_inner() {
            Ok(()) => Ok(()),
            Err(DeleteGroupError::NotFound) => Err(not_found(&id.to_string()).into()),
            Err(DeleteGroupError::NotEmpty) => Err(IamError::bad("Group is not empty").into()),
            Err(error @ DeleteGroupError::InUse(_)) => Err(IamError::bad(error.to_string()).into()),
        }
    });
    done.await.map(drop)
}

/// Converts any other error, keeping the domain's message.
fn refused(error: impl Into<DomainError>) -> Stop<IamError> {
    IamError::from(error.into()).into()
}
