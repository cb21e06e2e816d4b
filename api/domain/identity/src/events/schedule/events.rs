//! The upcoming transitions of a user or group, and the audit event for each.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, Stored, Tx, View};
use serde_json::json;

use super::record::{ScheduledEvent, ScheduledEvents, Transition};
use crate::access::Allowed;
use crate::app_role::{Assignments, Catalogues, RoleName, held};
use crate::group::Memberships;
use crate::ids::RealmId;
use crate::role::{self, GivenRoles, Holder, RolesOfHolder};
use crate::{group, user};

pub(super) fn exists(read: &impl Read, realm: &RealmId, holder: Holder) -> Result<bool, Abort> {
    Ok(match holder {
        Holder::Person(id) => user::get(read, realm, id)?.is_some(),
        Holder::Group(id) => group::get(read, realm, id)?.is_some(),
    })
}

/// Returns the future start and end times of a user or group.
pub(super) fn upcoming(
    view: &View<'_>,
    realm: &RealmId,
    holder: Holder,
) -> Result<BTreeMap<Transition, ScheduledEvent>, Abort> {
    let mut events = BTreeMap::new();
    if !exists(view, realm, holder)? {
        return Ok(events);
    }
    let at = |due_ms| ScheduledEvent { due_ms, born: 0 };
    if let Holder::Person(id) = holder {
        events.extend(user::get(view, realm, id)?.map(|user| (Transition::AccountEnd, at(user.row.end_time_ms))));
        for Stored { key: (.., group), row, .. } in group::memberships_of(view, realm, id)? {
            events.insert(Transition::MembershipStart(group), at(row.starts_ms));
            events.insert(Transition::MembershipEnd(group), at(row.ends_ms));
        }
    }
    for Stored { key: (.., role), row, .. } in view.all::<RolesOfHolder>(&(realm.clone(), holder))? {
        events.insert(Transition::RoleEnd(role), at(row.ends_ms));
    }
    for Stored { key: (.., role), row, .. } in held::given_to(view, realm, holder)? {
        events.insert(Transition::AppRoleStart(role.clone()), ScheduledEvent { due_ms: row.starts_ms, born: row.born });
        events.insert(Transition::AppRoleEnd(role), ScheduledEvent { due_ms: row.ends_ms, born: row.born });
    }
    events.retain(|_, event| event.due_ms > view.now().0);
    Ok(events)
}

/// Whether a due transition took place. Its time may have been changed, or its target deleted, since it was scheduled.
pub(super) fn has_happened(read: &impl Read, event: &Stored<ScheduledEvents>) -> Result<bool, Abort> {
    let ((realm, holder, transition), ScheduledEvent { due_ms, born }) = (&event.key, event.row);
    if !exists(read, realm, *holder)? {
        return Ok(false);
    }
    let has_group = |id| exists(read, realm, Holder::Group(id));
    let has_role = |role: &RoleName| Catalogues::new(read, realm).live(role, born).map(|role| role.is_some());
    let membership = |user, group| read.get::<Memberships>(&(realm.clone(), user, group));
    let assignment = |role: &RoleName| read.get::<Assignments>(&(realm.clone(), *holder, role.clone()));
    Ok(match (transition, *holder) {
        (Transition::AccountEnd, Holder::Person(id)) => {
            user::get(read, realm, id)?.is_some_and(|user| user.row.end_time_ms == due_ms)
        }
        (Transition::MembershipStart(group), Holder::Person(id)) => {
            membership(id, *group)?.is_some_and(|stored| stored.row.starts_ms == due_ms)
        }
        (Transition::MembershipEnd(group), Holder::Person(id)) => {
            has_group(*group)? && membership(id, *group)?.is_none()
        }
        // Some permanent roles are stored outside `GivenRoles`.
        (Transition::RoleEnd(role), Holder::Person(id)) if role::has_for_ever(read, realm, *role, id)? => false,
        (Transition::RoleEnd(role), _) => {
            role.group().map_or(Ok(true), has_group)?
                && read.get::<GivenRoles>(&(realm.clone(), *holder, *role))?.is_none()
        }
        (Transition::AppRoleStart(role), _) => {
            has_role(role)? && assignment(role)?.is_some_and(|stored| stored.row.starts_ms == due_ms)
        }
        (Transition::AppRoleEnd(role), _) => has_role(role)? && assignment(role)?.is_none(),
        (_, Holder::Group(_)) => false,
    })
}

/// Writes the audit event of a transition.
pub(super) fn record(tx: &mut Tx<'_>, allowed: &Allowed<'_>, event: &Stored<ScheduledEvents>) -> Result<(), Abort> {
    let ((_, holder, transition), due_ms) = (&event.key, event.row.due_ms);
    let by_holder = |of_user, of_group| if matches!(holder, Holder::Person(_)) { of_user } else { of_group };
    let id = holder.to_string();
    let (name, object, details) = match transition {
        Transition::AccountEnd => ("user.expire", id, json!({ "ends_ms": due_ms })),
        Transition::MembershipStart(group) => {
            ("group.start_member", group.to_string(), json!({ "user": id, "starts_ms": due_ms }))
        }
        Transition::MembershipEnd(group) => {
            ("group.expire_member", group.to_string(), json!({ "user": id, "ends_ms": due_ms }))
        }
        Transition::RoleEnd(role) => (
            by_holder("user.expire_role", "group.expire_role"),
            id,
            json!({ "role": role.to_string(), "ends_ms": due_ms }),
        ),
        Transition::AppRoleStart(role) => (
            by_holder("user.start_app_role", "group.start_app_role"),
            id,
            json!({ "role": role.to_string(), "starts_ms": due_ms }),
        ),
        Transition::AppRoleEnd(role) => (
            by_holder("user.expire_app_role", "group.expire_app_role"),
            id,
            json!({ "role": role.to_string(), "ends_ms": due_ms }),
        ),
    };
    allowed.record(tx, name, &object, details)
}
