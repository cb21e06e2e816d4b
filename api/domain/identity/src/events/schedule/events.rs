//! The upcoming transitions of a user or group, and the audit event for each.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, StoredRecord, Tx, View};
use serde_json::json;

use super::record::{ScheduledEvent, ScheduledEvents, Transition};
use crate::access::WriteAccess;
use crate::ids::RealmId;
use crate::users::admin_role::{self, RoleGrants, RoleHolder, RolesOfHolder};
use crate::users::app_role::{CatalogueCache, RoleAssignments, RoleName, effective};
use crate::users::group::Memberships;
use crate::users::identity_source::login_expiry_ms;
use crate::users::{group, user};

pub(super) fn holder_exists(read: &dyn Read, realm: &RealmId, holder: RoleHolder) -> Result<bool, AbortError> {
    Ok(match holder {
        RoleHolder::User(id) => user::get(read, realm, id)?.is_some(),
        RoleHolder::Group(id) => group::get(read, realm, id)?.is_some(),
    })
}

/// Returns the future start and end times of a user or group.
pub(super) fn list_upcoming(
    view: &View<'_>,
    realm: &RealmId,
    holder: RoleHolder,
) -> Result<BTreeMap<Transition, ScheduledEvent>, AbortError> {
    let mut events = BTreeMap::new();
    if !holder_exists(view, realm, holder)? {
        return Ok(events);
    }
    let event_at = |due_ms| ScheduledEvent { due_ms, created_revision: 0 };
    if let RoleHolder::User(id) = holder {
        if let Some(user) = user::get(view, realm, id)? {
            events.insert(Transition::AccountEnd, event_at(user.row.end_time_ms));
            events.extend(login_expiry_ms(view, &user)?.map(|due_ms| (Transition::UpstreamLoginEnd, event_at(due_ms))));
        }
        for StoredRecord { key: (.., group), row, .. } in group::list_memberships(view, realm, id)? {
            events.insert(Transition::MembershipStart(group), event_at(row.starts_ms));
            events.insert(Transition::MembershipEnd(group), event_at(row.expires_ms));
        }
    }
    for StoredRecord { key: (.., role), row, .. } in view.all::<RolesOfHolder>(&(realm.clone(), holder))? {
        events.insert(Transition::RoleEnd(role), event_at(row.expires_ms));
    }
    for StoredRecord { key: (.., role), row, .. } in effective::list_assignments(view, realm, holder)? {
        events.insert(
            Transition::AppRoleStart(role.clone()),
            ScheduledEvent { due_ms: row.starts_ms, created_revision: row.created_revision },
        );
        events.insert(
            Transition::AppRoleEnd(role),
            ScheduledEvent { due_ms: row.expires_ms, created_revision: row.created_revision },
        );
    }
    events.retain(|_, event| event.due_ms > view.now().0);
    Ok(events)
}

/// Whether a due transition took place. Its time may have been changed, or its target deleted, since it was scheduled.
pub(super) fn has_happened(read: &dyn Read, event: &StoredRecord<ScheduledEvents>) -> Result<bool, AbortError> {
    let (realm, holder, transition) = &event.key;
    let ScheduledEvent { due_ms, created_revision } = event.row;
    if !holder_exists(read, realm, *holder)? {
        return Ok(false);
    }
    let has_group = |id| holder_exists(read, realm, RoleHolder::Group(id));
    let has_role = |role: &RoleName| {
        CatalogueCache::new(read, realm).find_live_role(role, created_revision).map(|role| role.is_some())
    };
    let load_membership = |user, group| read.get::<Memberships>(&(realm.clone(), user, group));
    let load_assignment = |role: &RoleName| read.get::<RoleAssignments>(&(realm.clone(), *holder, role.clone()));
    Ok(match (transition, *holder) {
        (Transition::AccountEnd, RoleHolder::User(id)) => {
            user::get(read, realm, id)?.is_some_and(|user| user.row.end_time_ms == due_ms)
        }
        (Transition::UpstreamLoginEnd, RoleHolder::User(id)) => {
            user::get(read, realm, id)?.map(|user| login_expiry_ms(read, &user)).transpose()?.flatten() == Some(due_ms)
        }
        (Transition::MembershipStart(group), RoleHolder::User(id)) => {
            load_membership(id, *group)?.is_some_and(|stored| stored.row.starts_ms == due_ms)
        }
        (Transition::MembershipEnd(group), RoleHolder::User(id)) => {
            has_group(*group)? && load_membership(id, *group)?.is_none()
        }
        // Some permanent roles are stored outside `RoleGrants`.
        (Transition::RoleEnd(role), RoleHolder::User(id)) if admin_role::has_permanently(read, realm, *role, id)? => {
            false
        }
        (Transition::RoleEnd(role), _) => {
            role.group().map_or(Ok(true), has_group)?
                && read.get::<RoleGrants>(&(realm.clone(), *holder, *role))?.is_none()
        }
        (Transition::AppRoleStart(role), _) => {
            has_role(role)? && load_assignment(role)?.is_some_and(|stored| stored.row.starts_ms == due_ms)
        }
        (Transition::AppRoleEnd(role), _) => has_role(role)? && load_assignment(role)?.is_none(),
        (Transition::UserViewEnd(_), RoleHolder::User(_)) => true,
        (_, RoleHolder::Group(_)) => false,
    })
}

/// Writes the audit event of a transition.
pub(super) fn record_transition(
    tx: &mut Tx<'_>,
    access: &WriteAccess<'_>,
    event: &StoredRecord<ScheduledEvents>,
) -> Result<(), AbortError> {
    let (_, holder, transition) = &event.key;
    let due_ms = event.row.due_ms;
    let select_event =
        |user_event, group_event| if matches!(holder, RoleHolder::User(_)) { user_event } else { group_event };
    let id = holder.to_string();
    let (name, object, details) = match transition {
        Transition::AccountEnd => ("user.expire", id, json!({ "ends_ms": due_ms })),
        Transition::UpstreamLoginEnd => ("user.expire_login", id, json!({ "ends_ms": due_ms })),
        Transition::UserViewEnd(session) => {
            ("user.view_stop", id, json!({ "viewer_session": session, "ends_ms": due_ms }))
        }
        Transition::MembershipStart(group) => {
            ("group.start_member", group.to_string(), json!({ "user": id, "starts_ms": due_ms }))
        }
        Transition::MembershipEnd(group) => {
            ("group.expire_member", group.to_string(), json!({ "user": id, "ends_ms": due_ms }))
        }
        Transition::RoleEnd(role) => (
            select_event("user.expire_role", "group.expire_role"),
            id,
            json!({ "role": role.to_string(), "ends_ms": due_ms }),
        ),
        Transition::AppRoleStart(role) => (
            select_event("user.start_app_role", "group.start_app_role"),
            id,
            json!({ "role": role.to_string(), "starts_ms": due_ms }),
        ),
        Transition::AppRoleEnd(role) => (
            select_event("user.expire_app_role", "group.expire_app_role"),
            id,
            json!({ "role": role.to_string(), "ends_ms": due_ms }),
        ),
    };
    access.record_event(tx, name, &object, details)
}
