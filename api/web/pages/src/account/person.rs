//! A person's profile on their account page.

use std::collections::BTreeSet;

use woad_identity::role::{Held, Role};
use woad_identity::user::User;

use crate::moment::{self, Moment};
use crate::text::Lang;

/// See the module's documentation.
pub(super) struct Person {
    pub(super) user_name: String,
    pub(super) name: Option<String>,
    pub(super) email: Option<String>,
    /// What they may do in this organisation beside using their own account.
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

/// How a role is called; `None`: the list of groups says which groups somebody manages.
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
