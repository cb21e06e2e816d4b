//! Group managers: users who administer a group and its subgroups.

use raft_store_core::{AbortError, Read, Tx, TxDecision};
use serde_json::json;

use super::lookup::{get, list_managers};
use super::record::{GroupManager, GroupManagers};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{GroupId, RealmId, UserId};
use crate::users::admin_role::{self, Role, RoleHolder};
use crate::users::user;
use crate::{TxResult, fail};

/// The maximum number of managers of a group. They are deleted with the group, in one transaction.
pub const MAX_MANAGERS: usize = 100;

/// An error from adding or removing a group manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum GroupManagerError {
    /// The group does not exist.
    #[error("no such group")]
    GroupNotFound,
    /// The user does not exist.
    #[error("no such user")]
    UserNotFound,
    /// The group already has [`MAX_MANAGERS`] managers.
    #[error("a group can have at most {MAX_MANAGERS} managers")]
    TooMany,
}

impl ClassifiedError for GroupManagerError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::GroupNotFound => (ErrorClass::NotFound, "no-such-group"),
            Self::UserNotFound => (ErrorClass::Unprocessable, "no-such-user"),
            Self::TooMany => (ErrorClass::Unprocessable, "too-many-managers"),
        }
    }
}

/// Makes a user a manager of a group; does nothing if they are one already.
///
/// # Errors
/// Returns [`GroupManagerError`] as the inner error, in which case nothing is written.
pub fn add_manager(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    group: GroupId,
    user: UserId,
    caller: &Caller,
) -> TxResult<(), GroupManagerError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    if let Err(error) = check_group_and_user_exist(tx, realm, group, user)? {
        return fail(error);
    }
    let key = (realm.clone(), group, user);
    if tx.get::<GroupManagers>(&key)?.is_some() {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    access::authorize_permanent_grant(tx, realm, caller, Role::Manager(group), user)?;
    if list_managers(tx, realm, group)?.len() >= MAX_MANAGERS {
        return fail(GroupManagerError::TooMany);
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<GroupManagers>(key, GroupManager { created_ms: tx.now().0 })?;
    write_access.record_event(tx, "group.add_manager", &group.to_string(), json!({ "user": user.to_string() }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Removes a permanent or temporary manager from a group, and does nothing if the user is neither. A manager role that
/// the user has through a group is not affected.
///
/// # Errors
/// Returns [`GroupManagerError`] as the inner error, in which case nothing is written.
pub fn remove_manager(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    group: GroupId,
    user: UserId,
    caller: &Caller,
) -> TxResult<(), GroupManagerError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    if let Err(error) = check_group_and_user_exist(tx, realm, group, user)? {
        return fail(error);
    }
    let revoked = admin_role::delete_grant(tx, realm, Role::Manager(group), RoleHolder::User(user), &write_access)?;
    if !tx.delete::<GroupManagers>(&(realm.clone(), group, user))? {
        return Ok(if revoked { TxDecision::Commit(Ok(())) } else { TxDecision::NoWrite(Ok(())) });
    }
    write_access.record_event(tx, "group.remove_manager", &group.to_string(), json!({ "user": user.to_string() }))?;
    Ok(TxDecision::Commit(Ok(())))
}

fn check_group_and_user_exist(
    tx: &Tx<'_>,
    realm: &RealmId,
    group: GroupId,
    user: UserId,
) -> Result<Result<(), GroupManagerError>, AbortError> {
    Ok(if get(tx, realm, group)?.is_none() {
        Err(GroupManagerError::GroupNotFound)
    } else if user::get(tx, realm, user)?.is_none() {
        Err(GroupManagerError::UserNotFound)
    } else {
        Ok(())
    })
}
