//! Permissions for approval by a second administrator, and for access reviews.

use raft_store_core::{AbortError, Read};

use super::batch_check::check_permissions;
use super::caller::Caller;
use super::permission::Permission;
use crate::ids::{GroupId, RealmId, UserId};
use crate::users::admin_role::RoleHolder;

/// Whether the caller may grant a role that needs approval without a second administrator. Only operators may.
///
/// # Errors
/// As [`check_permissions`].
pub fn can_skip_approval(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<bool, AbortError> {
    Ok(check_permissions(read, realm, caller, &[Permission::Operate])? == [true])
}

/// Whether an administrator may approve a proposal: they are a user who neither proposed the role nor receives it. A
/// client cannot approve, because it could belong to either.
///
/// # Errors
/// As [`check_permissions`].
pub fn can_approve(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    proposer: Option<UserId>,
    holder: RoleHolder,
) -> Result<bool, AbortError> {
    let is_independent =
        caller.user_id().is_some_and(|user| Some(user) != proposer && RoleHolder::User(user) != holder);
    Ok(is_independent || can_skip_approval(read, realm, caller)?)
}

/// Whether a reviewer may confirm this holder's access. Reviewers cannot confirm their own.
#[must_use]
pub fn can_confirm_access(caller: &Caller, holder: RoleHolder) -> bool {
    caller.user_id().map(RoleHolder::User) != Some(holder)
}

impl Permission {
    /// Returns the permission needed to read an access review of a group or, with `None`, of roles.
    #[must_use]
    pub fn for_reading_review(group: Option<GroupId>) -> Self {
        group.map_or(Self::ReadRealm, Self::ReadGroup)
    }

    /// Returns the permission needed to record decisions in an access review of a group or, with `None`, of roles.
    #[must_use]
    pub fn for_answering_review(group: Option<GroupId>) -> Self {
        group.map_or(Self::Administer, Self::ManageGroup)
    }
}
