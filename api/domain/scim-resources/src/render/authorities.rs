//! A user's roles, as the INDIGO IAM extension represents them.

use std::collections::BTreeSet;

use serde_json::Value;
use woad_identity::users::admin_role::{EffectiveRole, Role};

/// Renders a user's roles, using INDIGO IAM's authority names and others in the same style.
pub(super) fn render_authorities(roles: &[EffectiveRole]) -> Vec<Value> {
    let authority_name = |role: Role| match role {
        Role::Administrator => "ROLE_ADMIN".to_owned(),
        Role::Reader => "ROLE_READER".to_owned(),
        Role::Auditor => "ROLE_AUDITOR".to_owned(),
        Role::UserAdministrator => "ROLE_PEOPLE_ADMIN".to_owned(),
        Role::ClientAdministrator => "ROLE_CLIENT_ADMIN".to_owned(),
        Role::Manager(group) => format!("ROLE_GM:{group}"),
    };
    // The same role may be granted through several groups.
    let roles: BTreeSet<Role> = roles.iter().map(|grant| grant.role).collect();
    std::iter::once("ROLE_USER".to_owned()).chain(roles.into_iter().map(authority_name)).map(Value::from).collect()
}
