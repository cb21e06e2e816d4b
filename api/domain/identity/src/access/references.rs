//! Changes to a group that affect the settings and policies that refer to it.

use raft_store_core::{AbortError, Read};

use super::batch_check::check_permissions;
use super::caller::Caller;
use super::permission::Permission;
use crate::ids::RealmId;
use crate::users::group::Group;

/// Whether the caller may give a group a name that a setting or policy is waiting for. That has the effect of editing
/// them.
pub(crate) fn can_resolve_references(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<bool, AbortError> {
    Ok(check_permissions(read, realm, caller, &[Permission::Administer])? == [true])
}

/// Whether the caller may rename or move a group that a Cedar policy names. An application that passes the old name in
/// its requests no longer matches the policy, which lifts a `forbid`.
pub(crate) fn can_rename_policy_group(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    group: &Group,
) -> Result<bool, AbortError> {
    Ok(is_own_source(caller, group) || can_resolve_references(read, realm, caller)?)
}

/// Whether the caller may delete a group that is in use. Its own identity source may: the members must lose their
/// access.
pub(crate) fn can_delete_referenced_group(caller: &Caller, group: &Group) -> bool {
    is_own_source(caller, group)
}

/// Whether the caller is the identity source that owns the group.
pub(crate) fn is_own_source(caller: &Caller, group: &Group) -> bool {
    caller.source_id().is_some_and(|source| source.as_str() == group.source)
}
