//! Delivers events to other systems: webhooks, Shared Signals streams and SCIM targets.
//!
//! A realm's audit chain contains every change in log order, so nothing is written twice: each *subscription* has a
//! cursor into the chain. The leader reads from the cursor, sends the events, and then advances the cursor. An event is
//! therefore delivered at least once, and never before an earlier event has been delivered or rejected.
//!
//! This crate decides what to send and records the outcome. The job in `node/src/jobs/subscriptions` does the sending.

#![expect(clippy::missing_errors_doc, reason = "functions fail as those of woad-authorization do")]

mod backlog;
mod delivery;
mod delivery_log;
mod message;
mod published_event;
pub mod scim;
mod scim_settings;
mod shared_signals;
mod subscription;
mod subscription_view;

#[cfg(test)]
#[path = "../../authorization/src/testing.rs"]
#[expect(dead_code, reason = "the fixture is shared with woad-authorization")]
mod testing;
#[cfg(test)]
mod tests;

pub use backlog::{Backlog, QueuedEvent, find_webhook_body, read_backlog};
pub use delivery::{DeliveryAttempt, DeliveryTarget, SubscriptionKey, list_due, record_attempt};
pub use delivery_log::{DeliveryResult, DeliveryView, list_deliveries};
pub use message::EVENT_BATCH_SIZE;
pub use published_event::{DeliveryMessage, PublishedEvent};
pub use scim_settings::ScimSettings;
pub use subscription::{
    EnableSubscriptionRequest, SetSubscriptionRequest, SubscriptionKind, delete, disable, enable, replay, request_test,
    set,
};
pub use subscription_view::{SubscriptionView, find_revision, list};
