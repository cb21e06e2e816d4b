//! A person's roles, as INDIGO IAM's extension shows them.

use std::collections::BTreeSet;

use serde_json::Value;
use woad_identity::role::{Held, Role};

/// What somebody may do here, by INDIGO IAM's names and others in their style.
pub(super) fn authorities(roles: &[Held]) -> Vec<Value> {
    let name = |role: Role| match role {
        Role::Administrator => "ROLE_ADMIN".to_owned(),
        Role::Reader => "ROLE_READER".to_owned(),
        Role::Auditor => "ROLE_AUDITOR".to_owned(),
        Role::PeopleAdministrator => "ROLE_PEOPLE_ADMIN".to_owned(),
        Role::ClientAdministrator => "ROLE_CLIENT_ADMIN".to_owned(),
        Role::Manager(group) => format!("ROLE_GM:{group}"),
    };
    // The same role may come by several groups.
    let roles: BTreeSet<Role> = roles.iter().map(|held| held.role).collect();
    std::iter::once("ROLE_USER".to_owned()).chain(roles.into_iter().map(name)).map(Value::from).collect()
}
