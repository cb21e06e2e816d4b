//! Events for other systems: webhooks, Shared Signals, and people for SCIM services.
//!
//! A realm's audit chain has every change in the order of the log, so nothing is written twice: each *receiver* has a bookmark in it.
//! The node that leads reads on from there, sends, and then moves the bookmark. So an event arrives at least once, and never before
//! one that came earlier has arrived.

#![expect(clippy::missing_errors_doc, reason = "functions fail as those of woad-authorization do")]

mod message;
mod progress;
mod receiver;
pub mod scim;
mod signal;
mod told;

#[cfg(test)]
#[path = "../../authorization/src/testing.rs"]
#[expect(dead_code, reason = "the fixture is shared with woad-authorization")]
mod testing;
#[cfg(test)]
mod tests;

pub use message::EVENTS_AT_ONCE;
pub use progress::{Attempt, Key, Target, advance, due};
pub use receiver::{Kind, ReceiverFields, ReceiverView, Resume, delete, list, set, switch_off, switch_on};
pub use told::{Message, Told};
