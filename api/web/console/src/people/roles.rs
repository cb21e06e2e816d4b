//! The display names of roles.

use std::collections::BTreeSet;

use woad_identity::role::{Held, Role};
use woad_ui::text::Lang;

/// The roles for the whole organisation, the most common first, each with the message keys for its label and
/// description.
pub(super) const OF_REALM: [(Role, &str, &str); 5] = [
    (Role::Reader, "person-role-reader", "person-role-reader-gives"),
    (Role::Auditor, "person-role-auditor", "person-role-auditor-gives"),
    (Role::PeopleAdministrator, "person-role-people", "person-role-people-gives"),
    (Role::ClientAdministrator, "person-role-applications", "person-role-applications-gives"),
    (Role::Administrator, "person-role-administrator", "person-role-administrator-gives"),
];

/// Returns the label of a role for the whole organisation, or `None` for the group manager role.
pub(super) fn word(lang: Lang, role: Role) -> Option<String> {
    OF_REALM.iter().find(|(known, ..)| *known == role).map(|(_, key, _)| lang.text(key))
}

/// Returns the labels of a user's roles for the whole organisation, without duplicates.
pub(super) fn of_realm(lang: Lang, held: &[Held]) -> Vec<String> {
    let roles: BTreeSet<Role> = held.iter().map(|held| held.role).collect();
    roles.into_iter().filter_map(|role| word(lang, role)).collect()
}
