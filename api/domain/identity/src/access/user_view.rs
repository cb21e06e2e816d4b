//! Decides who may view another user's own pages.

use raft_store_core::{AbortError, PermissionDenial, Read};

use super::enrolment::is_allowed;
use super::{Caller, Permission, WriteAccess, authorize};
use crate::ids::{RealmId, UserId};
use crate::realms::realm;

/// Checks that the caller has a browser session, and could change the other user's account. That requires all of the
/// user's privileges. The pages show sessions and tokens, so the caller must also be able to read those.
pub(crate) fn authorize_user_view<'a>(
    read: &dyn Read,
    realm: &'a RealmId,
    caller: &'a Caller,
    user: UserId,
) -> Result<WriteAccess<'a>, AbortError> {
    if caller.session_hash().is_none() || caller.user_id() == Some(user) {
        return Err(AbortError::denied(PermissionDenial::MissingPermission("another user's session")));
    }
    authorize(read, realm, caller, Permission::ReadOwned(user))?;
    authorize(read, realm, caller, Permission::UpdateUser(user))
}

/// Whether the realm allows such views, and the caller may view this user.
///
/// # Errors
/// When storage fails.
pub fn can_view_user(read: &dyn Read, realm: &RealmId, caller: &Caller, user: UserId) -> Result<bool, AbortError> {
    let is_enabled = realm::get(read, realm)?.is_some_and(|realm| realm.row.view_as_user_minutes != 0);
    Ok(is_enabled && is_allowed(authorize_user_view(read, realm, caller, user))?)
}
