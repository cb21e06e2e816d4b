//! Grants and revokes INDIGO IAM's authorities: the permanent administrator and reader roles in a user's record.

use raft_store_core::{StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::record::Users;
use super::revoke_access::revoke_access;
use super::status::{UserStatusError, commit};
use super::{administrators, lookup};
use crate::access::{self, Caller, Permission};
use crate::ids::{RealmId, UserId};
use crate::users::admin_role::{self, Role, RoleHolder};
use crate::{TxResult, fail};

/// An INDIGO IAM authority: a role that gives a user permissions over the whole realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Authority {
    /// INDIGO's `ROLE_ADMIN`.
    Administrator,
    /// INDIGO's `ROLE_READER`.
    Reader,
}

/// Grants or revokes an authority. Revoking it also revokes all of the user's sessions, refresh token families and
/// tokens, so that nothing issued under an authority outlives it.
///
/// # Errors
/// Returns [`UserStatusError`] as the inner error, in which case nothing is written.
pub fn set_authority(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    authority: Authority,
    granted: bool,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UserStatusError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return fail(UserStatusError::NotFound) };
    let mut row = stored.row.clone();
    let (flag, name, role) = match authority {
        Authority::Administrator => (&mut row.administrator, "ROLE_ADMIN", Role::Administrator),
        Authority::Reader => (&mut row.reader, "ROLE_READER", Role::Reader),
    };
    // Also revoke a temporary grant of the role.
    let revoked = !granted && admin_role::delete_grant(tx, realm, role, RoleHolder::User(id), &write_access)?;
    if *flag == granted {
        return Ok(if revoked { TxDecision::Commit(Ok(stored)) } else { TxDecision::NoWrite(Ok(stored)) });
    }
    *flag = granted;
    if granted {
        access::authorize_permanent_grant(tx, realm, caller, role, id)?;
    } else {
        if authority == Authority::Administrator && administrators::is_last_administrator(tx, realm, &stored)? {
            return fail(UserStatusError::LastAdministrator);
        }
        revoke_access(tx, &stored.key)?;
    }
    let event_name = if granted { "user.grant_authority" } else { "user.withdraw_authority" };
    write_access.record_event(tx, event_name, &id.to_string(), json!({ "authority": name }))?;
    commit(tx, stored.key, row)
}
