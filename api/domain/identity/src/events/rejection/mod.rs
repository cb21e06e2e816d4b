//! Rejected attempts in the audit chains, which are counted rather than logged one by one.
//!
//! A rejected attempt writes nothing of its own, or an attacker could fill the log. Each node counts, and in every
//! interval writes one event per chain with the counts by kind, subject and network. A chain's batches carry the node,
//! its run (one lifetime of its process) and a consecutive number, so that a gap is visible; the last batch of a run is
//! marked as such. A crash loses the batch that was being counted, at most one interval, and shows as a run without a
//! last batch.

mod counter;
mod denial_source;
mod kind;
mod write;

pub(crate) use counter::source_network;
pub use counter::{
    FlushKind, MAX_CHAINS, MAX_ORIGINS, MAX_SUBJECT_CHARS, ProcessRun, RejectionBatch, RejectionCounter,
    RejectionOrigin,
};
pub use denial_source::DenialSource;
pub use kind::RejectionKind;
pub use write::{RejectionBatches, write_batch};
