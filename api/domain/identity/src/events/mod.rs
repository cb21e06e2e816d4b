//! Events and notifications: the audit chains, counts of rejected attempts, daily usage statistics, event subscriptions
//! and the outbox.

pub mod audit;
pub mod delivery_log;
pub(crate) mod event;
pub mod outbox;
pub mod rejection;
pub mod schedule;
pub mod stats;
pub mod subscription;
