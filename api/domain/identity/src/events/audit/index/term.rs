//! The terms under which an audit event is indexed.
//!
//! An event's entries are removed by computing its terms again, so the terms and their hashes are part of the stored
//! format.

use std::collections::BTreeSet;
use std::net::IpAddr;

use aws_lc_rs::digest::{SHA256, digest};
use serde_json::Value;

use crate::events::event::AuditEventBody;
use crate::text::uuids::find_uuids;

/// The members of an event's details that hold the actor's name in human-readable form.
pub(crate) const AUTHOR_FIELDS: [&str; 2] = ["author", "left_out"];
/// The names, or prefixes of names, of the events that can define or delete a group, a role or a client.
const DEFINING_EVENTS: [&str; 5] = ["group.", "app_role.", "client.delete", "client.expire", "restore.repeat"];

/// The first bytes of the SHA-256 hash of a term.
pub(super) type TermHash = [u8; 8];
/// The term of the events that have too many terms to be indexed. Every search includes them.
pub(super) const UNINDEXED: TermHash = [0; 8];

/// A property by which audit events can be found.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum AuditTerm {
    /// The event contains this UUID in lower case, other than as its request's ID.
    Id(String),
    /// The request came from this IP address.
    Ip(IpAddr),
    /// The event counts rejected attempts from this network.
    Network(IpAddr),
    /// The event's details name the user with this user name as an author, in any letter case.
    Author(String),
    /// The event changes the group or application role with this ID or name, other than the group's members, or it
    /// deletes the client with this ID.
    Definition(String),
    /// The event assigns, revokes or includes the role with this name.
    Role(String),
    /// The event assigns, revokes or includes any role of the client with this ID.
    RoleOfClient(String),
    /// The event's body was erased completely.
    Erased,
}

impl AuditTerm {
    pub(super) fn hash(&self) -> TermHash {
        let text = match self {
            Self::Id(id) => format!("id {id}"),
            Self::Ip(ip) => format!("ip {ip}"),
            Self::Network(network) => format!("network {network}"),
            Self::Author(name) => format!("author {}", name.to_lowercase()),
            Self::Definition(object) => format!("definition {object}"),
            Self::Role(role) => format!("role {role}"),
            Self::RoleOfClient(client) => format!("role of client {client}"),
            Self::Erased => "erased".to_owned(),
        };
        digest(&SHA256, text.as_bytes()).as_ref().first_chunk().copied().unwrap_or_default()
    }
}

/// Returns the hashes of the terms of an event's original or redacted body.
pub(super) fn hash_terms(body: &[u8]) -> BTreeSet<TermHash> {
    if body.is_empty() {
        return BTreeSet::from([AuditTerm::Erased.hash()]);
    }
    let Ok(event) = serde_json::from_slice::<AuditEventBody<'_>>(body) else { return BTreeSet::from([UNINDEXED]) };
    let mut ids: Vec<&str> = find_uuids(body).collect();
    // The request's own ID differs in nearly every event, and is never searched for.
    if let Some(position) = ids.iter().position(|id| *id == event.request) {
        ids.swap_remove(position);
    }
    let mut terms: Vec<AuditTerm> = ids.into_iter().map(|id| AuditTerm::Id(id.to_owned())).collect();
    let list = |name: &str| event.changes.get(name).and_then(Value::as_array).into_iter().flatten();
    terms.extend(event.ip.map(AuditTerm::Ip));
    terms.extend(
        list("refused").filter_map(|count| count.get("network")?.as_str()?.parse().ok()).map(AuditTerm::Network),
    );
    for role in event.changes.get("role").into_iter().chain(list("includes")).filter_map(Value::as_str) {
        terms.push(AuditTerm::Role(role.to_owned()));
        // A client's role is named `client/role`, and only the client's ID can contain a slash.
        terms.extend(role.rsplit_once('/').map(|(client, _)| AuditTerm::RoleOfClient(client.to_owned())));
    }
    if DEFINING_EVENTS.iter().any(|name| event.event_name.starts_with(name)) && event.changes.get("user").is_none() {
        terms.push(AuditTerm::Definition(event.object.to_string()));
    }
    add_authors(&event.changes, "", &mut terms);
    terms.iter().map(AuditTerm::hash).collect()
}

fn add_authors(value: &Value, member: &str, terms: &mut Vec<AuditTerm>) {
    match value {
        Value::String(text) if AUTHOR_FIELDS.contains(&member) => {
            terms.push(AuditTerm::Author(text.strip_prefix("user ").unwrap_or(text).to_owned()));
        }
        Value::Array(items) => items.iter().for_each(|item| add_authors(item, member, terms)),
        Value::Object(members) => members.iter().for_each(|(name, child)| add_authors(child, name, terms)),
        _ => {}
    }
}
