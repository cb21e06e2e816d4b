//! Runs a member inside a simulation: the store's real logic, with a disk that loses unsynced writes, a network without
//! certificates, clocks and randomness provided by the simulator, and no threads.
//!
//! Everything runs on the runtime that opens the member. None of this is compiled into production builds.

mod damage;
mod look;
mod member;
mod runtime;

pub use crate::disk::FakeDisk;
pub(crate) use damage::damage;
pub use damage::{damage_next_run, damaged_runs};
pub use look::{Look, Position};
pub use member::{Flush, Parts, admit, init, join, start};
pub use runtime::{SeededRuntime, seed};
