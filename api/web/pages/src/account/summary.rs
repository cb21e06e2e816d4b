//! The user's profile summary on the account page.

use std::collections::BTreeSet;

use woad_identity::users::admin_role::{EffectiveRole, Role};
use woad_identity::users::user::User;

use crate::i18n::Lang;
use crate::time_format::{self, FormattedTime};

/// The user's name, email address, roles and account dates, as the account page shows them.
pub(super) struct UserSummary {
    pub(super) user_name: String,
    pub(super) name: Option<String>,
    pub(super) email: Option<String>,
    /// The localised names of the user's roles in this organisation.
    pub(super) authorities: Vec<String>,
    pub(super) since: FormattedTime,
    pub(super) until: Option<FormattedTime>,
}

impl UserSummary {
    pub(super) fn new(lang: Lang, user: &User, roles: &[EffectiveRole]) -> Self {
        let full_name = user.name.as_ref().map(|name| match name.formatted.as_str() {
            "" => format!("{} {}", name.given, name.family).trim().to_owned(),
            formatted => formatted.to_owned(),
        });
        let display_name = Some(user.display_name.clone()).filter(|name| !name.is_empty());
        let realm_roles: BTreeSet<&str> =
            roles.iter().filter_map(|assignment| role_message_key(assignment.role)).collect();
        Self {
            user_name: user.user_name.clone(),
            name: display_name.or(full_name).filter(|name| !name.is_empty()),
            email: user.primary_email().map(|email| email.value.clone()),
            authorities: realm_roles.into_iter().map(|key| lang.text(key)).collect(),
            since: time_format::format_date(lang, user.created_ms),
            until: (user.end_time_ms != 0).then(|| time_format::format_date_time(lang, user.end_time_ms)),
        }
    }
}

/// Returns the message key of a role's name, or `None` for a group manager: the list of groups shows which groups the
/// user manages.
const fn role_message_key(role: Role) -> Option<&'static str> {
    Some(match role {
        Role::Administrator => "account-administrator",
        Role::Reader => "account-reader",
        Role::Auditor => "account-auditor",
        Role::UserAdministrator => "account-user-administrator",
        Role::ClientAdministrator => "account-client-administrator",
        Role::Manager(_) => return None,
    })
}
