//! The display names of roles.

use std::collections::BTreeSet;

use woad_identity::users::admin_role::{EffectiveRole, Role};
use woad_ui::i18n::Lang;

/// The roles for the whole organisation, the most common first, each with the message keys for its label and
/// description.
pub(super) const REALM_ROLES: [(Role, &str, &str); 5] = [
    (Role::Reader, "user-role-reader", "user-role-reader-gives"),
    (Role::Auditor, "user-role-auditor", "user-role-auditor-gives"),
    (Role::UserAdministrator, "user-role-user-administrator", "user-role-user-administrator-gives"),
    (Role::ClientAdministrator, "user-role-applications", "user-role-applications-gives"),
    (Role::Administrator, "user-role-administrator", "user-role-administrator-gives"),
];

/// Returns the label of a role for the whole organisation, or `None` for the group manager role.
pub(super) fn label(lang: Lang, role: Role) -> Option<String> {
    REALM_ROLES.iter().find(|(known, ..)| *known == role).map(|(_, key, _)| lang.text(key))
}

/// Returns the labels of a user's roles for the whole organisation, without duplicates.
pub(super) fn realm_role_labels(lang: Lang, effective: &[EffectiveRole]) -> Vec<String> {
    let roles: BTreeSet<Role> = effective.iter().map(|effective| effective.role).collect();
    roles.into_iter().filter_map(|role| label(lang, role)).collect()
}
