//! Audit chains: searching them, their events as lines of the log, their checkpoints, and how long their tails are kept
//! (store.md 24).
//!
//! Every thousand events, or a minute after one, the leader signs the head of a chain with a key that does nothing else.
//! Whoever has such a checkpoint can tell whether what was before it has been rewritten. What is older than a chain's
//! retention is pruned behind a checkpoint of its own.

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
