//! Roles of applications: defining them, giving them, and the approval by a second administrator.
//!
//! A role that needs approval is given to people one by one, and included only in roles that need approval too. So no group,
//! invitation, import or identity manager leads to it.

mod assign;
mod define;
mod holders;
mod list;
mod of_groups;

#[cfg(test)]
mod tests;

pub use assign::{Granted, approve, grant, turn_down, withdraw};
pub use define::{RoleFields, define, delete};
pub use holders::direct_holders;
pub use list::{ProposalView, RoleView, is_given, list, proposals};
pub use of_groups::with_groups;
pub use woad_identity::app_role::RoleName;

use crate::refused::{Done, Refused};

/// Reads the name of a role.
pub fn named(text: &str) -> Done<RoleName> {
    Ok(RoleName::parse(text).map_err(Refused::from)?)
}
