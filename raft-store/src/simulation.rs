//! Runs a member inside a simulation: the store's real logic, with a disk that loses unsynced writes, a network without
//! certificates, clocks and randomness provided by the simulator, and no threads.
//!
//! Everything runs on the runtime that opens the member. None of this is compiled into production builds.

mod damage;
mod inspect;
mod member;
mod runtime;

pub use crate::disk::FakeDisk;
pub(crate) use damage::corrupt_run_if_requested;
pub use damage::{corrupt_next_run, corrupted_run_count};
pub use inspect::{LogPosition, RaftStatus};
pub use member::{SimulatedNodeParts, SyncLatencyFn, admit, init, join, start};
pub use runtime::{SeededRuntime, seed};
