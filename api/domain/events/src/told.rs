//! What may be told of an event. Ids and the names of roles, never what people are called, and no secrets.

use raft_store_core::Timestamp;
use raft_store_core::audit::StoredEvent;
use serde_json::{Map, Value, json};
use woad_identity::audit::Said;

/// The details of events that are passed on.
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
/// The name of the event that stands for those which retention has removed before they were sent.
pub(super) const LOST: &str = "events.lost";
/// The event that says that a restore has undone the events after `point_ms`. Every webhook gets it, whichever events it has chosen.
pub(super) const RESTORED: &str = "realm.restore";

/// An event of a realm's chain.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Told {
    /// Its number in the chain.
    pub position: u64,
    /// The position of a subscription after this event is delivered. It is lower if another event follows for the same position.
    pub resume_after: u64,
    /// The same at each attempt, and another for each event, also after a restore has given out positions again.
    pub(super) id: String,
    pub(super) at: Timestamp,
    /// Empty: it was erased.
    pub(super) what: String,
    pub(super) object: String,
    pub(super) actor: Value,
    pub(super) details: Map<String, Value>,
}

/// A POST request.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Message {
    /// For `webhook-id`.
    pub id: String,
    /// Its media type.
    pub media: &'static str,
    /// Its body.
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
        // Operators are known by name.
        let id = matches!(&*actor.kind, "user" | "client").then_some(&actor.id);
        let details = DETAILS.iter().filter_map(|name| Some(((*name).to_owned(), changes.get(name)?.clone())));
        let actor = json!({ "kind": actor.kind, "id": id });
        Self { what: what.into_owned(), object: object.into_owned(), actor, details: details.collect(), ..bare }
    }

    pub(super) fn detail(&self, name: &str) -> &str {
        self.details.get(name).and_then(Value::as_str).unwrap_or_default()
    }
}
