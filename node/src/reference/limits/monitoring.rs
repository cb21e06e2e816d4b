//! Limits on consistency checks and the audit log.

use raft_store_core::agreement::{ROUND_INTERVAL_MS, ROUND_TIMEOUT_MS};
use raft_store_core::audit::MAX_PRUNED;
use woad_identity::events::{audit, rejection};

use super::LimitRow;
use super::units::{format_duration, format_millis};

pub(super) fn list_limits() -> Vec<LimitRow> {
    vec![
        (
            "Interval between replica consistency checks",
            format_millis(ROUND_INTERVAL_MS),
            "the longest time that corruption goes undetected",
        ),
        (
            "Time to wait for the responses to a consistency check",
            format_millis(ROUND_TIMEOUT_MS),
            "each node reads its whole state",
        ),
        (
            "Interval between batches of rejected operations",
            format_duration(crate::rejection_audit::BATCH_INTERVAL),
            "a crash loses at most one interval's records",
        ),
        (
            "Distinct subjects and networks per batch of rejected operations",
            rejection::MAX_ORIGINS.to_string(),
            "an attack must not fill the audit log; further rejections are counted only by kind",
        ),
        (
            "Audit logs for which a node counts rejected operations at the same time",
            rejection::MAX_CHAINS.to_string(),
            "bounds memory",
        ),
        (
            "Characters recorded of a rejected operation's subject",
            rejection::MAX_SUBJECT_CHARS.to_string(),
            "bounds memory and log size",
        ),
        (
            "Audit events between signed checkpoints",
            audit::CHECKPOINT_AFTER_EVENTS.to_string(),
            "bounds what could be rewritten undetected",
        ),
        (
            "Time between signed audit checkpoints",
            format_millis(audit::CHECKPOINT_AFTER_MS),
            "signing adds at most one log entry per minute",
        ),
        (
            "Audit events examined per search request",
            audit::MAX_SCANNED.to_string(),
            "the response gives the position at which to continue",
        ),
        (
            "Audit events pruned at a time",
            MAX_PRUNED.to_string(),
            "each event is deleted individually when the log entry is applied",
        ),
        (
            "Audit events per archived part",
            audit::archive::MAX_PART_EVENTS.to_string(),
            "a part is read and rewritten as a whole",
        ),
        (
            "Stored events of one audit log from which `cluster doctor` advises archiving",
            audit::archive::LARGE_CHAIN_EVENTS.to_string(),
            "every node, snapshot and backup holds them",
        ),
        (
            "Maximum retention of audit events",
            format!("{} days", audit::MAX_KEEP_DAYS),
            "anything longer is effectively indefinite",
        ),
    ]
}
