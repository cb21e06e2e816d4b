//! Turns a closure into a committed transaction on the origin: the node that received the request.
//!
//! ```text
//! transact ── evaluate on a local snapshot ── settle ── forward to the leader ── proposer ── Raft
//!     ▲                                          │                                            │
//!     └────── conflict: wait, run again ─────────┴──────────── outcome from own apply ◄───────┘
//! ```

mod backend;
mod disk_admission;
mod forward;
mod freshness;
mod internal_store;
mod leader_reads;
mod leader_time;
mod proposer;
mod queues;
mod read_index;
mod settle;
mod stamper;

pub(crate) use backend::Origin;
pub(crate) use disk_admission::DiskAdmission;
pub(crate) use forward::Forwarder;
pub(crate) use freshness::Freshness;
pub(crate) use internal_store::InternalStore;
pub(crate) use leader_reads::LeaderReads;
pub(crate) use leader_time::LeaderTime;
pub(crate) use proposer::{ProposalRefused, Proposed, Proposer};
pub(crate) use read_index::ReadIndex;
pub(crate) use stamper::Offsets;
