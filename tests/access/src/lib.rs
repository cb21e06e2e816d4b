//! The access simulator: a seeded, model-based test of the identity domain on an in-memory store.
//!
//! [`run_seed`] generates a [`Script`] of changes by every kind of actor, and checks each step against a model of the
//! access rules. [`shrink()`] reduces a failing script, and [`replay`] runs one. `docs/internals/access-simulator.md`
//! describes the checks and how to add an operation.

mod checks;
mod generator;
mod model;
mod operations;
mod outcome;
mod script;
mod shrink;
mod simulation;
mod statistics;
mod world;

pub use outcome::Violation;
pub use script::Script;
pub use shrink::shrink;
pub use simulation::{DEFAULT_STEPS, Failure, SequenceReport, replay, run_seed};
pub use statistics::Statistics;
