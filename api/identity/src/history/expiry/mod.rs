//! Writes an audit event when an account or a membership reaches its end time, so that event subscriptions learn of it.
//!
//! Access ends by the clock, without any write, and an expired membership's record disappears. So the leader keeps a schedule of
//! coming end times. It reads all users once, and then only those whom audit events mention.

mod cursor;
mod record;

pub use cursor::ExpiryCursor;
pub(crate) use record::purge;
pub use record::{ScheduledExpiries, ScheduledExpiry};
