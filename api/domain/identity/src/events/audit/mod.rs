//! Audit chains: index, search, log lines, checkpoints, retention and archive (docs/internals/store.md).
//!
//! Every thousand events, or a minute after a new event, the leader signs the head of a chain with a dedicated key. The
//! holder of such a checkpoint can detect whether earlier events have been rewritten. Events older than a chain's
//! retention, and archived events, are pruned behind a checkpoint of their own.

pub mod archive;
mod checkpoint;
mod index;
mod log_line;
mod record;
mod redaction;
mod retention;
mod search;

pub use checkpoint::{
    CHECKPOINT_AFTER_EVENTS, CHECKPOINT_AFTER_MS, ChainVerificationInfo, CheckpointAction, CheckpointTask, apply_task,
    generate_key, load_verification_info, next_task, sign_head, store_key,
};
pub(crate) use index::AUTHOR_FIELDS;
pub use index::{
    AuditTerm, BLOCK_SIZE, EventBatch, EventQuery, IndexEntries, IndexedRanges, count_unindexed, find_events,
    is_index_step_due, run_index_step,
};
pub use log_line::{AuditLogLine, build_log_lines, list_realm_event_names};
pub use record::{AuditKeys, Checkpoints, Retentions};
pub use redaction::{RedactedEvent, RedactedEvents, fill_redacted_bodies};
pub(crate) use redaction::{erase_completely, redact};
pub use retention::{MAX_KEEP_DAYS, erase_event, set_retention};
pub(crate) use search::revision_before;
pub(crate) use search::search_chain;
pub use search::{
    ArchiveSearch, AuditFilter, AuditSearchPage, EventName, MAX_SCANNED, UnknownEventError, first_event_at,
    search_cluster,
};

pub use crate::events::event::{AuditActor, AuditEventBody};
