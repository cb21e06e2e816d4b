//! The log of recent deliveries to a webhook or Shared Signals stream, and the list of events that it has rejected.

use std::time::Duration;

use raft_store_core::{AbortError, Read as _, StoredRecord, Table as _, Tx, View};
use schemars::JsonSchema;
use serde::Serialize;
use woad_authorization::{AuthorizationResult, find};
use woad_identity::access::Permission;
use woad_identity::events::delivery_log::{Delivery, RecentDeliveries, RejectedEvents};
use woad_identity::events::subscription::{Subscriptions, provisioning_key};
use woad_identity::{Caller, RealmId};

use super::published_event::{PublishedEvent, TEST_EVENT};

/// The number of deliveries that are kept for each subscription.
const KEPT_DELIVERIES: u64 = 100;
/// Maximum number of characters to store from an endpoint's response.
const MAX_RESPONSE_CHARS: usize = 200;

/// Shortens an endpoint's response for storage.
pub(super) fn shorten_response(response: &str) -> String {
    woad_identity::text::to_single_line(response, MAX_RESPONSE_CHARS)
}

/// The result of sending one event.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DeliveryResult {
    /// The endpoint accepted the event.
    Accepted,
    /// The endpoint rejected this event, and delivery continues with the next one.
    Rejected,
    /// The endpoint failed, and the event will be sent again.
    Failed,
}

impl DeliveryResult {
    const fn name(self) -> &'static str {
        match self {
            Self::Accepted => "accepted",
            Self::Rejected => "rejected",
            Self::Failed => "failed",
        }
    }

    /// Builds the log entry for an event with this result.
    #[must_use]
    pub fn to_entry(self, event: &PublishedEvent, response: &str, duration: Duration) -> Delivery {
        Delivery {
            sent_ms: 0,
            position: event.position,
            event: event.name.clone(),
            result: self.name().to_owned(),
            response: shorten_response(response),
            duration_ms: u64::try_from(duration.as_millis()).unwrap_or(u64::MAX),
        }
    }
}

/// Appends entries to a subscription's log after the one with `last_number`. Returns the new last number.
pub(super) fn append(
    tx: &mut Tx<'_>,
    subscription: &StoredRecord<Subscriptions>,
    mut last_number: u64,
    entries: &[Delivery],
) -> Result<u64, AbortError> {
    let key = |number| (subscription.key.0.clone(), provisioning_key(subscription), number);
    for entry in entries {
        let entry = Delivery { sent_ms: tx.now().0, ..entry.clone() };
        // No `put` can fail with `DuplicateKeyError`: the tables have no unique index.
        if entry.result == DeliveryResult::Rejected.name() && entry.event != TEST_EVENT {
            let _ = tx.put::<RejectedEvents>(key(entry.position), entry.clone())?;
        } else if entry.result == DeliveryResult::Accepted.name()
            && tx.get::<RejectedEvents>(&key(entry.position))?.is_some_and(|rejected| rejected.row.event == entry.event)
        {
            tx.delete::<RejectedEvents>(&key(entry.position))?;
        }
        last_number += 1;
        let _ = tx.put::<RecentDeliveries>(key(last_number), entry)?;
        tx.delete::<RecentDeliveries>(&key(last_number.saturating_sub(KEPT_DELIVERIES)))?;
    }
    Ok(last_number)
}

/// One attempt to deliver an event.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct DeliveryView {
    /// The attempt's sequence number within its subscription.
    pub number: u64,
    /// The time of the attempt, in milliseconds since 1970.
    pub sent_ms: u64,
    /// The event's position in the audit log.
    pub position: u64,
    /// The event's name.
    pub event: String,
    /// `accepted`, `rejected` (delivery continues with the next event) or `failed` (the event is sent again).
    pub result: String,
    /// The endpoint's response, or the reason why there was none.
    pub response: String,
    /// How long the request took, in milliseconds.
    pub milliseconds: u64,
}

/// Lists a subscription's recent deliveries, newest first.
pub fn list_deliveries(
    view: &View<'_>,
    realm: &RealmId,
    id: &str,
    caller: &Caller,
) -> AuthorizationResult<Vec<DeliveryView>> {
    find::authorize(view, realm, caller, Permission::ReadRealm)?;
    let subscription = super::subscription::load(view, realm, id)?;
    if view.level() < RecentDeliveries::SINCE {
        return Ok(Vec::new());
    }
    let entries = view.scan::<RecentDeliveries>(&(realm.clone(), provisioning_key(&subscription)), None, usize::MAX)?;
    let to_view = |entry: StoredRecord<RecentDeliveries>| {
        let Delivery { sent_ms, position, event, result, response, duration_ms } = entry.row;
        DeliveryView { number: entry.key.2, sent_ms, position, event, result, response, milliseconds: duration_ms }
    };
    Ok(entries.into_iter().rev().map(to_view).collect())
}
