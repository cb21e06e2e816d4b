//! Administrative roles: what users may do in a realm besides using their own account, for how long, and through which
//! group.
//!
//! [`crate::access`] decides what a role permits; this module records who has it. A user's permanent roles are stored
//! where releases before 0.3 keep them: `administrator` and `reader` in the user's record, and group managers in a
//! table of their own. All other roles are in [`RoleGrants`].

mod any;
mod grant_and_revoke;
mod delete_grant;
mod permanent;
pub(crate) mod effective;
mod kind;
mod record;

#[cfg(test)]
mod tests;

pub use any::AnyRole;
pub use grant_and_revoke::{MAX_GROUP_ROLES_PER_REALM, MAX_ROLES_PER_HOLDER, MAX_MANAGER_GRANTS, RoleError, grant, revoke};
pub(crate) use grant_and_revoke::{purge_group, has_permanently, purge};
pub(crate) use delete_grant::delete_grant;
pub use permanent::{grant_permanently, revoke_if_held};
pub use effective::EffectiveRole;
pub(crate) use effective::{
    is_any_granted_to, current_and_future_grants, effective_grants, groups_managed_by, in_user_record, list, list_for_group, list_for_user, list_manager_grants,
};
pub use kind::{RoleHolder, Role, ParseRoleError};
pub use record::{RoleGrant, RoleGrants, ManagerGrantsByGroup, RolesOfHolder, RolesOfAllGroups, ManagerGrantsOfGroup};
