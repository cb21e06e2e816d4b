//! The subset of other users' records that a group manager sees.

use raft_store_core::{AbortError, Read};

use super::context::AccessContext;
use super::permission::Permission;
use crate::RecordKey as _;
use crate::ids::{RealmId, UserId};
use crate::mutant::Mutant;
use crate::users::user::User;

impl AccessContext {
    /// Returns the caller's ID if this permission shows them other users only because they manage a group.
    pub(super) fn reads_as_group_manager(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        permission: Permission,
    ) -> Result<Option<UserId>, AbortError> {
        let (Self::Session(user, _) | Self::UserToken { user, .. }) = self else { return Ok(None) };
        let shows_others = match permission {
            Permission::ReadUser(id) | Permission::ReadAccount(id) | Permission::ReadUserGroups(id) => id != user.id(),
            Permission::SearchUsers | Permission::ReadGroup(_) | Permission::ManageGroup(_) => true,
            _ => false,
        };
        let is_limited = shows_others
            && !self.has_permission(read, realm, Permission::ReadUsers)?
            && !self.has_permission(read, realm, Permission::Provision)?;
        Ok(is_limited.then_some(user.id()))
    }
}

/// Keeps the fields by which a group manager identifies a user, and the state of the account. A new field is hidden
/// unless it is added here.
pub(super) fn summarise_user(user: User) -> User {
    if Mutant::ManagerReadsAllUsers.is_active() {
        return user;
    }
    User {
        emails: user.primary_email().cloned().into_iter().collect(),
        user_name: user.user_name,
        name: user.name,
        display_name: user.display_name,
        status: user.status,
        status_changed_ms: user.status_changed_ms,
        end_time_ms: user.end_time_ms,
        service_account: user.service_account,
        administrator: user.administrator,
        reader: user.reader,
        aup_signed_ms: user.aup_signed_ms,
        created_ms: user.created_ms,
        modified_ms: user.modified_ms,
        managed: user.managed,
        ..User::default()
    }
}
