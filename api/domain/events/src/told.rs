//! The published form of an audit event. It contains IDs and role names, but never users' names or secrets.

use raft_store_core::Timestamp;
use raft_store_core::audit::StoredEvent;
use serde_json::{Map, Value, json};
use woad_identity::audit::Said;

/// The event details that are published.
const DETAILS: [&str; 12] = [
    "user",
    "client",
    "role",
    "joined",
    "left",
    "parent",
    "session",
    "sid",
    "starts_ms",
    "ends_ms",
    "kind",
    "point_ms",
];
/// The name of the event that replaces events that were pruned before they could be delivered.
pub(super) const LOST: &str = "events.lost";
/// The name of the event that reports that a restore has undone the events after `point_ms`. Every webhook receives it,
/// regardless of its event filter.
pub(super) const RESTORED: &str = "realm.restore";

/// An event of a realm's audit chain, as it is published to subscriptions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Told {
    /// The event's number in the chain.
    pub position: u64,
    /// The position of a subscription after this event is delivered. It is lower if another event follows for the same position.
    pub resume_after: u64,
    /// The event ID. It is the same for every attempt and unique to the event, even after a restore has reused
    /// positions.
    pub(super) id: String,
    pub(super) at: Timestamp,
    /// The event name; empty if the event was erased.
    pub(super) what: String,
    pub(super) object: String,
    pub(super) actor: Value,
    pub(super) details: Map<String, Value>,
}

/// The content of a POST request that delivers an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// The value of the `webhook-id` header.
    pub id: String,
    /// The media type of the body.
    pub media: &'static str,
    /// The request body.
    pub body: String,
}

impl Told {
    pub(super) fn of(event: &StoredEvent) -> Self {
        let (position, at, id) = (event.number, event.stamp, format!("evt_{}_{}", event.index.0, event.number));
        let bare = Self {
            position,
            resume_after: position,
            id,
            at,
            what: String::new(),
            object: String::new(),
            actor: Value::Null,
            details: Map::new(),
        };
        let Ok(Said { what, actor, object, changes, .. }) = serde_json::from_slice(&event.body) else { return bare };
        // An operator's ID is a name, so it is not published.
        let id = matches!(&*actor.kind, "user" | "client").then_some(&actor.id);
        let details = DETAILS.iter().filter_map(|name| Some(((*name).to_owned(), changes.get(name)?.clone())));
        let actor = json!({ "kind": actor.kind, "id": id });
        Self { what: what.into_owned(), object: object.into_owned(), actor, details: details.collect(), ..bare }
    }

    pub(super) fn detail(&self, name: &str) -> &str {
        self.details.get(name).and_then(Value::as_str).unwrap_or_default()
    }
}
