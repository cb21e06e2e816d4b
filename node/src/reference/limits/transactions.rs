//! Limits on transactions.

use raft_store_core::limits as store;

use super::LimitRow;
use super::units::{format_bytes, format_duration, format_millis};

pub(super) fn list_limits() -> Vec<LimitRow> {
    vec![
        (
            "Guards (conflict checks) per transaction",
            store::MAX_GUARDS.to_string(),
            "bounds the reads needed to apply a transaction",
        ),
        (
            "Mutations per transaction",
            store::MAX_MUTATIONS.to_string(),
            "bounds the writes needed to apply a transaction",
        ),
        (
            "Size of a transaction",
            format_bytes(store::MAX_ENTRY_BYTES),
            "a transaction must fit in one Raft append message",
        ),
        (
            "Transaction retries after conflicts",
            store::MAX_RETRIES.to_string(),
            "stops endless retries on a contended record; the response is then 503",
        ),
        (
            "Default deadline of a store request",
            format_duration(store::DEFAULT_DEADLINE),
            "callers time out after about this long",
        ),
        (
            "Longest deadline that the leader accepts",
            format_millis(store::MAX_DEADLINE_MS),
            "bounds how long transaction outcomes must be retained",
        ),
        (
            "Retention of transaction outcomes",
            format_millis(store::OUTCOME_RETENTION_MS),
            "exceeds the longest deadline plus the time that a resent attempt can be in transit",
        ),
        (
            "Transaction outcomes purged at a time",
            store::OUTCOME_PURGE_STEP.to_string(),
            "bounds the work of applying one log entry after an idle period",
        ),
        (
            "Write attempts in progress per node",
            store::MAX_IN_FLIGHT.to_string(),
            "beyond this, latency grows but throughput does not",
        ),
        (
            "Requests waiting to write per node",
            store::MAX_WAITING_WRITES.to_string(),
            "waiting requests use memory; further ones get 503",
        ),
        (
            "Reads waiting for a quorum per node",
            store::MAX_WAITING_READS.to_string(),
            "waiting requests use memory; further ones get 503",
        ),
        (
            "Expired records deleted per transaction",
            store::SWEEP_STEP.to_string(),
            "lets other transactions run in between",
        ),
    ]
}

#[cfg(test)]
mod tests {
    #[test]
    fn no_limit_of_the_store_is_missing() {
        let source = include_str!("../../../../raft-store/core/src/limits.rs");
        let constants = source.lines().filter(|line| line.starts_with("pub const")).count();
        assert_eq!(super::list_limits().len(), constants);
    }
}
