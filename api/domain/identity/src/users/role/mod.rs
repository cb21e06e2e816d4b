//! Administrative roles: what users may do in a realm besides using their own account, for how long, and through which
//! group.
//!
//! [`crate::access`] decides what a role permits; this module records who has it. A user's permanent roles are stored
//! where releases before 0.3 keep them: `administrator` and `reader` in the user's record, and group managers in a
//! table of their own. All other roles are in [`GivenRoles`].

mod any;
mod change;
mod drop;
mod for_ever;
pub(crate) mod held;
mod kind;
mod record;

#[cfg(test)]
mod tests;

pub use any::AnyRole;
pub use change::{MAX_OF_GROUPS, MAX_OF_HOLDER, MAX_OVER_GROUP, RoleError, grant, withdraw};
pub(crate) use change::{forget_group, has_for_ever, purge};
pub(crate) use drop::drop_given;
pub use for_ever::{give, take_back};
pub use held::Held;
pub(crate) use held::{
    are_given_to, ever_given, given, groups_managed_by, in_record, list, of_group, of_person, over_group,
};
pub use kind::{Holder, Role, UnknownRole};
pub use record::{GivenRole, GivenRoles, RolesByGroup, RolesOfHolder, RolesOfKind, RolesOverGroup};
