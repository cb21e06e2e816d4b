//! Restrictions of users and clients that were deleted afterwards. The last state has no record to compare, so audit events report
//! them. They matter as soon as the deletion is left out, or the restored user or client is resumed.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{Abort, View};
use serde_json::Value;

use super::{Comparison, Narrowing, Restriction};
use crate::event::Said;
use crate::ids::{ClientId, GroupId, RealmId, UserId};
use crate::restore::withdrawal::Object;
use crate::{client, group, user};

/// The heading of these changes, in place of a table's name.
const HEADING: &str = "deleted users and clients";

/// Descriptions of the changes, for each deleted user or client.
#[derive(Clone, Debug, Default)]
pub(in crate::realms::restore) struct ChangesBeforeDeletion(BTreeMap<(RealmId, Object), BTreeSet<String>>);

/// The names of the fields that an update changed. Their values may be personal data.
fn changed_fields(event: &Said<'_>) -> String {
    // A user's event lists the names; a client's has them as keys.
    let names: Vec<&str> = match event.changes.get("fields").and_then(Value::as_array) {
        Some(names) => names.iter().filter_map(Value::as_str).collect(),
        None => event.changes.as_object().into_iter().flatten().map(|(name, _)| name.as_str()).collect(),
    };
    format!("changed: {}", names.join(", "))
}

/// The subject and the description of an event that may narrow access, and that is not repeated once its subject is deleted.
fn describe(past: &View<'_>, realm: &RealmId, event: &Said<'_>) -> Result<Option<(Object, String)>, Abort> {
    let of_user = |id: &str, change: String| Some((Object::User(UserId::parse(id).ok()?), change));
    Ok(match &*event.what {
        "client.update" => ClientId::parse(&event.object).ok().map(|id| (Object::Client(id), changed_fields(event))),
        "user.update" => of_user(&event.object, changed_fields(event)),
        "user.set_manager" => of_user(&event.object, "the identity source changed".to_owned()),
        "user.add_factor" | "user.remove_factor" | "user.use_recovery_code" => {
            of_user(&event.object, "second factors changed".to_owned())
        }
        what @ ("group.add_member" | "group.remove_member") => {
            let member = event.changes.get("user").and_then(Value::as_str).unwrap_or_default();
            let name = GroupId::parse(&event.object).ok().map(|id| group::full_name(past, realm, id)).transpose()?;
            let verb =
                if what == "group.remove_member" { "removed from" } else { "added to, or given other dates in," };
            name.flatten().and_then(|name| of_user(member, format!("{verb} {name}")))
        }
        _ => None,
    })
}

impl ChangesBeforeDeletion {
    /// Records an event if its subject exists at the restore point and not in the last state.
    pub(in crate::realms::restore) fn add(
        &mut self,
        past: &View<'_>,
        last: &View<'_>,
        realm: &RealmId,
        event: &Said<'_>,
    ) -> Result<(), Abort> {
        let Some((subject, change)) = describe(past, realm, event)? else { return Ok(()) };
        let exists = |view: &View<'_>| match &subject {
            Object::User(id) => user::get(view, realm, *id).map(|found| found.is_some()),
            Object::Client(id) => client::get(view, realm, id).map(|found| found.is_some()),
            _ => Ok(false),
        };
        if !exists(last)? && exists(past)? {
            self.0.entry((realm.clone(), subject)).or_default().insert(change);
        }
        Ok(())
    }

    /// One line for each change.
    pub(in crate::realms::restore) fn restrictions(&self, states: &Comparison<'_>) -> Result<Vec<Restriction>, Abort> {
        let mut found = Vec::new();
        for ((realm, subject), changes) in &self.0 {
            for change in changes {
                let narrowing = match subject {
                    Object::User(id) => Narrowing::of_user(*id, format!("before the deletion: {change}")),
                    client => Narrowing::new(format!("client {client}: before the deletion: {change}")),
                };
                found.extend(states.restriction(Some(realm), HEADING, narrowing)?);
            }
        }
        Ok(found)
    }
}
