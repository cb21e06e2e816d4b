//! Application roles: their definition, their assignment, and approval by a second administrator.
//!
//! A role that needs approval is granted only to individual users, and can be included only in roles that also need
//! approval. It therefore cannot be obtained through a group, an invitation, an import or an identity source.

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

/// Parses a role name.
pub fn named(text: &str) -> Done<RoleName> {
    Ok(RoleName::parse(text).map_err(Refused::from)?)
}
