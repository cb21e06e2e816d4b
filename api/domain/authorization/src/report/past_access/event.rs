//! The parts of an audit event that a report on past access reads.

use memchr::memmem;
use serde_json::Value;
use woad_identity::events::audit::AuditEventBody;
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::app_role::RoleName;
use woad_identity::users::group::MembershipPeriod;
use woad_identity::{GroupId, UserId};

/// Returns whether an event is about a session, as most are. Such events never change access.
pub(super) fn is_about_session(body: &[u8]) -> bool {
    memmem::find(body, br#""what":"session."#).is_some()
}

/// A parsed audit event. Each accessor returns `None` if the event has no such part.
pub(super) struct AccessEvent<'a>(pub(super) AuditEventBody<'a>);

impl AccessEvent<'_> {
    /// Returns the event's name or, for a change that a restore has reapplied, its kind.
    pub(super) fn name(&self) -> &str {
        if self.0.event_name == "restore.repeat" { self.text("kind").unwrap_or_default() } else { &self.0.event_name }
    }

    pub(super) fn text(&self, field: &str) -> Option<&str> {
        self.0.changes.get(field).and_then(Value::as_str)
    }

    pub(super) fn texts(&self, field: &str) -> impl Iterator<Item = &str> {
        self.0.changes.get(field).and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str)
    }

    pub(super) fn object_user(&self) -> Option<UserId> {
        UserId::parse(&self.0.object).ok()
    }

    pub(super) fn object_group(&self) -> Option<GroupId> {
        GroupId::parse(&self.0.object).ok()
    }

    pub(super) fn object_role(&self) -> Option<RoleName> {
        RoleName::parse(&self.0.object).ok()
    }

    /// Returns the user or group whose role assignment changes.
    pub(super) fn holder(&self) -> Option<RoleHolder> {
        if self.name().starts_with("group") {
            self.object_group().map(RoleHolder::Group)
        } else {
            self.object_user().map(RoleHolder::User)
        }
    }

    pub(super) fn member(&self) -> Option<UserId> {
        UserId::parse(self.text("user")?).ok()
    }

    pub(super) fn parent(&self) -> Option<GroupId> {
        GroupId::parse(self.text("parent")?).ok()
    }

    pub(super) fn role(&self) -> Option<RoleName> {
        RoleName::parse(self.text("role")?).ok()
    }

    pub(super) fn included_roles(&self) -> impl Iterator<Item = RoleName> {
        self.texts("includes").filter_map(|name| RoleName::parse(name).ok())
    }

    pub(super) fn validity(&self) -> MembershipPeriod {
        let time = |field: &str| self.0.changes.get(field).and_then(Value::as_u64).unwrap_or_default();
        MembershipPeriod { starts_ms: time("starts_ms"), expires_ms: time("ends_ms") }
    }
}
