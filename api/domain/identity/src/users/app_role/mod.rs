//! Roles of applications: what somebody is in a wiki or a portal. They give no right in Woad itself, where [`crate::role`] decides.
//!
//! Here are their records, and what tokens and rights rest on. They are defined and given in `woad-authorization`.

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
