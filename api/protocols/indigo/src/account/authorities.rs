//! `/iam/account/{id}/authorities`: the administrator, reader and group manager roles of a user.

use axum::Json;
use raft_store_core::{AbortError, Read, StoredRecord};
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::IamError;
use woad_identity::access::{Permission, ReadAccess};
use woad_identity::users::admin_role::{self, Role, RoleError};
use woad_identity::users::user::Users;
use woad_identity::{DomainError, GroupId};

use super::load_user;
use crate::labels_and_attributes::parse_account_id;
use crate::objects;
use crate::operation::{AuthenticatedCall, EmptyResponse, IamCall, Operation, OperationTable};
use crate::path::IdPath;

/// Maximum length of an authority in characters: the size of INDIGO IAM's database column.
const MAX_AUTHORITY_CHARS: usize = 128;

const PATH: &str = "/iam/account/{id}/authorities";

pub(super) fn add_operations(table: OperationTable) -> OperationTable {
    let add_authority_param = |operation: Operation| operation.query(&["authority"]);
    table
        .with(&Operation::get(PATH, "List an account's authorities"), list)
        .with(&add_authority_param(Operation::post(PATH, "Grant an authority to an account")), add)
        .with(&add_authority_param(Operation::delete(PATH, "Revoke an authority from an account")), remove)
}

/// The authorities of a user.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "Authorities")]
pub(super) struct AuthoritiesView {
    /// `ROLE_USER`, `ROLE_ADMIN`, `ROLE_READER`, and `ROLE_GM:` followed by a group ID.
    authorities: Vec<String>,
}

pub(super) fn load_authorities<R: Read>(
    access: ReadAccess<'_, R>,
    user: &StoredRecord<Users>,
) -> Result<AuthoritiesView, AbortError> {
    Ok(AuthoritiesView { authorities: objects::to_authorities(&access.user_roles(user)?) })
}

async fn list(call: IamCall<(), IdPath>) -> Result<Json<AuthoritiesView>, IamError> {
    let id = parse_account_id(&call.path.id)?;
    let permission = Permission::ReadAccount(id);
    call.read(|view| {
        Ok(Json(load_authorities(call.authorize_read(view, permission)?, &load_user(&call, view, permission, id)?)?))
    })
    .await
}

/// Returns the role in the request and its original text. The role is `None` for `ROLE_USER`, which every user has.
fn parse_role(call: &AuthenticatedCall) -> Result<(Option<Role>, &str), IamError> {
    let text = call.param("authority").unwrap_or_default();
    let invalid_authority = || IamError::bad_request(format!("Invalid authority: '{text}'"));
    if text.trim().is_empty() {
        return Err(IamError::bad_request("Authority cannot be an empty string"));
    }
    if text.chars().count() > MAX_AUTHORITY_CHARS {
        return Err(IamError::bad_request("Invalid authority size"));
    }
    let parse_managed_group = || text.strip_prefix("ROLE_GM:").and_then(|id| GroupId::parse(id).ok());
    let role = match text {
        "ROLE_USER" => None,
        "ROLE_ADMIN" => Some(Role::Administrator),
        "ROLE_READER" => Some(Role::Reader),
        _ => Some(Role::Manager(parse_managed_group().ok_or_else(invalid_authority)?)),
    };
    Ok((role, text))
}

/// Whether a request grants or revokes a role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum RoleChange {
    Grant,
    Revoke,
}

async fn change_authority(
    call: &AuthenticatedCall,
    path: &IdPath,
    change: RoleChange,
) -> Result<EmptyResponse<200>, IamError> {
    let id = parse_account_id(&path.id)?;
    let requested = parse_role(call);
    let result = call.transact(|tx| {
        let user = load_user(call, tx, Permission::Administer, id)?;
        let (role, text) = requested.clone()?;
        let already_granted = || {
            let name = &user.row.user_name;
            IamError::bad_request(format!("Authority '{text}' is already bound to user '{name}' ({id})"))
        };
        let Some(role) = role else {
            // `ROLE_USER` is implied by the account, and cannot be granted or revoked.
            return if change == RoleChange::Grant { Err(already_granted().into()) } else { Ok(()) };
        };
        let apply = match change {
            RoleChange::Grant => admin_role::grant_permanently,
            RoleChange::Revoke => admin_role::revoke_if_held,
        };
        let changed = apply(tx, call.realm_id(), role, id, &call.caller)?.into_inner();
        Ok(changed.map_err(|error| match error {
            RoleError::HeldPermanently => already_granted(),
            RoleError::GroupNotFound => IamError::bad_request(format!("Invalid authority: '{text}'")),
            other => DomainError::from(other).into(),
        })?)
    });
    result.await.map(|_| EmptyResponse)
}

async fn add(call: IamCall<(), IdPath>) -> Result<EmptyResponse<200>, IamError> {
    change_authority(&call, &call.path, RoleChange::Grant).await
}

async fn remove(call: IamCall<(), IdPath>) -> Result<EmptyResponse<200>, IamError> {
    change_authority(&call, &call.path, RoleChange::Revoke).await
}
