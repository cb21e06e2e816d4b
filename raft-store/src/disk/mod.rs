//! Storage: one RocksDB database with one write-ahead log for vote, Raft log and state, so that a crash leaves a prefix
//! of what was written (docs/internals/store.md, rule 15).

mod database;
mod empty_ranges;
#[cfg(test)]
mod empty_ranges_test;
mod engine;
#[cfg(test)]
mod engine_test;
mod entry_cache;
#[cfg(any(test, feature = "simulation"))]
mod fake;
mod kv;
mod local_volume;
mod lock;
mod log;
#[cfg(test)]
mod log_test;
mod monitor;
mod new_log;
mod open_failure;
mod range_read;
mod read_stats;
mod record_cache;
mod rewrite;
mod rocks;
mod sentinel;
mod sorted_run;
#[cfg(test)]
mod suite_test;
mod sync;
#[cfg(test)]
mod sync_test;
mod wal;

#[cfg(test)]
pub(crate) use database::Generation;
pub(crate) use database::{DATABASE_DIR, Database, LOG_FAMILY, OpenError};
pub(crate) use engine::{EngineReader, FamilySlot, SharedVolume, SortedRunWriter};
#[cfg(any(test, feature = "simulation"))]
pub use fake::FakeDisk;
pub(crate) use kv::StateView;
pub(crate) use local_volume::LocalVolume;
pub(crate) use lock::DataDirLock;
pub(crate) use log::LogStore;
pub(crate) use monitor::DiskMonitor;
pub use monitor::Watermarks;
pub(crate) use open_failure::{OpenFailure, classify_open_error, is_disk_error};
pub(crate) use read_stats::ReadStats;
pub(crate) use sentinel::Sentinel;
pub use sentinel::SentinelError;
pub(crate) use sync::{SyncStats, SyncThread};

pub(crate) use database::io_error;
