//! `/iam/account/{id}/groups`: lists, adds and removes a user's group memberships.

use axum::Json;
use raft_store_core::{AbortError, Read};
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::IamError;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::transaction_step::TransactionStep;
use woad_identity::users::group;
use woad_identity::users::user::Provenance;
use woad_identity::{GroupId, UserId};

use super::load_user;
use crate::labels_and_attributes::{parse_account_id, parse_group_id};
use crate::objects::{LabelObject, format_timestamp};
use crate::operation::{AuthenticatedCall, EmptyResponse, IamCall, ListResponse, Operation, OperationTable, PageRange};
use crate::path::{AccountGroupPath, IdPath};

const PATH: &str = "/iam/account/{id}/groups";
const ITEM_PATH: &str = "/iam/account/{id}/groups/{group}";
const PAGE_PARAMS: &[&str] = &["count", "startIndex"];

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with(&Operation::get("/iam/account/me/groups", "List your own groups").query(PAGE_PARAMS), list_own)
        .with(&Operation::get(PATH, "List a user's groups").query(PAGE_PARAMS), list)
        .with(&Operation::post(ITEM_PATH, "Add a user to a group and its parent groups"), add_member)
        .with(&Operation::delete(ITEM_PATH, "Remove a user from a group and its subgroups"), remove_member)
}

/// A group that a user is a member of.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[schemars(rename = "JoinedGroup")]
pub(super) struct MembershipView {
    uuid: String,
    /// The group's full name, `a/b/c`.
    name: String,
    description: Option<String>,
    parent_group: Option<ParentGroupView>,
    labels: Vec<LabelObject>,
    /// The time at which the user joined the group.
    joining_date: String,
}

#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "ParentGroup")]
struct ParentGroupView {
    uuid: String,
    name: String,
}

fn load_membership<R: Read>(
    access: ReadAccess<'_, R>,
    user: UserId,
    id: GroupId,
    name: String,
) -> Result<Option<MembershipView>, AbortError> {
    let (Some(group), Some(member)) = (access.group(id)?, access.membership(user, id)?) else { return Ok(None) };
    let parent_view = |parent: GroupId| -> Result<Option<ParentGroupView>, AbortError> {
        Ok(access.full_name(parent)?.map(|name| ParentGroupView { uuid: parent.to_string(), name }))
    };
    Ok(Some(MembershipView {
        uuid: id.to_string(),
        name,
        description: Some(group.row.description.clone()).filter(|text| !text.is_empty()),
        parent_group: group.row.parent().map(parent_view).transpose()?.flatten(),
        labels: group.row.labels.iter().map(LabelObject::from).collect(),
        joining_date: format_timestamp(member.row.created_ms),
    }))
}

async fn list_page(call: &AuthenticatedCall, id: UserId) -> Result<Json<ListResponse<MembershipView>>, IamError> {
    let page = PageRange::parse_strict(call, "Invalid pagination request")?;
    let permission = Permission::ReadUserGroups(id);
    call.read(|view| {
        load_user(call, view, permission, id)?;
        let access = call.authorize_read(view, permission)?;
        let (total, groups) = page.slice(access.user_groups(id)?);
        let groups =
            groups.into_iter().filter_map(|entry| load_membership(access, id, entry.id, entry.full_name).transpose());
        // The response counts from 0 although the request counts from 1, as in INDIGO IAM.
        Ok(Json(page.to_response(total, groups.collect::<Result<_, _>>()?).with_zero_based_index()))
    })
    .await
}

async fn list_own(call: IamCall) -> Result<Json<ListResponse<MembershipView>>, IamError> {
    list_page(&call, call.require_user()?).await
}

async fn list(call: IamCall<(), IdPath>) -> Result<Json<ListResponse<MembershipView>>, IamError> {
    list_page(&call, parse_account_id(&call.path.id)?).await
}

/// Parses the user and group IDs in the path. Unknown IDs are a bad request here.
fn parse_ids(path: &AccountGroupPath) -> Result<(UserId, GroupId), IamError> {
    let group = parse_group_id(&path.group).map_err(not_found_to_bad_request)?;
    Ok((parse_account_id(&path.account).map_err(not_found_to_bad_request)?, group))
}

pub(super) fn not_found_to_bad_request(error: IamError) -> IamError {
    match error {
        IamError::Message(http::StatusCode::NOT_FOUND, text) => IamError::bad_request(text),
        other => other,
    }
}

async fn add_member(call: IamCall<(), AccountGroupPath>) -> Result<EmptyResponse<201>, IamError> {
    let ids = parse_ids(&call.path);
    let result = call.transact(|tx| {
        let (user, group) = require_user_and_group(&call, tx, &ids)?;
        group::add_member(tx, call.realm_id(), user, group, None, Provenance::Administrator, &call.caller)
            .into_result()?;
        Ok(())
    });
    result.await.map(|_| EmptyResponse)
}

async fn remove_member(call: IamCall<(), AccountGroupPath>) -> Result<(), IamError> {
    let ids = parse_ids(&call.path);
    let result = call.transact(|tx| {
        let (user, group) = require_user_and_group(&call, tx, &ids)?;
        group::remove_member(tx, call.realm_id(), user, group, &call.caller).into_result()?;
        Ok(())
    });
    result.await.map(drop)
}

/// Returns the user and the group, if both exist. Callers who may not manage the group do not learn whether they exist.
fn require_user_and_group(
    call: &AuthenticatedCall,
    read: &dyn Read,
    ids: &Result<(UserId, GroupId), IamError>,
) -> Result<(UserId, GroupId), woad_identity::transaction_step::HandlerError<IamError>> {
    let permission = ids.as_ref().map_or(Permission::Provision, |(_, group)| Permission::ManageGroup(*group));
    let access = call.authorize_read(read, permission)?;
    let (user, group) = ids.clone()?;
    if access.group(group)?.is_none() {
        return Err(IamError::bad_request(format!("Group not found for uuid: {group}")).into());
    }
    if access.user(user)?.is_none() {
        return Err(IamError::bad_request(format!("Account not found for id '{user}'")).into());
    }
    Ok((user, group))
}
