//! Events and notifications: the audit chains, counts of rejected attempts, daily usage statistics, event subscriptions
//! and the outbox.

pub mod audit;
pub(crate) mod event;
pub mod stats;
pub mod outbox;
pub mod subscription;
pub mod rejection;
pub mod schedule;
