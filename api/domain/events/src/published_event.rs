//! The published form of an audit event. It contains IDs and role names, but never users' names or secrets.

use raft_store_core::audit::StoredEvent;
use raft_store_core::{StoredRecord, Timestamp};
use serde_json::{Map, Value, json};
use woad_authorization::time::format_timestamp;
use woad_identity::RealmId;
use woad_identity::events::audit::AuditEventBody;
use woad_identity::events::subscription::Subscriptions;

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

    /// Returns whether a webhook receives this event.
    pub(super) fn is_sent_to(&self, webhook: &StoredRecord<Subscriptions>) -> bool {
        let filters = &webhook.row.events;
        let matches_filter =
            |name: &String| if name.ends_with('.') { self.name.starts_with(name) } else { self.name == *name };
        match self.name.as_str() {
            "" => false,
            LOST_EVENT | RESTORE_EVENT => true,
            TEST_EVENT => self.object == webhook.key.1,
            _ => filters.is_empty() || filters.iter().any(matches_filter),
        }
    }

    pub(super) fn to_webhook_body(&self, realm: &RealmId) -> Value {
        let mut data = Map::new();
        data.insert("realm".to_owned(), realm.as_str().into());
        data.insert("position".to_owned(), self.position.into());
        data.insert("object".to_owned(), self.object.as_str().into());
        data.insert("actor".to_owned(), self.actor.clone());
        data.extend(self.details.clone());
        json!({ "type": self.name, "timestamp": format_timestamp(self.timestamp.0), "data": data })
    }

    pub(super) fn detail(&self, name: &str) -> &str {
        self.details.get(name).and_then(Value::as_str).unwrap_or_default()
    }
}
