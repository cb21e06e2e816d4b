//! Changes of clients that need more than the permission to manage them.

use raft_store_core::{Abort, Read};

use super::caller::Caller;
use super::may;
use super::right::Right;
use crate::app_role::Catalogues;
use crate::client::{Client, GrantType};
use crate::ids::{ClientId, RealmId};

/// Checks the grant types that a client gains. Only an administrator adds the password grant, whose clients see passwords.
pub(crate) fn may_add_grants(
    read: &impl Read,
    realm: &RealmId,
    caller: &Caller,
    old: Option<&Client>,
    new: &Client,
) -> Result<(), Abort> {
    if new.may_use(GrantType::Password) && !old.is_some_and(|old| old.may_use(GrantType::Password)) {
        may(read, realm, caller, Right::Administer)?;
    }
    Ok(())
}

/// Checks that the caller may delete the roles that are deleted with a client. Only an operator deletes a role that needs
/// approval, because it could be created again without that need.
pub(crate) fn may_delete_roles_of(
    read: &impl Read,
    realm: &RealmId,
    caller: &Caller,
    id: &ClientId,
) -> Result<(), Abort> {
    if Catalogues::new(read, realm).of(id.as_str())?.roles.values().any(|role| role.needs_approval) {
        may(read, realm, caller, Right::Operate)?;
    }
    Ok(())
}
