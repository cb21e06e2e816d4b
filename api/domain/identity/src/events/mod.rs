//! What happened, and who is told of it: the audit chains, the refusals counted in them, the figures of each day, and the messages that
//! are sent.

pub mod audit;
pub(crate) mod event;
pub mod figures;
pub mod outbox;
pub mod receiver;
pub mod refusal;
pub mod schedule;
