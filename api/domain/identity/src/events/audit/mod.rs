//! Audit chains: search, log lines, checkpoints and retention (store.md 24).
//!
//! Every thousand events, or a minute after a new event, the leader signs the head of a chain with a dedicated key. The
//! holder of such a checkpoint can detect whether earlier events have been rewritten. Events older than a chain's
//! retention are pruned behind a checkpoint of their own.

mod checkpoint;
mod line;
mod record;
mod remains;
mod retention;
mod search;

pub use checkpoint::{AFTER_EVENTS, AFTER_MS, Due, Signed, Step, due, new_key, sign, signed, store_key, write};
pub use line::{Line, lines};
pub use record::{AuditKeys, Checkpoints, Retentions};
pub use remains::{EventRemain, EventRemains, complete};
pub(crate) use remains::{erase_all, replace};
pub use retention::{MAX_KEEP_DAYS, erase, retain};
pub(crate) use search::of_chain;
pub(crate) use search::revision_before;
pub use search::{EventName, Found, MAX_LOOKED_AT, Search, UnknownEvent, in_cluster};

pub use crate::event::{Actor, Said};
