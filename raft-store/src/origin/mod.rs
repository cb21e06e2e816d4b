//! Turns a closure into a committed transaction on the origin: the node that received the request.
//!
//! ```text
//! transact ── evaluate on a local snapshot ── submit ── forward to the leader ── proposer ── Raft
//!     ▲                                          │                                            │
//!     └────── conflict: wait, run again ─────────┴──────────── outcome from own apply ◄───────┘
//! ```

mod backend;
mod clock_offsets;
mod conflict_queues;
mod disk_admission;
mod forward;
mod freshness;
mod internal_store;
mod leader_change;
mod leader_reads;
mod leader_time;
mod proposer;
mod read_index;
mod submit;

pub(crate) use backend::ReplicatedBackend;
pub(crate) use clock_offsets::ClockOffsets;
pub(crate) use disk_admission::DiskAdmission;
pub(crate) use forward::ProposalForwarder;
pub(crate) use freshness::FreshnessTracker;
pub(crate) use internal_store::InternalStore;
pub(crate) use leader_reads::LeaderReads;
pub(crate) use leader_time::LeaderClock;
pub(crate) use proposer::{IncomingProposal, ProposalRejection, Proposer};
pub(crate) use read_index::ReadIndexClient;
