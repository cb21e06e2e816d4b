//! The index of each audit chain, by which the events about one user, group, role or IP address are found without
//! reading the others.
//!
//! The leader indexes a chain in blocks of [`BLOCK_SIZE`] events, from cluster level 4 on. Events outside the indexed
//! blocks are always read: the newest ones, the oldest ones while they are being pruned, and after an upgrade those
//! that the leader has not reached yet.

mod filter;
mod find;
mod maintain;
mod record;
mod term;

#[cfg(test)]
mod tests;

pub(super) use filter::{build_filter, may_contain_any};
pub use find::{EventBatch, EventQuery, count_unindexed, find_events};
pub(super) use maintain::{allow_pruning, first_indexed_event, guard_events, update_event};
pub use maintain::{is_index_step_due, run_index_step};
pub use record::{BLOCK_SIZE, IndexEntries, IndexedRanges};
pub(crate) use term::AUTHOR_FIELDS;
pub use term::AuditTerm;
