//! Writes an audit event when an account, a membership or a role starts or ends by the clock, so that event
//! subscriptions learn of it.
//!
//! Such a change needs no write, and an expired record disappears. So the leader keeps a schedule of the coming start
//! and end times. It reads all users and groups once, and then only those that audit events mention.
//!
//! A view as a user adds its own end to the schedule, so that the audit log has it even if the browser never returns.

mod cursor;
mod events;
mod record;

pub use cursor::ScheduleCursor;
pub(crate) use record::purge;
pub use record::{ScheduledEvent, ScheduledEvents, Transition};
