//! Application roles, such as a user's role in a wiki or a portal. They grant no permission in Woad itself, where
//! [`super::admin_role`] applies.
//!
//! This module holds their records, and the lookups that tokens and permissions depend on. Roles are defined and
//! assigned in `woad-authorization`.

mod cleanup;
pub(crate) mod effective;
mod name;
mod record;

pub(crate) use cleanup::{purge, purge_group};
pub use effective::{CatalogueCache, EffectiveAppRole};
pub use name::{InvalidRoleNameError, RoleName};
pub use record::{
    AssignmentKey, AssignmentsByRole, AssignmentsOfGroups, AssignmentsOfHolder, CataloguesOfRealm, RoleAssignment,
    RoleAssignments, RoleCatalogue, RoleCatalogues, RoleDefinition, RoleProposal, RoleProposals,
};
