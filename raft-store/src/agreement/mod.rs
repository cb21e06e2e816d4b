//! Compares the state hashes of all replicas, which also scrubs each replica's storage (docs/internals/store.md, rule
//! 23).
//!
//! A *round* is a log entry that tells every node to hash its state at that index. Apply pauses there while the node
//! takes a snapshot of exactly that index. The node then reads the whole snapshot in the background, verifying
//! checksums, and reports the hash in a log entry of its own. A node that is in the minority, or cannot read its state,
//! quarantines itself; a leader transfers leadership first. If no digest has a majority, every node raises an alarm and
//! none is quarantined, because the correct state is unknown. A node that restarts during a round does not report.

mod hasher;
mod metrics;
mod quarantine;
mod rows;
mod tasks;

pub(crate) use hasher::{HashReport, NoopPacer, Pacer, StateHasher};
pub(crate) use metrics::AgreementMetrics;
pub(crate) use quarantine::Quarantine;
pub(crate) use rows::{TABLES, begin_round, is_round_start, load_status};
pub(crate) use tasks::{AgreementTasks, request_round};
