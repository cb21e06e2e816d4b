//! Restrictions that comparing the two states cannot find, because a later change hides them. Audit events report them.
//!
//! Deleting a user or client hides the changes before it. Those changes matter as soon as the deletion is excluded, or
//! the restored user or client is resumed. An excluded author hides another author's restriction by undoing it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raft_store_core::{AbortError, View};
use serde_json::Value;

use super::{AccessReduction, DELETED_HEADING, EXCLUDED_HEADING, ExtractScope, Restriction, StateComparison};
use crate::RecordKey as _;
use crate::clients::client;
use crate::events::event::AuditEventBody;
use crate::ids::{ClientId, GroupId, RealmId, UserId};
use crate::restore::revocation::{RevocationTarget, Revocations};
use crate::users::app_role::RoleName;
use crate::users::group::Memberships;
use crate::users::{group, user};

/// The topic of changes to a user's second factors.
const FACTORS_TOPIC: &str = "factors";
/// The topic of changes to a user's memberships.
const MEMBERSHIPS_TOPIC: &str = "memberships";
/// The description of both a linked and an unlinked identity.
const IDENTITIES_CHANGED: &str = "certificates, SSH keys or linked accounts changed";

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

/// An event that may restrict access or undo a restriction, and whose effect a restore otherwise reads from the last
/// state.
#[derive(Clone, Debug)]
pub(in crate::restore) struct AuditedChange {
    /// A user, a client or the realm.
    subject: RevocationTarget,
    /// The part of the subject that changed. Only changes with the same topic can undo each other.
    topic: &'static str,
    /// A description of the change, as one line without personal data.
    description: String,
    /// The group that the event refers to, if it changed a membership.
    group: Option<GroupId>,
    /// Whether the change removed that membership.
    is_removal: bool,
}

/// Returns the names of the fields that an update changed. Their values are omitted, because they may be personal data.
fn describe_changed_fields(event: &AuditEventBody<'_>) -> String {
    // A user's event lists the names; a client's event has them as keys.
    let names: Vec<&str> = match event.changes.get("fields").and_then(Value::as_array) {
        Some(names) => names.iter().filter_map(Value::as_str).collect(),
        None => event.changes.as_object().into_iter().flatten().map(|(name, _)| name.as_str()).collect(),
    };
    format!("changed: {}", names.join(", "))
}

fn subject_exists(view: &View<'_>, realm: &RealmId, subject: &RevocationTarget) -> Result<bool, AbortError> {
    Ok(match subject {
        RevocationTarget::User(id) => user::get(view, realm, *id)?.is_some(),
        RevocationTarget::Client(id) => client::get(view, realm, id)?.is_some(),
        _ => true,
    })
}

impl AuditedChange {
    /// Parses an audit event. Returns `None` if the event is of another kind, or if its subject does not exist at the
    /// restore point.
    pub(in crate::restore) fn from_event(
        restore_point: &View<'_>,
        realm: &RealmId,
        event: &AuditEventBody<'_>,
    ) -> Result<Option<Self>, AbortError> {
        let user_target = |id: &str| UserId::parse(id).ok().map(RevocationTarget::User);
        let client_target = |id: &str| ClientId::parse(id).ok().map(RevocationTarget::Client);
        let object = &*event.object;
        let (subject, topic, description) = match &*event.event_name {
            // The rejection or repair of a metadata document changes no field, and the next fetch finds it again.
            "client.update" if event.changes.get("document_error").is_some() => return Ok(None),
            "client.update" => (client_target(object), "record", describe_changed_fields(event)),
            "policy_set.save" => (client_target(object), "policies", "Cedar policies changed".to_owned()),
            "app_role.define" => {
                let owner = RoleName::parse(object).ok().and_then(|role| client_target(role.application()));
                (owner.or(Some(RevocationTarget::Realm)), "roles", format!("role {object} changed"))
            }
            "user.update" => (user_target(object), "record", describe_changed_fields(event)),
            "user.set_manager" => (user_target(object), "record", "the identity source changed".to_owned()),
            "user.link_identity" | "user.unlink_identity" => {
                (user_target(object), "record", IDENTITIES_CHANGED.to_owned())
            }
            "user.add_factor" | "user.remove_factor" | "user.use_recovery_code" => {
                (user_target(object), FACTORS_TOPIC, "second factors changed".to_owned())
            }
            // One topic for all groups: a change in one group also changes memberships above or below it.
            event_name @ ("group.add_member" | "group.remove_member") => {
                let member = event.changes.get("user").and_then(Value::as_str).and_then(user_target);
                let name =
                    GroupId::parse(object).ok().map(|id| group::full_name(restore_point, realm, id)).transpose()?;
                let name = name.flatten().unwrap_or_else(|| "a later group".to_owned());
                let verb = if event_name == "group.remove_member" {
                    "removed from"
                } else {
                    "added to, or given other dates in,"
                };
                (member, MEMBERSHIPS_TOPIC, format!("{verb} {name}"))
            }
            event_name => match REALM_TOPICS.into_iter().find(|(prefix, _)| event_name.starts_with(prefix)) {
                Some((_, topic)) => (Some(RevocationTarget::Realm), topic, format!("{topic} {object} changed")),
                None => return Ok(None),
            },
        };
        let Some(subject) = subject else { return Ok(None) };
        let group = GroupId::parse(object).ok().filter(|_| topic == MEMBERSHIPS_TOPIC);
        let is_removal = &*event.event_name == "group.remove_member";
        Ok(subject_exists(restore_point, realm, &subject)?.then_some(Self {
            subject,
            topic,
            description,
            group,
            is_removal,
        }))
    }

    fn extract_scope(
        &self,
        states: &StateComparison<'_>,
        realm: &RealmId,
        user: UserId,
    ) -> Result<ExtractScope, AbortError> {
        let Some(changed) = self.group else {
            // `list_removed_credentials` reports the identities that a deleted user loses.
            let is_reported = self.description == IDENTITIES_CHANGED && !states.has_user(realm, user)?;
            return Ok(if self.topic == FACTORS_TOPIC || is_reported {
                ExtractScope::Nothing
            } else {
                ExtractScope::User
            });
        };
        let mut groups = Vec::new();
        for membership in group::list_memberships(states.restore_point, realm, user)? {
            let member_of = membership.group_id();
            // A group may have been moved before or after the change.
            if may_be_nested(states.restore_point, realm, changed, member_of)?
                || may_be_nested(states.last_state, realm, changed, member_of)?
            {
                groups.push(member_of);
            }
        }
        Ok(ExtractScope::Memberships(groups))
    }
}

/// Returns whether two groups are the same or one contains the other. Also returns `true` if one of them does not exist
/// in `view`.
fn may_be_nested(view: &View<'_>, realm: &RealmId, left: GroupId, right: GroupId) -> Result<bool, AbortError> {
    let names = group::full_name(view, realm, left)?.zip(group::full_name(view, realm, right)?);
    Ok(names.is_none_or(|(left, right)| left.split('/').zip(right.split('/')).all(|(left, right)| left == right)))
}

/// Returns the memberships that the restore removes again, so that their removal is not reverted.
fn reapplied_removals(
    last: &View<'_>,
    revocations: &Revocations,
) -> Result<BTreeSet<(RealmId, RevocationTarget, GroupId)>, AbortError> {
    let mut removals = BTreeSet::new();
    for revocation in revocations.iter() {
        if let RevocationTarget::Member(removal) = &revocation.target
            && let Ok(realm) = RealmId::parse(&revocation.realm)
        {
            for group in &removal.1 {
                if last.get::<Memberships>(&(realm.clone(), removal.0, *group))?.is_none() {
                    removals.insert((realm.clone(), RevocationTarget::User(removal.0), *group));
                }
            }
        }
    }
    Ok(removals)
}

/// Changes and their authors, oldest first.
type ChangeHistory = Vec<(Arc<str>, AuditedChange)>;

/// The changes after the restore point, by realm, subject and topic.
#[derive(Clone, Debug, Default)]
pub(in crate::restore) struct ChangeHistories(BTreeMap<(RealmId, RevocationTarget, &'static str), ChangeHistory>);

impl ChangeHistories {
    pub(in crate::restore) fn add(&mut self, realm: &RealmId, author: Arc<str>, change: AuditedChange) {
        self.0.entry((realm.clone(), change.subject.clone(), change.topic)).or_default().push((author, change));
    }

    pub(in crate::restore) fn authors(&self) -> impl Iterator<Item = &Arc<str>> {
        self.0.values().flatten().map(|(author, _)| author)
    }

    /// Returns one restriction for each change that a deletion, or a later change by an excluded author, may hide.
    pub(in crate::restore) fn hidden_restrictions(
        &self,
        states: &StateComparison<'_>,
        revocations: &Revocations,
    ) -> Result<Vec<Restriction>, AbortError> {
        let excluded = &revocations.excluded_authors;
        let reapplied = reapplied_removals(states.last_state, revocations)?;
        let mut restrictions = Vec::new();
        for ((realm, subject, _), history) in &self.0 {
            let (heading, cause, hidden): (_, _, Vec<_>) = if subject_exists(states.last_state, realm, subject)? {
                let earlier = history.iter().rev().skip_while(|(author, _)| !excluded.contains(author));
                let by_others = earlier.filter(|(author, _)| !excluded.contains(author));
                (EXCLUDED_HEADING, "a left-out author may have undone", by_others.map(|(_, change)| change).collect())
            } else {
                (DELETED_HEADING, "before the deletion", history.iter().map(|(_, change)| change).collect())
            };
            let is_reapplied = |group| reapplied.contains(&(realm.clone(), subject.clone(), group));
            let reverted =
                hidden.into_iter().filter(|change| !(change.is_removal && change.group.is_some_and(is_reapplied)));
            for (description, change) in
                reverted.map(|change| (&change.description, change)).collect::<BTreeMap<_, _>>()
            {
                let line = format!("{cause}: {description}");
                let reduction = match subject {
                    RevocationTarget::User(id) => {
                        AccessReduction::for_user(*id, line).with_scope(change.extract_scope(states, realm, *id)?)
                    }
                    RevocationTarget::Client(id) => AccessReduction::new(format!("client {id}: {line}")),
                    _ => AccessReduction::new(line),
                };
                restrictions.extend(states.build_restriction(Some(realm), heading, reduction)?);
            }
        }
        // The preview groups neighbouring lines by their heading, and other excluded changes precede these.
        restrictions.sort_by_key(|restriction| restriction.table == DELETED_HEADING);
        Ok(restrictions)
    }
}
