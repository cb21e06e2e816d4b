//! All transaction limits, with their rationale (docs/internals/store.md, rules 4, 5 and 8).

use std::time::Duration;

/// Maximum number of guards per transaction, which bounds the reads needed to apply its log entry. Larger work must
/// run as a job.
pub const MAX_GUARDS: usize = 1024;
/// Maximum number of mutations per transaction, which bounds the writes needed to apply its log entry. Larger work
/// must run as a job.
pub const MAX_MUTATIONS: usize = 1024;
/// Maximum size of an encoded entry, in bytes. It must fit in one append message.
pub const MAX_ENTRY_BYTES: usize = 1024 * 1024;
/// Maximum number of times a conflicting transaction is re-evaluated.
pub const MAX_RETRIES: u32 = 8;
/// The time limit of a request that specifies no deadline.
pub const DEFAULT_DEADLINE: Duration = Duration::from_secs(5);
/// The most distant deadline that the leader accepts. This bounds how long outcomes must be kept.
pub const MAX_DEADLINE_MS: u64 = 30_000;
/// An outcome is purged once its entry's timestamp is this far behind cluster time. The value exceeds the longest
/// deadline plus the time that a resend can be in flight.
pub const OUTCOME_RETENTION_MS: u64 = 90_000;
/// The number of outcomes purged together. This bounds the work of one entry after an idle period, and combines many
/// deletions into one range deletion: one range deletion per entry would slow down every read of the column family.
pub const OUTCOME_PURGE_STEP: usize = 256;
/// Maximum number of attempts in flight per node.
pub const MAX_IN_FLIGHT: usize = 256;
/// Maximum number of requests per node that wait to start an attempt, about two seconds' worth. Further requests are
/// rejected immediately.
pub const MAX_WAITING_WRITES: usize = 1024;
/// Maximum number of reads per node that wait for a quorum (`ReadIndex`). Further reads are rejected immediately.
pub const MAX_WAITING_READS: usize = 4096;
/// Maximum number of records that one sweep transaction removes. It removes fewer if their keys would make the entry
/// too large.
pub const SWEEP_STEP: usize = 256;
