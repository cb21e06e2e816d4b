//! The published form of an audit event. It contains IDs and role names, but never users' names or secrets.

use raft_store_core::Timestamp;
use raft_store_core::audit::StoredEvent;
use serde_json::{Map, Value, json};
use woad_identity::events::audit::AuditEventBody;

/// The event details that are published.
const PUBLISHED_DETAILS: [&str; 12] = [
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
pub(super) const LOST_EVENT: &str = "events.lost";
/// The name of the event that reports that a restore has undone the events after `point_ms`. Every webhook receives it,
/// regardless of its event filter.
pub(super) const RESTORE_EVENT: &str = "realm.restore";
/// The name of the event that only the webhook under test receives, regardless of its event filter.
pub(super) const TEST_EVENT: &str = "receiver.test";

/// An event of a realm's audit chain, as it is published to subscriptions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PublishedEvent {
    /// The event's number in the chain.
    pub position: u64,
    /// The position of a subscription after this event is delivered. It is lower if another event follows for the same
    /// position.
    pub resume_after: u64,
    /// The event ID. It is the same for every attempt and unique to the event, even after a restore has reused
    /// positions.
    pub(super) id: String,
    pub(super) timestamp: Timestamp,
    /// The event name; empty if the event was erased.
    pub(super) name: String,
    pub(super) object: String,
    pub(super) actor: Value,
    pub(super) details: Map<String, Value>,
}

/// The content of a POST request that delivers an event.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeliveryMessage {
    /// The value of the `webhook-id` header.
    pub id: String,
    /// The media type of the body.
    pub media_type: &'static str,
    /// The request body.
    pub body: String,
}

impl PublishedEvent {
    pub(super) fn from_stored(event: &StoredEvent) -> Self {
        let position = event.number;
        let timestamp = event.timestamp;
        let id = format!("evt_{}_{}", event.index.0, event.number);
        let empty = Self {
            position,
            resume_after: position,
            id,
            timestamp,
            name: String::new(),
            object: String::new(),
            actor: Value::Null,
            details: Map::new(),
        };
        let Ok(AuditEventBody { event_name, actor, object, changes, .. }) = serde_json::from_slice(&event.body) else {
            return empty;
        };
        // An operator's ID is a name, so it is not published.
        let id = matches!(&*actor.kind, "user" | "client").then_some(&actor.id);
        let details =
            PUBLISHED_DETAILS.iter().filter_map(|name| Some(((*name).to_owned(), changes.get(name)?.clone())));
        let actor = json!({ "kind": actor.kind, "id": id });
        Self { name: event_name.into_owned(), object: object.into_owned(), actor, details: details.collect(), ..empty }
    }

    /// Returns whether this is a test event, which is never sent twice.
    #[must_use]
    pub fn is_test(&self) -> bool {
        self.name == TEST_EVENT
    }

    pub(super) fn detail(&self, name: &str) -> &str {
        self.details.get(name).and_then(Value::as_str).unwrap_or_default()
    }
}
