//! Administrative roles: what users may do in a realm besides using their own account, for how long, and through which
//! group.
//!
//! [`crate::access`] decides what a role permits; this module records who has it. A user's permanent roles are stored
//! where releases before 0.3 keep them: `administrator` and `reader` in the user's record, and group managers in a
//! table of their own. All other roles are in [`RoleGrants`].

mod any;
mod delete_grant;
pub(crate) mod effective;
mod grant_and_revoke;
mod kind;
mod permanent;
mod record;

#[cfg(test)]
mod tests;

pub use any::AnyRole;
pub(crate) use delete_grant::delete_grant;
pub use effective::EffectiveRole;
pub(crate) use effective::{
    current_and_future_grants, effective_grants, groups_managed_by, in_user_record, is_any_granted_to, list,
    list_for_group, list_for_user, list_manager_grants,
};
pub use grant_and_revoke::{
    MAX_GROUP_ROLES_PER_REALM, MAX_MANAGER_GRANTS, MAX_ROLES_PER_HOLDER, RoleError, grant, revoke,
};
pub(crate) use grant_and_revoke::{has_permanently, purge, purge_group};
pub use kind::{ParseRoleError, Role, RoleHolder};
pub use permanent::{grant_permanently, revoke_if_held};
pub use record::{
    AdministratorGrants, ManagerGrantsByGroup, ManagerGrantsOfGroup, RoleGrant, RoleGrants, RolesOfAllGroups,
    RolesOfHolder,
};
