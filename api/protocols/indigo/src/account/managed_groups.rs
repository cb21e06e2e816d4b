//! `/iam/account/{id}/managed-groups`: the groups that a user manages.

use axum::Json;
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::IamError;
use woad_identity::access::Right;
use woad_identity::role::{self, Role, RoleError};
use woad_identity::{DomainError, GroupId, UserId};

use super::groups::as_bad;
use crate::fields::account;
use crate::operation::{Call, Empty, Operation, Operations};

const PATH: &str = "/iam/account/{id}/managed-groups";
const ONE: &str = "/iam/account/{id}/managed-groups/{group}";

pub(super) fn operations(all: Operations) -> Operations {
    all.with(&Operation::get(PATH, "List the groups that a user does and does not manage"), list)
        .with(&Operation::post(ONE, "Make a user a group manager"), add)
        .with(&Operation::delete(ONE, "Remove a user as group manager"), remove)
}

/// A group's name and ID.
#[derive(Debug, Serialize, JsonSchema)]
struct NamedGroup {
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
    managed_groups: Vec<NamedGroup>,
    unmanaged_groups: Vec<NamedGroup>,
}

async fn list(call: Call) -> Result<Json<ManagedGroups>, IamError> {
    let id = account(&call, 0).map_err(as_bad)?;
    let right = Right::ReadAccount(id);
    let listed = call.listed(right, |seen, lists| {
        let person = seen.user(id)?.ok_or_else(|| IamError::bad(format!("Account not found for id '{id}'")))?;
        let managed = seen.managed_by(id)?;
        let all = lists.search_groups("", 0..usize::MAX).ids.into_iter().filter_map(|group| {
            let named = |name| NamedGroup { name, id: GroupId(group).to_string(), description: None, parent: None };
            lists.group_name(&group).map(|name| (managed.contains(&GroupId(group)), named(name)))
        });
        let (managed, others): (Vec<_>, Vec<_>) = all.partition(|(is_managed, _)| *is_managed);
        let groups = |all: Vec<(bool, NamedGroup)>| all.into_iter().map(|(_, group)| group).collect();
        Ok(ManagedGroups {
            id: id.to_string(),
            username: person.row.user_name.clone(),
            managed_groups: groups(managed),
            unmanaged_groups: groups(others),
        })
    });
    listed.await.map(Json)
}

async fn change(call: &Call, given: bool) -> Result<(), IamError> {
    let user = account(call, 0).map_err(as_bad);
    let done = call.transact(|tx| {
        let seen = call.see(tx, Right::Administer)?;
        let user: UserId = user.clone()?;
        let person = seen.user(user)?.ok_or_else(|| IamError::bad(format!("Account not found for id '{user}'")))?;
        let text = call.parameter(1);
        let no_group = || IamError::bad(format!("Group '{text}' not found"));
        let group = GroupId::parse(text).map_err(|_| no_group())?;
        let change = if given { role::give } else { role::take_back };
        let changed = change(tx, call.realm_id(), Role::Manager(group), user, &call.caller)?.into_inner();
        Ok(changed.map_err(|error| match error {
            RoleError::ForEver => {
                let name = &person.row.user_name;
                IamError::bad(format!("Authority 'ROLE_GM:{group}' is already bound to user '{name}' ({user})"))
            }
            RoleError::NoSuchGroup => no_group(),
            other => DomainError::from(other).into(),
        })?)
    });
    done.await.map(drop)
}

async fn add(call: Call) -> Result<Empty<201>, IamError> {
    change(&call, true).await.map(|()| Empty)
}

async fn remove(call: Call) -> Result<(), IamError> {
    change(&call, false).await
}
