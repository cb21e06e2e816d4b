//! Checks several permissions of one caller at once, so that a list resolves the caller once instead of once per row.

use raft_store_core::{AbortError, Read};

use super::caller::Caller;
use super::context::AccessContext;
use super::permission::Permission;
use crate::ids::RealmId;

/// Returns, for each permission, whether the caller has it. None of them may be a permission over a user, since that
/// user's own privileges would matter too. Functions that make a change call [`authorize`](super::authorize) instead.
///
/// # Errors
/// When the caller's credential is no longer valid, or storage fails.
pub fn check_permissions(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    permissions: &[Permission],
) -> Result<Vec<bool>, AbortError> {
    let context = AccessContext::resolve(read, realm, caller)?;
    let is_limited = context.lacks_required_factor(read)?;
    let is_usable = |permission: Permission| {
        permission.target_user().is_none() && (!is_limited || permission.is_self_service(caller.user_id()))
    };
    permissions
        .iter()
        .map(|permission| Ok(is_usable(*permission) && context.has_permission(read, realm, *permission)?))
        .collect()
}
