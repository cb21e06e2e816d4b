//! Application roles, such as a user's role in a wiki or a portal. They grant no permission in Woad itself, where
//! [`crate::role`] applies.
//!
//! This module holds their records, and the lookups that tokens and permissions depend on. Roles are defined and
//! assigned in `woad-authorization`.

mod forget;
pub(crate) mod held;
mod name;
mod record;

pub(crate) use forget::{forget_group, purge};
pub use held::{Catalogues, HeldRole};
pub use name::{InvalidRoleName, RoleName};
pub use record::{
    Assignment, AssignmentKey, Assignments, AssignmentsOfGroups, AssignmentsOfHolder, Catalogue, Definition, Proposal,
    Proposals, RoleCatalogues,
};
