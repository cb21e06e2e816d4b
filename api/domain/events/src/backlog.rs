//! The events that are waiting for delivery to a subscription, and the content of a delivered event.

use raft_store_core::{AbortError, AuditChain, View};
use serde_json::Value;
use woad_authorization::{AuthorizationResult, find};
use woad_identity::access::Permission;
use woad_identity::events::audit;
use woad_identity::{Caller, RealmId};

use super::published_event::PublishedEvent;
use super::subscription::{self, SubscriptionKind};

/// The number of events after a webhook's position that are compared with its filter.
const MAX_EXAMINED: usize = 500;

/// An event that a webhook has not accepted yet.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct QueuedEvent {
    /// The event's position in the audit log.
    pub position: u64,
    /// The event's name.
    pub name: String,
    /// The time of the event, in milliseconds since 1970.
    pub occurred_ms: u64,
}

/// The undelivered events of a subscription.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Backlog {
    /// The next events, oldest first. They are listed only for a webhook, and for callers who may read the audit log.
    pub events: Vec<QueuedEvent>,
    /// Whether `events` lists all waiting events.
    pub is_complete: bool,
    /// The time of the first of the current failures, in milliseconds since 1970.
    pub failing_since_ms: Option<u64>,
}

fn read_events(view: &View<'_>, realm: &RealmId, first: u64, limit: usize) -> Result<Vec<PublishedEvent>, AbortError> {
    let mut events = view.audit_events(realm.as_str(), first, limit)?;
    audit::fill_redacted_bodies(view, &AuditChain::Realm(realm.as_str().to_owned()), &mut events)?;
    Ok(events.iter().map(PublishedEvent::from_stored).collect())
}

/// Reads the start of a subscription's backlog.
pub fn read_backlog(view: &View<'_>, realm: &RealmId, id: &str, caller: &Caller) -> AuthorizationResult<Backlog> {
    find::authorize(view, realm, caller, Permission::ReadRealm)?;
    let stored = subscription::load(view, realm, id)?;
    let cursor = subscription::load_cursor(view, realm, id)?.row;
    let rejecting_since_ms = cursor.rejection_streak.map(|streak| streak.since_ms);
    let failing_since_ms = Some(cursor.failing_since_ms).filter(|ms| *ms != 0).or(rejecting_since_ms);
    let is_webhook = stored.row.kind == SubscriptionKind::Webhook.name();
    if !is_webhook || !find::has_permission(view, realm, caller, Permission::ReadAudit)? {
        return Ok(Backlog { failing_since_ms, ..Backlog::default() });
    }
    let examined = read_events(view, realm, cursor.position + 1, MAX_EXAMINED)?;
    let is_complete = examined.len() < MAX_EXAMINED;
    let events = examined
        .into_iter()
        .filter(|event| event.is_sent_to(&stored))
        .map(|event| QueuedEvent { position: event.position, name: event.name, occurred_ms: event.timestamp.0 })
        .collect();
    Ok(Backlog { events, is_complete, failing_since_ms })
}

/// Returns the body that webhooks receive for the event with this position and name, unless it was pruned or erased.
pub fn find_webhook_body(
    view: &View<'_>,
    realm: &RealmId,
    position: u64,
    name: &str,
    caller: &Caller,
) -> AuthorizationResult<Option<Value>> {
    find::authorize(view, realm, caller, Permission::ReadAudit)?;
    let event = read_events(view, realm, position, 1)?.pop();
    Ok(event.filter(|event| event.position == position && event.name == name).map(|event| event.to_webhook_body(realm)))
}
