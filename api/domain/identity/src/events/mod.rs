//! Events and notifications: the audit chains, counts of rejected attempts, daily usage statistics, event subscriptions
//! and the outbox.

pub mod audit;
pub(crate) mod event;
pub mod figures;
pub mod outbox;
pub mod receiver;
pub mod refusal;
pub mod schedule;
