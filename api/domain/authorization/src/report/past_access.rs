//! The report on users' groups and roles at an earlier time, computed by replaying the audit chain up to that time.

use std::collections::{BTreeMap, BTreeSet};

use memchr::memmem;
use raft_store_core::{AbortError, AuditChain, View};
use serde_json::Value;
use woad_identity::events::audit::{self, AuditEventBody};
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::app_role::RoleName;
use woad_identity::users::group::{MAX_DEPTH, MembershipPeriod};
use woad_identity::{GroupId, RealmId, UserId};

use super::access_filter::{AccessEntry, AccessFilter};
use super::table::{ReportRow, ReportStep, ReportTable};
use crate::find;

/// The number of events that one step reads.
const EVENTS_PER_STEP: usize = 500;
/// The number of users whose rows one step builds.
const USERS_PER_STEP: usize = 100;
const PRUNED: &str = "the oldest audit events have been pruned: the access that they granted is missing";
const ERASED: &str = "some audit events were erased: the access that they granted is missing, and the access that \
    they revoked is still listed";

/// The state that results from the events replayed so far.
#[derive(Default)]
struct ReplayedState {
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
    fn apply_event(&mut self, body: &AuditEventBody<'_>, time_ms: u64) -> Option<()> {
        let string_field = |name| body.changes.get(name).and_then(Value::as_str);
        let string_list =
            |name| body.changes.get(name).and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
        let time_field = |name| body.changes.get(name).and_then(Value::as_u64).unwrap_or_default();
        let parse_user = || UserId::parse(&body.object).ok();
        let parse_group = || GroupId::parse(&body.object).ok();
        let parse_member = || UserId::parse(string_field("user")?).ok();
        let parse_role = || RoleName::parse(string_field("role")?).ok();
        let validity = MembershipPeriod { starts_ms: time_field("starts_ms"), expires_ms: time_field("ends_ms") };
        let parent = string_field("parent").and_then(|id| GroupId::parse(id).ok());
        // A change that a restore has reapplied is identified by its `kind`.
        let event_name = if body.event_name == "restore.repeat" { string_field("kind")? } else { &body.event_name };
        let parse_holder = || {
            if event_name.starts_with("group") {
                parse_group().map(RoleHolder::Group)
            } else {
                parse_user().map(RoleHolder::User)
            }
        };
        match event_name {
            "user.create" => {
                self.users.insert(parse_user()?, body.changes.get("active") != Some(&Value::Bool(false)));
            }
            "user.suspend" | "suspension" | "deletion" | "user.restore" => {
                self.users.insert(parse_user()?, event_name == "user.restore");
            }
            "user.delete" => {
                self.users.remove(&parse_user()?);
                self.memberships.remove(&parse_user()?);
                self.assignments.remove(&parse_holder()?);
            }
            "group.create" => drop(self.groups.insert(parse_group()?, (string_field("name")?.to_owned(), parent))),
            "group.update" => string_field("name")?.clone_into(&mut self.groups.get_mut(&parse_group()?)?.0),
            "group.move" => self.groups.get_mut(&parse_group()?)?.1 = parent,
            "group.delete" => {
                let deleted = parse_group()?;
                self.groups.remove(&deleted);
                self.assignments.remove(&RoleHolder::Group(deleted));
                self.memberships
                    .values_mut()
                    .for_each(|user_memberships| user_memberships.retain(|id, _| *id != deleted));
            }
            "group.add_member" => self.add_member(parse_member()?, parse_group()?, validity, time_ms),
            "group.remove_member" | "member" => {
                let left_groups: Vec<GroupId> = string_list("left").filter_map(|id| GroupId::parse(id).ok()).collect();
                self.memberships.get_mut(&parse_member()?)?.retain(|id, _| !left_groups.contains(id));
            }
            "app_role.define" | "app-role-includes" => {
                self.roles.insert(
                    RoleName::parse(&body.object).ok()?,
                    string_list("includes").filter_map(|name| RoleName::parse(name).ok()).collect(),
                );
            }
            "app_role.delete" | "app-role-deletion" => self.remove_roles(|role| role.to_string() == body.object),
            "client.delete" | "client.expire" => self.remove_roles(|role| role.application() == body.object),
            "user.grant_app_role" | "group.grant_app_role" => {
                self.assignments.entry(parse_holder()?).or_default().insert(parse_role()?, validity);
            }
            "app-role" | "group-app-role" if validity.expires_ms != 0 => {
                self.assignments.get_mut(&parse_holder()?)?.get_mut(&parse_role()?)?.expires_ms = validity.expires_ms;
            }
            "user.withdraw_app_role" | "group.withdraw_app_role" | "app-role" | "group-app-role" => {
                self.assignments.get_mut(&parse_holder()?)?.remove(&parse_role()?);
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

    /// Replays the next batch of events up to a time. Returns whether more events remain.
    fn replay(
        &mut self,
        view: &View<'_>,
        realm: &RealmId,
        replayed: &mut u64,
        until: u64,
        table: &mut ReportTable,
    ) -> Result<bool, AbortError> {
        let pruned = view.audit_base(realm.as_str())?.head.count;
        if *replayed < pruned {
            *replayed = pruned;
            table.missing = Some(PRUNED);
        }
        let mut events = view.audit_events(realm.as_str(), *replayed + 1, EVENTS_PER_STEP)?;
        events.retain(|event| event.timestamp.0 <= until);
        audit::fill_redacted_bodies(view, &AuditChain::Realm(realm.to_string()), &mut events)?;
        for event in &events {
            *replayed = event.number;
            // Most events are sign-ins.
            if memmem::find(&event.body, br#""what":"session."#).is_some() {
                continue;
            }
            match serde_json::from_slice(&event.body) {
                Ok(body) => drop(self.apply_event(&body, event.timestamp.0)),
                Err(_) => table.missing = table.missing.or(Some(ERASED)),
            }
        }
        Ok(events.len() == EVENTS_PER_STEP)
    }

    /// Builds the rows for the next batch of users and removes those users from the state. The rows use current user
    /// names.
    fn take_rows(
        &mut self,
        view: &View<'_>,
        realm: &RealmId,
        filter: &AccessFilter,
        time_ms: u64,
    ) -> Result<Vec<ReportRow>, AbortError> {
        if let AccessFilter::User(selected_user) = filter {
            self.users.retain(|user, _| user == selected_user);
        }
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

pub(super) fn build_step(filter: AccessFilter, time_ms: u64) -> ReportStep {
    let mut state = ReplayedState::default();
    let mut replayed = 0;
    let mut is_replaying = true;
    Box::new(move |view, realm, table| {
        // This report cannot be resumed from a cursor.
        table.next = None;
        if is_replaying {
            is_replaying = state.replay(view, &realm.key, &mut replayed, time_ms, table)?;
            return Ok(true);
        }
        table.rows.extend(state.take_rows(view, &realm.key, &filter, time_ms)?);
        Ok(!state.users.is_empty())
    })
}
