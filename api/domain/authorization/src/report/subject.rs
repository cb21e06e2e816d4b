//! The filter and the rows of an access report.

use raft_store_core::Read;
use serde_json::Value;
use woad_identity::app_role::RoleName;
use woad_identity::scope::Scope;
use woad_identity::{GroupId, RealmId, UserId};

use super::parameters::Parameters;
use super::table::{Columns, Row};
use crate::refused::{Done, Refused};
use crate::time::moment;
use crate::{find, role};

/// The columns of an access report. `kind` is `group`, `role`, `woad-role` or `scope`. `by_group` and `through` give
/// the reason: the group that confers the access, and the including role or the scope policy.
pub(super) const COLUMNS: Columns =
    &["user_id", "user_name", "active", "kind", "access", "by_group", "through", "ends"];

/// The user, group, application, role or scope that an access report is about.
#[derive(Clone, Debug)]
pub(super) enum About {
    Person(UserId),
    Group(GroupId),
    Application(String),
    Role(RoleName),
    Scope(Scope),
}

impl About {
    /// Parses the filter from the report's parameters. In a report on the past, an ID may refer to an object that no
    /// longer exists.
    pub(super) fn of(read: &impl Read, realm: &RealmId, asked: &Parameters, is_past: bool) -> Done<Self> {
        let names = ["user", "group", "application", "role", "scope"];
        let given: Vec<(&str, &str)> = names.into_iter().filter_map(|name| Some((name, asked.get(name)?))).collect();
        Ok(match given.as_slice() {
            [("user", text)] => Self::Person(
                UserId::parse(text)
                    .ok()
                    .filter(|_| is_past)
                    .map_or_else(|| Ok(find::user(read, realm, text)?.key.1), Done::Ok)?,
            ),
            [("group", text)] => Self::Group(
                GroupId::parse(text).ok().filter(|_| is_past).map_or_else(|| find::group(read, realm, text), Ok)?,
            ),
            [("application", text)] if is_past => Self::Application((*text).to_owned()),
            [("application", text)] => Self::Application(find::client(read, realm, text)?.key.1.to_string()),
            [("role", text)] => Self::Role(role::named(text)?),
            [("scope", _)] if is_past => {
                return Refused::field("at_ms", "past access can be reported for groups and roles, but not for scopes").stop();
            }
            [("scope", text)] => Self::Scope(Scope::parse(text).map_err(|fault| Refused::field("scope", fault))?),
            _ => return Refused::field("user", "specify exactly one of user, group, application, role and scope").stop(),
        })
    }

    pub(super) fn has_group(&self, group: GroupId) -> bool {
        matches!(self, Self::Person(_)) || matches!(self, Self::Group(own) if *own == group)
    }

    pub(super) fn has_application(&self, application: &str) -> bool {
        match self {
            Self::Person(_) => true,
            Self::Application(own) => own == application,
            Self::Role(own) => own.application() == application,
            Self::Group(_) | Self::Scope(_) => false,
        }
    }

    pub(super) fn has_role(&self, role: &RoleName) -> bool {
        if let Self::Role(own) = self { own == role } else { self.has_application(role.application()) }
    }
}

/// One group, role or scope that a user has.
pub(super) struct Access {
    pub(super) kind: &'static str,
    pub(super) name: String,
    pub(super) by_group: Option<String>,
    pub(super) through: Option<String>,
    pub(super) ends_ms: u64,
}

impl Access {
    pub(super) const fn own(kind: &'static str, name: String, ends_ms: u64) -> Self {
        Self { kind, name, by_group: None, through: None, ends_ms }
    }

    pub(super) fn row(self, person: UserId, user_name: Option<&str>, active: bool) -> Row {
        let why = [self.by_group, self.through].map(Value::from);
        let first = [person.to_string().into(), user_name.into(), active.into(), self.kind.into(), self.name.into()];
        first.into_iter().chain(why).chain([moment(self.ends_ms)]).collect()
    }
}
