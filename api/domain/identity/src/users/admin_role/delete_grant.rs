//! Revokes a role that is stored in a record of its own.

use raft_store_core::{AbortError, Read, Table, Tx};
use serde_json::json;

use super::kind::{Role, RoleHolder};
use super::record::RoleGrants;
use crate::access::WriteAccess;
use crate::ids::RealmId;
use crate::users::user;

/// Revokes a role that is stored in [`RoleGrants`], and returns whether there was one.
pub(crate) fn delete_grant(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    role: Role,
    holder: RoleHolder,
    write_access: &WriteAccess<'_>,
) -> Result<bool, AbortError> {
    if tx.level() < RoleGrants::SINCE || !tx.delete::<RoleGrants>(&(realm.clone(), holder, role))? {
        return Ok(false);
    }
    let event_name = match holder {
        RoleHolder::User(user) => {
            user::revoke_access(tx, &(realm.clone(), user))?;
            "user.withdraw_role"
        }
        RoleHolder::Group(_) => "group.withdraw_role",
    };
    write_access.record_event(tx, event_name, &holder.to_string(), json!({ "role": role.to_string() }))?;
    Ok(true)
}
