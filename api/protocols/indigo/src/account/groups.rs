//! `/iam/account/{id}/groups`: lists, adds and removes a user's group memberships.

use axum::Json;
use raft_store_core::{Abort, Read};
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::IamError;
use woad_identity::access::{Right, Seen};
use woad_identity::step::Step;
use woad_identity::user::Provenance;
use woad_identity::{GroupId, UserId, group};

use super::existing;
use crate::fields::{account, group as named_group};
use crate::objects::{LabelObject, text_of};
use crate::operation::{Call, Empty, ListOf, MemberCall, Operation, Operations, Page};

const PATH: &str = "/iam/account/{id}/groups";
const ONE: &str = "/iam/account/{id}/groups/{group}";
const PAGE: &[&str] = &["count", "startIndex"];

pub(super) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get("/iam/account/me/groups", "List your own groups").query(PAGE), mine)
        .with(&Operation::get(PATH, "List a user's groups").query(PAGE), list)
        .with(&Operation::post(ONE, "Add a user to a group and its parent groups"), join)
        .with(&Operation::delete(ONE, "Remove a user from a group and its subgroups"), leave)
}

/// A group that a user is a member of.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct JoinedGroup {
    uuid: String,
    /// The group's full name, `a/b/c`.
    name: String,
    description: Option<String>,
    parent_group: Option<ParentGroup>,
    labels: Vec<LabelObject>,
    /// The time at which the user joined the group.
    joining_date: String,
}

/// The parent group.
#[derive(Debug, Serialize, JsonSchema)]
struct ParentGroup {
    uuid: String,
    name: String,
}

fn joined<R: Read>(seen: Seen<'_, R>, user: UserId, id: GroupId, name: String) -> Result<Option<JoinedGroup>, Abort> {
    let (Some(group), Some(member)) = (seen.group(id)?, seen.membership(user, id)?) else { return Ok(None) };
    let parent = |parent: GroupId| -> Result<Option<ParentGroup>, Abort> {
        Ok(seen.full_name(parent)?.map(|name| ParentGroup { uuid: parent.to_string(), name }))
    };
    Ok(Some(JoinedGroup {
        uuid: id.to_string(),
        name,
        description: Some(group.row.description.clone()).filter(|text| !text.is_empty()),
        parent_group: group.row.parent().map(parent).transpose()?.flatten(),
        labels: group.row.labels.iter().map(LabelObject::from).collect(),
        joining_date: text_of(member.row.created_ms),
    }))
}

async fn page(call: &MemberCall, id: UserId) -> Result<Json<ListOf<JoinedGroup>>, IamError> {
    let (page, right) = (Page::strict(call, "Invalid pagination request")?, Right::ReadGroupsOf(id));
    call.read(|view| {
        existing(call, view, right, id)?;
        let seen = call.see(view, right)?;
        let (total, groups) = page.of_all(seen.groups_of(id)?);
        let groups = groups.into_iter().filter_map(|one| joined(seen, id, one.id, one.full_name).transpose());
        // The response counts from 0 although the request counts from 1, as in INDIGO IAM.
        Ok(Json(page.list(total, groups.collect::<Result<_, _>>()?).counted_from_zero()))
    })
    .await
}

async fn mine(call: Call) -> Result<Json<ListOf<JoinedGroup>>, IamError> {
    page(&call, call.person()?).await
}

async fn list(call: Call) -> Result<Json<ListOf<JoinedGroup>>, IamError> {
    page(&call, account(&call, 0)?).await
}

/// Parses the user and group IDs in the path. Unknown IDs are a bad request here.
fn both(call: &MemberCall) -> Result<(UserId, GroupId), IamError> {
    let group = named_group(call, 1).map_err(as_bad)?;
    Ok((account(call, 0).map_err(as_bad)?, group))
}

pub(super) fn as_bad(error: IamError) -> IamError {
    match error {
        IamError::Said(http::StatusCode::NOT_FOUND, text) => IamError::bad(text),
        other => other,
    }
}

async fn join(call: Call) -> Result<Empty<201>, IamError> {
    let both = both(&call);
    let done = call.transact(|tx| {
        let (user, group) = told(&call, tx, &both)?;
        group::add_member(tx, call.realm_id(), user, group, None, Provenance::Administrator, &call.caller).step()?;
        Ok(())
    });
    done.await.map(|_| Empty)
}

async fn leave(call: Call) -> Result<(), IamError> {
    let both = both(&call);
    let done = call.transact(|tx| {
        let (user, group) = told(&call, tx, &both)?;
        group::remove_member(tx, call.realm_id(), user, group, &call.caller).step()?;
        Ok(())
    });
    done.await.map(drop)
}

/// Returns the user and the group, if both exist. Callers who may not manage the group do not learn whether they exist.
fn told(
    call: &MemberCall,
    read: &impl Read,
    both: &Result<(UserId, GroupId), IamError>,
) -> Result<(UserId, GroupId), woad_identity::step::Stop<IamError>> {
    let right = both.as_ref().map_or(Right::Provision, |(_, group)| Right::ManageGroup(*group));
    let seen = call.see(read, right)?;
    let (user, group) = both.clone()?;
    if seen.group(group)?.is_none() {
        return Err(IamError::bad(format!("Group not found for uuid: {group}")).into());
    }
    if seen.user(user)?.is_none() {
        return Err(IamError::bad(format!("Account not found for id '{user}'")).into());
    }
    Ok((user, group))
}
