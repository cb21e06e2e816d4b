//! Replays audit events into the users, groups and roles that existed after them.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, View};
use serde_json::Value;
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::app_role::RoleName;
use woad_identity::users::group::{MAX_DEPTH, MembershipPeriod};
use woad_identity::{GroupId, RealmId, UserId};

use super::event::{AccessEvent, is_about_session};
use crate::find;
use crate::report::access_filter::{AccessEntry, AccessFilter};
use crate::report::table::ReportRow;

/// The number of users whose rows one step builds.
const USERS_PER_STEP: usize = 100;

/// The state that results from the events replayed so far.
#[derive(Default)]
pub(super) struct ReplayedState {
    /// Every user, and whether they are active (not suspended).
    users: BTreeMap<UserId, bool>,
    /// The name and parent of each group.
    groups: BTreeMap<GroupId, (String, Option<GroupId>)>,
    memberships: BTreeMap<UserId, BTreeMap<GroupId, MembershipPeriod>>,
    /// The roles that each role includes.
    roles: BTreeMap<RoleName, Vec<RoleName>>,
    assignments: BTreeMap<RoleHolder, BTreeMap<RoleName, MembershipPeriod>>,
}

const fn is_active_at(validity: MembershipPeriod, time_ms: u64) -> bool {
    validity.starts_ms <= time_ms && (validity.expires_ms == 0 || time_ms < validity.expires_ms)
}

fn earliest_end(value: u64, other: u64) -> u64 {
    [value, other].into_iter().filter(|end| *end != 0).min().unwrap_or_default()
}

impl ReplayedState {
    /// Returns a group and its ancestors.
    fn with_ancestors(&self, group: GroupId) -> Vec<GroupId> {
        std::iter::successors(Some(group), |id| self.groups.get(id)?.1).take(MAX_DEPTH).collect()
    }

    fn full_name(&self, group: GroupId) -> String {
        let names =
            self.with_ancestors(group).into_iter().rev().filter_map(|id| Some(self.groups.get(&id)?.0.as_str()));
        names.collect::<Vec<_>>().join("/")
    }

    /// Adds a membership as `group::add_member` does: the user joins the ancestor groups, and memberships in subgroups
    /// are limited to this one's duration.
    fn add_member(&mut self, user: UserId, group: GroupId, validity: MembershipPeriod, time_ms: u64) {
        let mut user_memberships = self.memberships.remove(&user).unwrap_or_default();
        user_memberships.retain(|_, validity| validity.expires_ms == 0 || time_ms < validity.expires_ms);
        for (_, descendant_period) in
            user_memberships.iter_mut().filter(|(id, _)| self.with_ancestors(**id).contains(&group))
        {
            *descendant_period = MembershipPeriod {
                starts_ms: descendant_period.starts_ms.max(validity.starts_ms),
                expires_ms: earliest_end(descendant_period.expires_ms, validity.expires_ms),
            };
        }
        for ancestor in self.with_ancestors(group) {
            user_memberships.entry(ancestor).or_insert(validity);
        }
        user_memberships.insert(group, validity);
        self.memberships.insert(user, user_memberships);
        self.users.entry(user).or_insert(true);
    }

    fn remove_roles(&mut self, is_deleted: impl Fn(&RoleName) -> bool) {
        if self.roles.keys().any(&is_deleted) {
            self.roles.retain(|role, _| !is_deleted(role));
            self.roles.values_mut().for_each(|includes| includes.retain(|role| !is_deleted(role)));
            self.assignments.values_mut().for_each(|assigned| assigned.retain(|role, _| !is_deleted(role)));
        }
    }

    /// Applies an event to the state. Returns `None` if the event is not relevant to this report.
    fn apply_event(&mut self, event: &AccessEvent<'_>, time_ms: u64) -> Option<()> {
        let (event_name, body, validity, parent) = (event.name(), &event.0, event.validity(), event.parent());
        match event_name {
            "user.create" => {
                self.users.insert(event.object_user()?, body.changes.get("active") != Some(&Value::Bool(false)));
            }
            "user.suspend" | "suspension" | "deletion" | "user.restore" => {
                self.users.insert(event.object_user()?, event_name == "user.restore");
            }
            "user.delete" | "user.erase" => {
                self.users.remove(&event.object_user()?);
                self.memberships.remove(&event.object_user()?);
                self.assignments.remove(&event.holder()?);
            }
            "group.create" => drop(self.groups.insert(event.object_group()?, (event.text("name")?.to_owned(), parent))),
            "group.update" => event.text("name")?.clone_into(&mut self.groups.get_mut(&event.object_group()?)?.0),
            "group.move" => self.groups.get_mut(&event.object_group()?)?.1 = parent,
            "group.delete" => {
                let deleted = event.object_group()?;
                self.groups.remove(&deleted);
                self.assignments.remove(&RoleHolder::Group(deleted));
                self.memberships
                    .values_mut()
                    .for_each(|user_memberships| user_memberships.retain(|id, _| *id != deleted));
            }
            "group.add_member" => self.add_member(event.member()?, event.object_group()?, validity, time_ms),
            "group.remove_member" | "member" => {
                let left_groups: Vec<GroupId> = event.texts("left").filter_map(|id| GroupId::parse(id).ok()).collect();
                self.memberships.get_mut(&event.member()?)?.retain(|id, _| !left_groups.contains(id));
            }
            "app_role.define" | "app-role-includes" => {
                self.roles.insert(event.object_role()?, event.included_roles().collect());
            }
            "app_role.delete" | "app-role-deletion" => self.remove_roles(|role| role.to_string() == body.object),
            "client.delete" | "client.expire" => self.remove_roles(|role| role.application() == body.object),
            "user.grant_app_role" | "group.grant_app_role" => {
                self.assignments.entry(event.holder()?).or_default().insert(event.role()?, validity);
            }
            "app-role" | "group-app-role" if validity.expires_ms != 0 => {
                self.assignments.get_mut(&event.holder()?)?.get_mut(&event.role()?)?.expires_ms = validity.expires_ms;
            }
            "user.withdraw_app_role" | "group.withdraw_app_role" | "app-role" | "group-app-role" => {
                self.assignments.get_mut(&event.holder()?)?.remove(&event.role()?);
            }
            _ => return None,
        }
        Some(())
    }

    fn expand_role(&self, role: &RoleName) -> BTreeSet<RoleName> {
        let mut found = BTreeSet::new();
        let mut next = vec![role];
        while let Some(role) = next.pop() {
            if found.insert(role.clone()) {
                next.extend(self.roles.get(role).into_iter().flatten());
            }
        }
        found
    }

    fn list_accesses(&self, user: UserId, filter: &AccessFilter, time_ms: u64) -> Vec<AccessEntry> {
        let user_memberships = self.memberships.get(&user).cloned().unwrap_or_default();
        let mut entries = Vec::new();
        let is_in =
            |group: &GroupId| user_memberships.get(group).is_some_and(|validity| is_active_at(*validity, time_ms));
        let mut holders = vec![(RoleHolder::User(user), None, 0)];
        for (group, validity) in
            user_memberships.iter().filter(|(group, _)| self.with_ancestors(**group).iter().all(is_in))
        {
            holders.push((RoleHolder::Group(*group), Some(self.full_name(*group)), validity.expires_ms));
            entries.extend(
                filter
                    .matches_group(*group)
                    .then(|| AccessEntry::direct("group", self.full_name(*group), validity.expires_ms)),
            );
        }
        for (holder, by_group, member_until) in holders {
            for (assigned, validity) in self
                .assignments
                .get(&holder)
                .into_iter()
                .flatten()
                .filter(|(_, validity)| is_active_at(**validity, time_ms))
            {
                for role in self.expand_role(assigned).into_iter().filter(|role| filter.matches_role(role)) {
                    let via_group = by_group.clone();
                    let including_role = (role != *assigned).then(|| assigned.to_string());
                    entries.push(AccessEntry {
                        via_group,
                        via_role_or_policy: including_role,
                        ..AccessEntry::direct("role", role.to_string(), earliest_end(validity.expires_ms, member_until))
                    });
                }
            }
        }
        entries
    }

    /// Applies the next event. Returns `false` if its body was erased.
    pub(super) fn replay_event(&mut self, event: &StoredEvent) -> bool {
        is_about_session(&event.body)
            || serde_json::from_slice(&event.body)
                .map(|body| self.apply_event(&AccessEvent(body), event.timestamp.0))
                .is_ok()
    }

    /// Limits the report to some users.
    pub(super) fn retain_users(&mut self, is_reported: impl Fn(UserId) -> bool) {
        self.users.retain(|user, _| is_reported(*user));
    }

    pub(super) fn has_users(&self) -> bool {
        !self.users.is_empty()
    }

    /// Builds the rows for the next batch of users and removes those users from the state. The rows use current user
    /// names.
    pub(super) fn take_rows(
        &mut self,
        view: &View<'_>,
        realm: &RealmId,
        filter: &AccessFilter,
        time_ms: u64,
    ) -> Result<Vec<ReportRow>, AbortError> {
        let mut rows = Vec::new();
        for _ in 0..USERS_PER_STEP {
            let Some((user, active)) = self.users.pop_first() else { break };
            let name = find::holder_name(view, realm, RoleHolder::User(user))?;
            rows.extend(
                self.list_accesses(user, filter, time_ms)
                    .into_iter()
                    .map(|access| access.into_row(user, name.as_deref(), active)),
            );
        }
        Ok(rows)
    }
}
