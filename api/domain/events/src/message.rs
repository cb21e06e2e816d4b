//! Reads the next events from the audit chain and builds the requests that deliver them.

use raft_store_core::{AbortError, AuditChain, Read as _, View};
use serde_json::{Map, Value, json};
use woad_identity::UserId;
use woad_identity::events::audit;
use woad_identity::lifecycle::erasure;
use woad_identity::tokens::keys::KeyCache;

use super::delivery::DeliveryTarget;
use super::published_event::{DeliveryMessage, LOST_EVENT, PublishedEvent};
use super::shared_signals;
use super::subscription::SubscriptionKind;

/// The number of events to read at a time.
pub const EVENT_BATCH_SIZE: usize = 100;

impl DeliveryTarget {
    /// Reads the next events after the subscription's cursor.
    pub fn read_events(&self, view: &View<'_>) -> Result<Vec<PublishedEvent>, AbortError> {
        self.read_events_after(view, self.cursor.position)
    }

    /// Reads the next events after a position.
    pub fn read_events_after(&self, view: &View<'_>, position: u64) -> Result<Vec<PublishedEvent>, AbortError> {
        let chain = self.realm.key.as_str();
        let pruned = view.audit_base(chain)?.head.count;
        if position < pruned {
            let details = Map::from_iter([("from".to_owned(), json!(position + 1))]);
            let id = format!("evt_lost_{position}_{pruned}");
            let name = LOST_EVENT.to_owned();
            return Ok(vec![PublishedEvent {
                position: pruned,
                resume_after: pruned,
                id,
                timestamp: view.now(),
                name,
                object: String::new(),
                actor: Value::Null,
                details,
            }]);
        }
        let mut events = view.audit_events(chain, position + 1, EVENT_BATCH_SIZE)?;
        audit::fill_redacted_bodies(view, &AuditChain::Realm(chain.to_owned()), &mut events)?;
        let mut messages = Vec::new();
        for event in events.iter().map(PublishedEvent::from_stored) {
            messages.extend(self.deletion_before_erasure(view, &event)?);
            messages.push(event);
        }
        Ok(messages)
    }

    /// Returns the `user.delete` event that precedes an erasure, with the user ID that subscribers know. The audit log
    /// contains only the pseudonym.
    fn deletion_before_erasure(
        &self,
        view: &View<'_>,
        event: &PublishedEvent,
    ) -> Result<Option<PublishedEvent>, AbortError> {
        let ("user.erase", Ok(pseudonym)) = (event.name.as_str(), UserId::parse(&event.object)) else {
            return Ok(None);
        };
        Ok(erasure::load_original_id(view, &self.realm.key, pseudonym)?.map(|user| PublishedEvent {
            resume_after: event.position - 1,
            id: format!("{}_delete", event.id),
            name: "user.delete".to_owned(),
            object: user.to_string(),
            ..event.clone()
        }))
    }

    /// Builds the message that a webhook or Shared Signals stream receives for an event, or `None` if it receives
    /// nothing. The inner error explains why no message can be built.
    pub fn build_message(
        &self,
        view: &View<'_>,
        keys: &KeyCache,
        event: &PublishedEvent,
    ) -> Result<Result<Option<DeliveryMessage>, &'static str>, AbortError> {
        if self.kind == SubscriptionKind::Ssf {
            return shared_signals::build_message(view, keys, self, event);
        }
        if !event.is_sent_to(&self.subscription) {
            return Ok(Ok(None));
        }
        let body = event.to_webhook_body(&self.realm.key).to_string();
        // The endpoint must apply this event again after the earlier ones, and not drop it as a duplicate.
        let suffix = if event.position == self.cursor.reordered_position { "_again" } else { "" };
        Ok(Ok(Some(DeliveryMessage { id: format!("{}{suffix}", event.id), media_type: "application/json", body })))
    }
}
