//! `/iam/account/{id}/managed-groups`: the groups that a user manages.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::IamError;
use woad_identity::access::Permission;
use woad_identity::users::admin_role::{self, Role, RoleError};
use woad_identity::{DomainError, GroupId, UserId};

use super::authorities::RoleChange;
use super::groups::not_found_to_bad_request;
use crate::labels_and_attributes::parse_account_id;
use crate::operation::{AuthenticatedCall, EmptyResponse, IamCall, Operation, OperationTable};
use crate::path::{AccountGroupPath, IdPath};

const PATH: &str = "/iam/account/{id}/managed-groups";
const ITEM_PATH: &str = "/iam/account/{id}/managed-groups/{group}";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    table
        .with(&Operation::get(PATH, "List the groups that a user does and does not manage"), list)
        .with(&Operation::post(ITEM_PATH, "Make a user a group manager"), add)
        .with(&Operation::delete(ITEM_PATH, "Remove a user as group manager"), remove)
}

/// A group's name and ID.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "NamedGroup")]
struct GroupSummary {
    name: String,
    id: String,
    /// Always null, like `parent`.
    description: Option<String>,
    parent: Option<String>,
}

/// All groups, split by whether the user manages them.
#[derive(Debug, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[expect(clippy::struct_field_names, reason = "the field names are INDIGO IAM's")]
struct ManagedGroups {
    id: String,
    username: String,
    managed_groups: Vec<GroupSummary>,
    unmanaged_groups: Vec<GroupSummary>,
}

async fn list(call: IamCall<(), IdPath>) -> Result<Json<ManagedGroups>, IamError> {
    let id = parse_account_id(&call.path.id).map_err(not_found_to_bad_request)?;
    let permission = Permission::ReadAccount(id);
    let result = call.read_listings(permission, |access, lists| {
        let user = access.user(id)?.ok_or_else(|| IamError::bad_request(format!("Account not found for id '{id}'")))?;
        let managed = access.managed_groups(id)?;
        let summaries = lists.search_groups_by_code_point("", 0..usize::MAX).ids.into_iter().filter_map(|group| {
            let summarize =
                |name| GroupSummary { name, id: GroupId(group).to_string(), description: None, parent: None };
            lists.group_name(&group).map(|name| (managed.contains(&GroupId(group)), summarize(name)))
        });
        let (managed, others): (Vec<_>, Vec<_>) = summaries.partition(|(is_managed, _)| *is_managed);
        let to_groups = |summaries: Vec<(bool, GroupSummary)>| summaries.into_iter().map(|(_, group)| group).collect();
        Ok(ManagedGroups {
            id: id.to_string(),
            username: user.row.user_name.clone(),
            managed_groups: to_groups(managed),
            unmanaged_groups: to_groups(others),
        })
    });
    result.await.map(Json)
}

async fn change_manager(call: &AuthenticatedCall, path: &AccountGroupPath, change: RoleChange) -> Result<(), IamError> {
    let user = parse_account_id(&path.account).map_err(not_found_to_bad_request);
    let result = call.transact(|tx| {
        let access = call.authorize_read(tx, Permission::Administer)?;
        let user: UserId = user.clone()?;
        let user_id =
            access.user(user)?.ok_or_else(|| IamError::bad_request(format!("Account not found for id '{user}'")))?;
        let text = path.group.as_str();
        let group_not_found = || IamError::bad_request(format!("Group '{text}' not found"));
        let group = GroupId::parse(text).map_err(|_| group_not_found())?;
        let apply = match change {
            RoleChange::Grant => admin_role::grant_permanently,
            RoleChange::Revoke => admin_role::revoke_if_held,
        };
        let changed = apply(tx, call.realm_id(), Role::Manager(group), user, &call.caller)?.into_inner();
        Ok(changed.map_err(|error| match error {
            RoleError::HeldPermanently => {
                let name = &user_id.row.user_name;
                IamError::bad_request(format!("Authority 'ROLE_GM:{group}' is already bound to user '{name}' ({user})"))
            }
            RoleError::GroupNotFound => group_not_found(),
            other => DomainError::from(other).into(),
        })?)
    });
    result.await.map(drop)
}

async fn add(call: IamCall<(), AccountGroupPath>) -> Result<EmptyResponse<201>, IamError> {
    change_manager(&call, &call.path, RoleChange::Grant).await.map(|()| EmptyResponse)
}

async fn remove(call: IamCall<(), AccountGroupPath>) -> Result<(), IamError> {
    change_manager(&call, &call.path, RoleChange::Revoke).await
}
