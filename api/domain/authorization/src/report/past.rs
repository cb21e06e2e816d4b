//! The report on users' groups and roles at an earlier time, computed by replaying the audit chain up to that time.

use std::collections::{BTreeMap, BTreeSet};

use memchr::memmem;
use raft_store_core::{Abort, Chain, View};
use serde_json::Value;
use woad_identity::app_role::RoleName;
use woad_identity::audit::{self, Said};
use woad_identity::group::{MAX_DEPTH, Span};
use woad_identity::role::Holder;
use woad_identity::{GroupId, RealmId, UserId};

use super::subject::{About, Access};
use super::table::{Row, Step, Table};
use crate::find;

/// The number of events that one step reads.
const EVENTS: usize = 500;
/// The number of users whose rows one step builds.
const PEOPLE: usize = 100;
const PRUNED: &str = "the oldest audit events have been pruned: the access that they granted is missing";
const ERASED: &str = "some audit events were erased: the access that they granted is missing, and the access that \
    they revoked is still listed";

/// The state that results from the events replayed so far.
#[derive(Default)]
struct Past {
    /// Every user, and whether they are active (not suspended).
    people: BTreeMap<UserId, bool>,
    /// The name and parent of each group.
    groups: BTreeMap<GroupId, (String, Option<GroupId>)>,
    memberships: BTreeMap<UserId, BTreeMap<GroupId, Span>>,
    /// The roles that each role includes.
    roles: BTreeMap<RoleName, Vec<RoleName>>,
    given: BTreeMap<Holder, BTreeMap<RoleName, Span>>,
}

const fn counts(span: Span, at: u64) -> bool {
    span.starts_ms <= at && (span.ends_ms == 0 || at < span.ends_ms)
}

fn first_end(one: u64, other: u64) -> u64 {
    [one, other].into_iter().filter(|end| *end != 0).min().unwrap_or_default()
}

impl Past {
    /// Returns a group and its ancestors.
    fn chain(&self, group: GroupId) -> Vec<GroupId> {
        std::iter::successors(Some(group), |id| self.groups.get(id)?.1).take(MAX_DEPTH).collect()
    }

    fn full_name(&self, group: GroupId) -> String {
        let names = self.chain(group).into_iter().rev().filter_map(|id| Some(self.groups.get(&id)?.0.as_str()));
        names.collect::<Vec<_>>().join("/")
    }

    /// Adds a membership as `group::add_member` does: the user joins the ancestor groups, and memberships in subgroups
    /// are limited to this one's duration.
    fn join(&mut self, person: UserId, group: GroupId, span: Span, at: u64) {
        let mut theirs = self.memberships.remove(&person).unwrap_or_default();
        theirs.retain(|_, span| span.ends_ms == 0 || at < span.ends_ms);
        for (_, below) in theirs.iter_mut().filter(|(id, _)| self.chain(**id).contains(&group)) {
            *below = Span {
                starts_ms: below.starts_ms.max(span.starts_ms),
                ends_ms: first_end(below.ends_ms, span.ends_ms),
            };
        }
        for above in self.chain(group) {
            theirs.entry(above).or_insert(span);
        }
        theirs.insert(group, span);
        self.memberships.insert(person, theirs);
        self.people.entry(person).or_insert(true);
    }

    fn forget_roles(&mut self, is_gone: impl Fn(&RoleName) -> bool) {
        if self.roles.keys().any(&is_gone) {
            self.roles.retain(|role, _| !is_gone(role));
            self.roles.values_mut().for_each(|includes| includes.retain(|role| !is_gone(role)));
            self.given.values_mut().for_each(|given| given.retain(|role, _| !is_gone(role)));
        }
    }

    /// Applies an event to the state. Returns `None` if the event is not relevant to this report.
    fn take(&mut self, said: &Said<'_>, at: u64) -> Option<()> {
        let text = |name| said.changes.get(name).and_then(Value::as_str);
        let texts =
            |name| said.changes.get(name).and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str);
        let time = |name| said.changes.get(name).and_then(Value::as_u64).unwrap_or_default();
        let (user, group) = (|| UserId::parse(&said.object).ok(), || GroupId::parse(&said.object).ok());
        let (member, role) = (|| UserId::parse(text("user")?).ok(), || RoleName::parse(text("role")?).ok());
        let (span, parent) = (
            Span { starts_ms: time("starts_ms"), ends_ms: time("ends_ms") },
            text("parent").and_then(|id| GroupId::parse(id).ok()),
        );
        // A change that a restore has repeated is identified by its `kind`.
        let what = if said.what == "restore.repeat" { text("kind")? } else { &said.what };
        let holder = || if what.starts_with("group") { group().map(Holder::Group) } else { user().map(Holder::Person) };
        match what {
            "user.create" => {
                self.people.insert(user()?, said.changes.get("active") != Some(&Value::Bool(false)));
            }
            "user.suspend" | "suspension" | "deletion" | "user.restore" => {
                self.people.insert(user()?, what == "user.restore");
            }
            "user.delete" => {
                self.people.remove(&user()?);
                self.memberships.remove(&user()?);
                self.given.remove(&holder()?);
            }
            "group.create" => drop(self.groups.insert(group()?, (text("name")?.to_owned(), parent))),
            "group.update" => text("name")?.clone_into(&mut self.groups.get_mut(&group()?)?.0),
            "group.move" => self.groups.get_mut(&group()?)?.1 = parent,
            "group.delete" => {
                let gone = group()?;
                self.groups.remove(&gone);
                self.given.remove(&Holder::Group(gone));
                self.memberships.values_mut().for_each(|theirs| theirs.retain(|id, _| *id != gone));
            }
            "group.add_member" => self.join(member()?, group()?, span, at),
            "group.remove_member" | "member" => {
                let left: Vec<GroupId> = texts("left").filter_map(|id| GroupId::parse(id).ok()).collect();
                self.memberships.get_mut(&member()?)?.retain(|id, _| !left.contains(id));
            }
            "app_role.define" | "app-role-includes" => {
                self.roles.insert(
                    RoleName::parse(&said.object).ok()?,
                    texts("includes").filter_map(|name| RoleName::parse(name).ok()).collect(),
                );
            }
            "app_role.delete" | "app-role-deletion" => self.forget_roles(|role| role.to_string() == said.object),
            "client.delete" | "client.expire" => self.forget_roles(|role| role.application() == said.object),
            "user.grant_app_role" | "group.grant_app_role" => {
                self.given.entry(holder()?).or_default().insert(role()?, span);
            }
            "app-role" | "group-app-role" if span.ends_ms != 0 => {
                self.given.get_mut(&holder()?)?.get_mut(&role()?)?.ends_ms = span.ends_ms;
            }
            "user.withdraw_app_role" | "group.withdraw_app_role" | "app-role" | "group-app-role" => {
                self.given.get_mut(&holder()?)?.remove(&role()?);
            }
            _ => return None,
        }
        Some(())
    }

    fn expand(&self, role: &RoleName) -> BTreeSet<RoleName> {
        let (mut found, mut next) = (BTreeSet::new(), vec![role]);
        while let Some(role) = next.pop() {
            if found.insert(role.clone()) {
                next.extend(self.roles.get(role).into_iter().flatten());
            }
        }
        found
    }

    fn accesses(&self, person: UserId, about: &About, at: u64) -> Vec<Access> {
        let (theirs, mut all) = (self.memberships.get(&person).cloned().unwrap_or_default(), Vec::new());
        let is_in = |group: &GroupId| theirs.get(group).is_some_and(|span| counts(*span, at));
        let mut holders = vec![(Holder::Person(person), None, 0)];
        for (group, span) in theirs.iter().filter(|(group, _)| self.chain(**group).iter().all(is_in)) {
            holders.push((Holder::Group(*group), Some(self.full_name(*group)), span.ends_ms));
            all.extend(about.has_group(*group).then(|| Access::own("group", self.full_name(*group), span.ends_ms)));
        }
        for (holder, by_group, member_until) in holders {
            for (given, span) in self.given.get(&holder).into_iter().flatten().filter(|(_, span)| counts(**span, at)) {
                for role in self.expand(given).into_iter().filter(|role| about.has_role(role)) {
                    let (by_group, through) = (by_group.clone(), (role != *given).then(|| given.to_string()));
                    all.push(Access {
                        by_group,
                        through,
                        ..Access::own("role", role.to_string(), first_end(span.ends_ms, member_until))
                    });
                }
            }
        }
        all
    }

    /// Replays the next batch of events up to a time. Returns whether more events remain.
    fn play(
        &mut self,
        view: &View<'_>,
        realm: &RealmId,
        (played, until): (&mut u64, u64),
        table: &mut Table,
    ) -> Result<bool, Abort> {
        let pruned = view.audit_base(realm.as_str())?.head.count;
        if *played < pruned {
            (*played, table.missing) = (pruned, Some(PRUNED));
        }
        let mut events = view.audit_events(realm.as_str(), *played + 1, EVENTS)?;
        events.retain(|event| event.stamp.0 <= until);
        audit::complete(view, &Chain::Realm(realm.to_string()), &mut events)?;
        for event in &events {
            *played = event.number;
            // Most events are sign-ins.
            if memmem::find(&event.body, br#""what":"session."#).is_some() {
                continue;
            }
            match serde_json::from_slice(&event.body) {
                Ok(said) => drop(self.take(&said, event.stamp.0)),
                Err(_) => table.missing = table.missing.or(Some(ERASED)),
            }
        }
        Ok(events.len() == EVENTS)
    }

    /// Builds the rows for the next batch of users and removes those users from the state. The rows use current user
    /// names.
    fn rows(&mut self, view: &View<'_>, realm: &RealmId, about: &About, at: u64) -> Result<Vec<Row>, Abort> {
        if let About::Person(only) = about {
            self.people.retain(|person, _| person == only);
        }
        let mut rows = Vec::new();
        for _ in 0..PEOPLE {
            let Some((person, active)) = self.people.pop_first() else { break };
            let name = find::name_of(view, realm, Holder::Person(person))?;
            rows.extend(
                self.accesses(person, about, at).into_iter().map(|access| access.row(person, name.as_deref(), active)),
            );
        }
        Ok(rows)
    }
}

pub(super) fn steps(about: About, at: u64) -> Step {
    let (mut past, mut played, mut playing) = (Past::default(), 0, true);
    Box::new(move |view, realm, table| {
        // This report cannot be resumed from a cursor.
        table.next = None;
        if playing {
            playing = past.play(view, &realm.key, (&mut played, at), table)?;
            return Ok(true);
        }
        table.rows.extend(past.rows(view, &realm.key, &about, at)?);
        Ok(!past.people.is_empty())
    })
}
