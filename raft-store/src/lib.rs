//! The replicated, transactional store: raft-store-core on RocksDB and openraft, with nodes communicating over gRPC
//! with mutual TLS. It contains no identity logic.
//!
//! `docs/internals/store.md` lists its guarantees; module documentation cites those rules by number.

mod agreement;
pub mod backup;
mod cluster;
pub mod dial;
mod disk;
pub mod env;
mod fatal_error;
#[doc(hidden)]
pub mod fuzz;
pub mod limits;
mod machine;
mod manual_compaction;
pub mod metrics;
mod net;
mod origin;
#[cfg(feature = "simulation")]
pub mod simulation;
pub mod trust;

mod backfill;
mod background_tasks;
mod certificate_renewal;
mod clock;
mod convert;
mod disk_guard;
mod node;
#[cfg(test)]
#[path = "../../tests/src/ports.rs"]
#[expect(unreachable_pub, reason = "the file is shared with the end-to-end tests")]
mod ports;
pub mod recovery;
#[cfg(test)]
mod single_node;
mod tracked_tasks;
mod types;

/// Generated messages and services.
#[allow(
    missing_docs,
    unreachable_pub,
    clippy::all,
    clippy::pedantic,
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::indexing_slicing,
    reason = "generated code"
)]
pub mod proto {
    tonic::include_proto!("woad.peer.v1");
}

pub use disk::{SentinelError, Watermarks};
pub use disk_guard::DISK_HANG_TIMEOUT;
pub use fatal_error::FatalError;
pub use metrics::describe_metrics;
pub use node::{
    CompactionPolicy, DataDirState, Node, NodeOptions, REJOIN_ADVICE, StartError, init, inspect_data_dir, join,
    move_damaged_data, start,
};
pub use trust::RecoveryBundle;
