//! Group managers: users who administer a group and its subgroups.

use raft_store_core::{Abort, Read, Tx, TxDecision};
use serde_json::json;

use super::lookup::{get, managers};
use super::record::{GroupManagers, Management};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{GroupId, RealmId, UserId};
use crate::role::{self, Holder, Role};
use crate::{Decided, refuse, user};

/// The maximum number of managers of a group. They are deleted with the group, in one transaction.
pub const MAX_MANAGERS: usize = 100;

/// An error from adding or removing a group manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ManagerError {
    /// The group does not exist.
    #[error("no such group")]
    NoSuchGroup,
    /// The user does not exist.
    #[error("no such user")]
    NoSuchUser,
    /// The group already has [`MAX_MANAGERS`] managers.
    #[error("a group can have at most {MAX_MANAGERS} managers")]
    TooMany,
}

impl Refusal for ManagerError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchGroup => (Class::NotFound, "no-such-group"),
            Self::NoSuchUser => (Class::Unfit, "no-such-user"),
            Self::TooMany => (Class::Unfit, "too-many-managers"),
        }
    }
}

/// Makes a user a manager of a group; does nothing if they are one already.
///
/// # Errors
/// Returns [`ManagerError`] as the inner error, in which case nothing is written.
pub fn add_manager(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    group: GroupId,
    user: UserId,
    caller: &Caller,
) -> Decided<(), ManagerError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    if let Err(error) = both(tx, realm, group, user)? {
        return refuse(error);
    }
    let at = (realm.clone(), group, user);
    if tx.get::<GroupManagers>(&at)?.is_some() {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    access::may_grant_permanently(tx, realm, caller, (Role::Manager(group), user))?;
    if managers(tx, realm, group)?.len() >= MAX_MANAGERS {
        return refuse(ManagerError::TooMany);
    }
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<GroupManagers>(at, Management { created_ms: tx.now().0 })?;
    allowed.record(tx, "group.add_manager", &group.to_string(), json!({ "user": user.to_string() }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Removes a permanent or temporary manager from a group, and does nothing if the user is neither. A manager role that
/// the user has through a group is not affected.
///
/// # Errors
/// Returns [`ManagerError`] as the inner error, in which case nothing is written.
pub fn remove_manager(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    group: GroupId,
    user: UserId,
    caller: &Caller,
) -> Decided<(), ManagerError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    if let Err(error) = both(tx, realm, group, user)? {
        return refuse(error);
    }
    let dropped = role::drop_given(tx, realm, Role::Manager(group), Holder::Person(user), &allowed)?;
    if !tx.delete::<GroupManagers>(&(realm.clone(), group, user))? {
        return Ok(if dropped { TxDecision::Commit(Ok(())) } else { TxDecision::NoWrite(Ok(())) });
    }
    allowed.record(tx, "group.remove_manager", &group.to_string(), json!({ "user": user.to_string() }))?;
    Ok(TxDecision::Commit(Ok(())))
}

fn both(tx: &Tx<'_>, realm: &RealmId, group: GroupId, user: UserId) -> Result<Result<(), ManagerError>, Abort> {
    Ok(if get(tx, realm, group)?.is_none() {
        Err(ManagerError::NoSuchGroup)
    } else if user::get(tx, realm, user)?.is_none() {
        Err(ManagerError::NoSuchUser)
    } else {
        Ok(())
    })
}
