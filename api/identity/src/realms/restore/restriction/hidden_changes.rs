//! Restrictions that comparing the two states cannot find, because a later change hides them. Audit events report them.
//!
//! Deleting a user or client hides the changes before it. They matter as soon as the deletion is left out, or the restored user or
//! client is resumed. A left-out author hides another author's restriction by undoing it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raft_store_core::{Abort, View};
use serde_json::Value;

use super::{Comparison, DELETED, LEFT_OUT, Narrowing, Restriction};
use crate::app_role::RoleName;
use crate::event::Said;
use crate::ids::{ClientId, GroupId, RealmId, UserId};
use crate::restore::withdrawal::Object;
use crate::{client, group, user};

/// Prefixes of the events that change a realm's policies or settings, and the names of what they change.
const REALM_TOPICS: [(&str, &str); 11] = [
    ("exchange_policy.", "exchange policy"),
    ("group.move", "group"),
    ("group.update", "group"),
    ("idm.update", "identity source"),
    ("organisation.", "organisation"),
    ("realm.update", "realm"),
    ("receiver.set", "event subscription"),
    ("rules.update", "acceptable use policy"),
    ("scope.", "scope"),
    ("scope_policy.", "scope policy"),
    ("vo.update", "VO"),
];

/// An event that may narrow access or undo a restriction, and whose effect a restore otherwise reads from the last state.
pub(in crate::realms::restore) struct AuditedChange {
    /// A user, a client or the realm.
    subject: Object,
    /// The part of the subject that changed. Only changes with the same topic can undo each other.
    topic: &'static str,
    /// One line without personal data.
    description: String,
}

/// The names of the fields that an update changed. Their values may be personal data.
fn changed_fields(event: &Said<'_>) -> String {
    // A user's event lists the names; a client's has them as keys.
    let names: Vec<&str> = match event.changes.get("fields").and_then(Value::as_array) {
        Some(names) => names.iter().filter_map(Value::as_str).collect(),
        None => event.changes.as_object().into_iter().flatten().map(|(name, _)| name.as_str()).collect(),
    };
    format!("changed: {}", names.join(", "))
}

fn exists(view: &View<'_>, realm: &RealmId, subject: &Object) -> Result<bool, Abort> {
    Ok(match subject {
        Object::User(id) => user::get(view, realm, *id)?.is_some(),
        Object::Client(id) => client::get(view, realm, id)?.is_some(),
        _ => true,
    })
}

impl AuditedChange {
    /// `None` if the event is of another kind, or its subject does not exist at the restore point.
    pub(in crate::realms::restore) fn from_event(
        past: &View<'_>,
        realm: &RealmId,
        event: &Said<'_>,
    ) -> Result<Option<Self>, Abort> {
        let user = |id: &str| UserId::parse(id).ok().map(Object::User);
        let client = |id: &str| ClientId::parse(id).ok().map(Object::Client);
        let object = &*event.object;
        let (subject, topic, description) = match &*event.what {
            "client.update" => (client(object), "record", changed_fields(event)),
            "policy_set.save" => (client(object), "policies", "Cedar policies changed".to_owned()),
            "app_role.define" => {
                let owner = RoleName::parse(object).ok().and_then(|role| client(role.application()));
                (owner.or(Some(Object::Realm)), "roles", format!("role {object} changed"))
            }
            "user.update" => (user(object), "record", changed_fields(event)),
            "user.set_manager" => (user(object), "record", "the identity source changed".to_owned()),
            "user.link_identity" | "user.unlink_identity" => {
                (user(object), "record", "certificates, SSH keys or linked accounts changed".to_owned())
            }
            "user.add_factor" | "user.remove_factor" | "user.use_recovery_code" => {
                (user(object), "factors", "second factors changed".to_owned())
            }
            // One topic for all groups: a change in one group also changes memberships above or below it.
            what @ ("group.add_member" | "group.remove_member") => {
                let member = event.changes.get("user").and_then(Value::as_str).and_then(user);
                let name = GroupId::parse(object).ok().map(|id| group::full_name(past, realm, id)).transpose()?;
                let name = name.flatten().unwrap_or_else(|| "a later group".to_owned());
                let verb =
                    if what == "group.remove_member" { "removed from" } else { "added to, or given other dates in," };
                (member, "memberships", format!("{verb} {name}"))
            }
            what => match REALM_TOPICS.into_iter().find(|(prefix, _)| what.starts_with(prefix)) {
                Some((_, topic)) => (Some(Object::Realm), topic, format!("{topic} {object} changed")),
                None => return Ok(None),
            },
        };
        let Some(subject) = subject else { return Ok(None) };
        Ok(exists(past, realm, &subject)?.then_some(Self { subject, topic, description }))
    }
}

/// The authors and descriptions of changes, oldest first.
type History = Vec<(Arc<str>, String)>;

/// The changes after the restore point, by realm, subject and topic.
#[derive(Clone, Debug, Default)]
pub(in crate::realms::restore) struct ChangeHistories(BTreeMap<(RealmId, Object, &'static str), History>);

impl ChangeHistories {
    pub(in crate::realms::restore) fn add(&mut self, realm: &RealmId, author: Arc<str>, change: AuditedChange) {
        self.0.entry((realm.clone(), change.subject, change.topic)).or_default().push((author, change.description));
    }

    pub(in crate::realms::restore) fn authors(&self) -> impl Iterator<Item = &Arc<str>> {
        self.0.values().flatten().map(|(author, _)| author)
    }

    /// One line for each change that a deletion, or a later change by one of the `excluded` authors, may hide.
    pub(in crate::realms::restore) fn hidden_restrictions(
        &self,
        states: &Comparison<'_>,
        excluded: &BTreeSet<Arc<str>>,
    ) -> Result<Vec<Restriction>, Abort> {
        let mut found = Vec::new();
        for ((realm, subject, _), history) in &self.0 {
            let (heading, cause, hidden): (_, _, BTreeSet<_>) = if exists(states.last, realm, subject)? {
                let earlier = history.iter().rev().skip_while(|(author, _)| !excluded.contains(author));
                let by_others = earlier.filter(|(author, _)| !excluded.contains(author));
                (LEFT_OUT, "a left-out author may have undone", by_others.map(|(_, change)| change).collect())
            } else {
                (DELETED, "before the deletion", history.iter().map(|(_, change)| change).collect())
            };
            for change in hidden {
                let narrowing = match subject {
                    Object::User(id) => Narrowing::of_user(*id, format!("{cause}: {change}")),
                    Object::Client(id) => Narrowing::new(format!("client {id}: {cause}: {change}")),
                    _ => Narrowing::new(format!("{cause}: {change}")),
                };
                found.extend(states.restriction(Some(realm), heading, narrowing)?);
            }
        }
        // The preview groups neighbouring lines by their heading, and other left-out changes precede these.
        found.sort_by_key(|restriction| restriction.table == DELETED);
        Ok(found)
    }
}
