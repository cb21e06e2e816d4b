//! Grants and revokes INDIGO IAM's authorities: the permanent administrator and reader roles in a user's record.

use raft_store_core::{StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::record::{User, Users};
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

impl Authority {
    /// Returns the authority's name in INDIGO IAM.
    const fn name(self) -> &'static str {
        match self {
            Self::Administrator => "ROLE_ADMIN",
            Self::Reader => "ROLE_READER",
        }
    }

    const fn role(self) -> Role {
        match self {
            Self::Administrator => Role::Administrator,
            Self::Reader => Role::Reader,
        }
    }

    /// Returns the field of a user's record that is set if they hold the authority.
    const fn flag_mut(self, row: &mut User) -> &mut bool {
        match self {
            Self::Administrator => &mut row.administrator,
            Self::Reader => &mut row.reader,
        }
    }
}

/// Grants an authority.
///
/// # Errors
/// Returns [`UserStatusError`] as the inner error, in which case nothing is written.
pub fn grant_authority(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    authority: Authority,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UserStatusError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return fail(UserStatusError::NotFound) };
    let mut row = stored.row.clone();
    let is_held = authority.flag_mut(&mut row);
    if *is_held {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    *is_held = true;
    access::authorize_permanent_grant(tx, realm, caller, authority.role(), id)?;
    write_access.record_event(tx, "user.grant_authority", &id.to_string(), json!({ "authority": authority.name() }))?;
    commit(tx, stored.key, row)
}

/// Revokes an authority. This also revokes all of the user's sessions, refresh token families and tokens, so that
/// nothing issued under an authority outlives it.
///
/// # Errors
/// Returns [`UserStatusError`] as the inner error, in which case nothing is written.
pub fn revoke_authority(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    authority: Authority,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UserStatusError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return fail(UserStatusError::NotFound) };
    let mut row = stored.row.clone();
    // Also revoke a temporary grant of the role.
    let revoked = admin_role::delete_grant(tx, realm, authority.role(), RoleHolder::User(id), &write_access)?;
    let is_held = authority.flag_mut(&mut row);
    if !*is_held {
        return Ok(if revoked { TxDecision::Commit(Ok(stored)) } else { TxDecision::NoWrite(Ok(stored)) });
    }
    *is_held = false;
    if authority == Authority::Administrator && administrators::is_last_administrator(tx, realm, &stored)? {
        return fail(UserStatusError::LastAdministrator);
    }
    revoke_access(tx, &stored.key)?;
    let changes = json!({ "authority": authority.name() });
    write_access.record_event(tx, "user.withdraw_authority", &id.to_string(), changes)?;
    commit(tx, stored.key, row)
}
