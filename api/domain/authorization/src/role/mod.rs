//! Application roles: their definition, their assignment, and approval by a second administrator.
//!
//! A role that needs approval is granted only to individual users, and can be included only in roles that also need
//! approval. It therefore cannot be obtained through a group, an invitation, an import or an identity source.

mod approval;
mod assign;
mod define;
mod delete;
mod group_assignments;
mod holders;
mod list;

#[cfg(test)]
mod tests;

pub use approval::{approve, reject};
pub use assign::{GrantOutcome, grant, revoke};
pub use define::{MAX_DESCRIPTION, RoleSettings, define};
pub use delete::delete;
pub use group_assignments::find_with_groups;
pub use holders::list_direct_holders;
pub use list::{
    ApplicationRoleView, RoleProposalView, get, is_assigned, list, list_descriptions, list_named, list_proposals,
};
pub use woad_identity::users::app_role::RoleName;

use crate::error::{AuthorizationError, AuthorizationResult};

/// Parses a role name.
pub fn parse_name(text: &str) -> AuthorizationResult<RoleName> {
    Ok(RoleName::parse(text).map_err(AuthorizationError::from)?)
}
