//! SCIM user endpoints, one operation per file.

mod bulk;
mod create;
mod delete;
mod identities;
mod list;
pub(super) mod operations;
mod password;
mod replace;
mod sent;

use axum::Json;
use raft_store_core::{Abort, Freshness, Read};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;
use woad_http::IamError;
use woad_identity::UserId;
use woad_identity::access::Right;
use woad_identity::step::Stop;
use woad_scim_resources::part;

use crate::objects::{PersonObject, Shown};
use crate::operation::{Call, MemberCall, Operation, Operations, Scim};
use operations::PersonPatch;
pub(super) use operations::{Whose, change};

const ALL: &str = "/scim/Users";
const ONE: &str = "/scim/Users/{id}";

pub(super) fn operations(all: Operations) -> Operations {
    let list = Operation::get(ALL, "People").query(&["count", "startIndex", "attributes", "filters", "filter"]);
    all.with(&list.scim(), list::handle)
        .with(&Operation::post(ALL, "Create a user").scim(), create::handle)
        .with(&Operation::post("/scim/Users/Bulk", "Create and update users in bulk").scim(), bulk::handle)
        .with(&Operation::get(ONE, "Get a user").scim(), read)
        .with(&Operation::put(ONE, "Replace a user").scim(), replace::handle)
        .with(&Operation::patch(ONE, "Update a user").scim(), patch)
        .with(&Operation::delete(ONE, "Delete a user").scim(), delete::handle)
}

fn not_found(id: &str) -> IamError {
    IamError::not_found(format!("No user mapped to id '{id}'"))
}

/// Parses the user ID in the path. A malformed ID is reported as not found.
fn named(call: &MemberCall) -> Result<UserId, IamError> {
    UserId::parse(call.parameter(0)).map_err(|_| not_found(call.parameter(0)))
}

/// Loads and renders a user, if the caller has this permission.
pub(super) fn shown<R: Read>(
    call: &MemberCall,
    read: &R,
    right: Right,
    id: UserId,
) -> Result<PersonObject, Stop<IamError>> {
    let seen = call.see(read, right)?;
    let person = seen.user(id)?.ok_or_else(|| not_found(&id.to_string()))?;
    Ok(Shown::new(seen, &call.realm.row).person(&person)?)
}

/// A user, without the attributes that the caller may not see or did not request.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(transparent)]
pub(super) struct PersonPart(#[schemars(with = "PersonObject")] Value);

/// Returns a user as the caller may see them. A client sees only the parts of its own user that its scopes cover.
pub(super) async fn told(call: &MemberCall, id: UserId) -> Result<Scim<Json<PersonPart>>, IamError> {
    let person = call.read(|view| {
        let person = shown(call, view, Right::ReadPerson(id), id)?;
        let mut person = serde_json::to_value(person).map_err(|_| Abort::corrupt("SCIM resource"))?;
        if let Some(members) = person.as_object_mut() {
            members.retain(|name, _| part(name).is_none_or(|part| call.is_shown(id, part)));
        }
        Ok(PersonPart(person))
    });
    person.await.map(|person| Scim(Json(person)))
}

async fn read(call: Call) -> Result<Scim<Json<PersonPart>>, IamError> {
    told(&call, named(&call)?).await
}

/// Patches a user. Users can change their own record here as at `/scim/Me`, because INDIGO IAM's dashboard does so.
async fn patch(call: Call<PersonPatch>) -> Result<(), IamError> {
    let id = named(&call);
    if let Ok(id) = id
        && call.caller.person() == Some(id)
        && !call.view(Freshness::Local, |view| Ok(call.may(view, Right::Provision).is_ok())).await?
    {
        let body = call.body(Right::ChangeProfile(id)).await?;
        return change(&call, Whose::Own(id), body).await;
    }
    let body = call.body(Right::Provision).await?;
    change(&call, Whose::Anybody(id?), body).await
}
