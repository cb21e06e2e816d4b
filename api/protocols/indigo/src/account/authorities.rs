//! `/iam/account/{id}/authorities`: the administrator, reader and group manager roles of a user.

use axum::Json;
use raft_store_core::{Abort, Read, Stored};
use schemars::JsonSchema;
use serde::Serialize;
use woad_http::IamError;
use woad_identity::access::{Right, Seen};
use woad_identity::role::{self, Role, RoleError};
use woad_identity::user::Users;
use woad_identity::{DomainError, GroupId};

use super::existing;
use crate::fields::account;
use crate::objects;
use crate::operation::{Call, Empty, Operation, Operations};

/// Maximum length of an authority in characters: the size of INDIGO IAM's database column.
const MAX_AUTHORITY: usize = 128;

const PATH: &str = "/iam/account/{id}/authorities";

pub(super) fn operations(all: Operations) -> Operations {
    let named = |operation: Operation| operation.query(&["authority"]);
    all.with(&Operation::get(PATH, "List an account's authorities"), list)
        .with(&named(Operation::post(PATH, "Grant an authority to an account")), add)
        .with(&named(Operation::delete(PATH, "Revoke an authority from an account")), remove)
}

/// The authorities of a user.
#[derive(Debug, Serialize, JsonSchema)]
pub(super) struct Authorities {
    /// `ROLE_USER`, `ROLE_ADMIN`, `ROLE_READER`, and `ROLE_GM:` followed by a group ID.
    authorities: Vec<String>,
}

pub(super) fn of<R: Read>(seen: Seen<'_, R>, person: &Stored<Users>) -> Result<Authorities, Abort> {
    Ok(Authorities { authorities: objects::authorities(&seen.roles_of(person)?) })
}

async fn list(call: Call) -> Result<Json<Authorities>, IamError> {
    let id = account(&call, 0)?;
    let right = Right::ReadAccount(id);
    call.read(|view| Ok(Json(of(call.see(view, right)?, &existing(&call, view, right, id)?)?))).await
}

/// Returns the role in the request and its original text. The role is `None` for `ROLE_USER`, which every user has.
fn named(call: &Call) -> Result<(Option<Role>, &str), IamError> {
    let text = call.text("authority").unwrap_or_default();
    let unknown = || IamError::bad(format!("Invalid authority: '{text}'"));
    if text.trim().is_empty() {
        return Err(IamError::bad("Authority cannot be an empty string"));
    }
    if text.chars().count() > MAX_AUTHORITY {
        return Err(IamError::bad("Invalid authority size"));
    }
    let managed = || text.strip_prefix("ROLE_GM:").and_then(|id| GroupId::parse(id).ok());
    let role = match text {
        "ROLE_USER" => None,
        "ROLE_ADMIN" => Some(Role::Administrator),
        "ROLE_READER" => Some(Role::Reader),
        _ => Some(Role::Manager(managed().ok_or_else(unknown)?)),
    };
    Ok((role, text))
}

async fn change(call: &Call, given: bool) -> Result<Empty<200>, IamError> {
    let id = account(call, 0)?;
    let named = named(call);
    let done = call.transact(|tx| {
        let person = existing(call, tx, Right::Administer, id)?;
        let (role, text) = named.clone()?;
        let held = || {
            let name = &person.row.user_name;
            IamError::bad(format!("Authority '{text}' is already bound to user '{name}' ({id})"))
        };
        let Some(role) = role else {
            // `ROLE_USER` is implied by the account, and cannot be granted or revoked.
            return if given { Err(held().into()) } else { Ok(()) };
        };
        let change = if given { role::give } else { role::take_back };
        let changed = change(tx, call.realm_id(), role, id, &call.caller)?.into_inner();
        Ok(changed.map_err(|error| match error {
            RoleError::ForEver => held(),
            RoleError::NoSuchGroup => IamError::bad(format!("Invalid authority: '{text}'")),
            other => DomainError::from(other).into(),
        })?)
    });
    done.await.map(|_| Empty)
}

async fn add(call: Call) -> Result<Empty<200>, IamError> {
    change(&call, true).await
}

async fn remove(call: Call) -> Result<Empty<200>, IamError> {
    change(&call, false).await
}
