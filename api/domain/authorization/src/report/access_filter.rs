//! The filter and the rows of an access report.

use raft_store_core::Read;
use serde_json::Value;
use woad_identity::tokens::scope::Scope;
use woad_identity::users::app_role::RoleName;
use woad_identity::{GroupId, RealmId, UserId};

use super::parameters::ReportParameters;
use super::table::{ReportColumns, ReportRow};
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::time::format_timestamp;
use crate::{find, role};

/// The columns of an access report. `kind` is `group`, `role`, `woad-role` or `scope`. `by_group` and `through` give
/// the reason: the group that confers the access, and the including role or the scope policy.
pub(super) const COLUMNS: ReportColumns =
    &["user_id", "user_name", "active", "kind", "access", "by_group", "through", "ends"];

/// The user, group, application, role or scope that an access report is about.
#[derive(Clone, Debug)]
pub(super) enum AccessFilter {
    User(UserId),
    Group(GroupId),
    Application(String),
    Role(RoleName),
    Scope(Scope),
}

impl AccessFilter {
    /// Parses the filter from the report's parameters. In a report on the past, an ID may refer to an object that no
    /// longer exists.
    pub(super) fn parse(
        read: &dyn Read,
        realm: &RealmId,
        parameters: &ReportParameters,
        is_past: bool,
    ) -> AuthorizationResult<Self> {
        let names = ["user", "group", "application", "role", "scope"];
        let filters: Vec<(&str, &str)> =
            names.into_iter().filter_map(|name| Some((name, parameters.get(name)?))).collect();
        Ok(match filters.as_slice() {
            [("user", text)] => Self::User(
                UserId::parse(text)
                    .ok()
                    .filter(|_| is_past)
                    .map_or_else(|| Ok(find::user(read, realm, text)?.key.1), AuthorizationResult::Ok)?,
            ),
            [("group", text)] => Self::Group(
                GroupId::parse(text).ok().filter(|_| is_past).map_or_else(|| find::group(read, realm, text), Ok)?,
            ),
            [("application", text)] if is_past => Self::Application((*text).to_owned()),
            [("application", text)] => Self::Application(find::client(read, realm, text)?.key.1.to_string()),
            [("role", text)] => Self::Role(role::parse_name(text)?),
            [("scope", _)] if is_past => {
                return AuthorizationError::invalid_field(
                    "at_ms",
                    "past access can be reported for groups and roles, but not for scopes",
                )
                .into_result();
            }
            [("scope", text)] => {
                Self::Scope(Scope::parse(text).map_err(|error| AuthorizationError::invalid_field("scope", error))?)
            }
            _ => {
                return AuthorizationError::invalid_field(
                    "user",
                    "specify exactly one of user, group, application, role and scope",
                )
                .into_result();
            }
        })
    }

    pub(super) fn matches_group(&self, group: GroupId) -> bool {
        matches!(self, Self::User(_)) || matches!(self, Self::Group(selected) if *selected == group)
    }

    pub(super) fn matches_application(&self, application: &str) -> bool {
        match self {
            Self::User(_) => true,
            Self::Application(selected) => selected == application,
            Self::Role(selected) => selected.application() == application,
            Self::Group(_) | Self::Scope(_) => false,
        }
    }

    pub(super) fn matches_role(&self, role: &RoleName) -> bool {
        if let Self::Role(selected) = self { selected == role } else { self.matches_application(role.application()) }
    }
}

/// One group, role or scope that a user has.
pub(super) struct AccessEntry {
    pub(super) kind: &'static str,
    pub(super) name: String,
    pub(super) via_group: Option<String>,
    pub(super) via_role_or_policy: Option<String>,
    pub(super) expires_ms: u64,
}

impl AccessEntry {
    pub(super) const fn direct(kind: &'static str, name: String, expires_ms: u64) -> Self {
        Self { kind, name, via_group: None, via_role_or_policy: None, expires_ms }
    }

    pub(super) fn into_row(self, user: UserId, user_name: Option<&str>, active: bool) -> ReportRow {
        let sources = [self.via_group, self.via_role_or_policy].map(Value::from);
        let first = [user.to_string().into(), user_name.into(), active.into(), self.kind.into(), self.name.into()];
        first.into_iter().chain(sources).chain([format_timestamp(self.expires_ms)]).collect()
    }
}
