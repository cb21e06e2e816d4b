//! The user's profile summary on the account page.

use std::collections::BTreeSet;

use woad_identity::role::{Held, Role};
use woad_identity::user::User;

use crate::moment::{self, Moment};
use crate::text::Lang;

/// The user's name, email address, roles and account dates, as the account page shows them.
pub(super) struct Person {
    pub(super) user_name: String,
    pub(super) name: Option<String>,
    pub(super) email: Option<String>,
    /// The localised names of the user's roles in this organisation.
    pub(super) authorities: Vec<String>,
    pub(super) since: Moment,
    pub(super) until: Option<Moment>,
    pub(super) has_password: bool,
}

impl Person {
    pub(super) fn of(lang: Lang, user: &User, roles: &[Held], has_password: bool) -> Self {
        let whole = user.name.as_ref().map(|name| match name.formatted.as_str() {
            "" => format!("{} {}", name.given, name.family).trim().to_owned(),
            formatted => formatted.to_owned(),
        });
        let display_name = Some(user.display_name.clone()).filter(|name| !name.is_empty());
        let of_realm: BTreeSet<&str> = roles.iter().filter_map(|held| message(held.role)).collect();
        Self {
            user_name: user.user_name.clone(),
            name: display_name.or(whole).filter(|name| !name.is_empty()),
            email: user.primary_email().map(|email| email.value.clone()),
            authorities: of_realm.into_iter().map(|key| lang.text(key)).collect(),
            since: moment::day(lang, user.created_ms),
            until: (user.end_time_ms != 0).then(|| moment::minute(lang, user.end_time_ms)),
            has_password,
        }
    }
}

/// Returns the message key of a role's name, or `None` for a group manager: the list of groups shows which groups the
/// user manages.
const fn message(role: Role) -> Option<&'static str> {
    Some(match role {
        Role::Administrator => "account-administrator",
        Role::Reader => "account-reader",
        Role::Auditor => "account-auditor",
        Role::PeopleAdministrator => "account-people-administrator",
        Role::ClientAdministrator => "account-client-administrator",
        Role::Manager(_) => return None,
    })
}
