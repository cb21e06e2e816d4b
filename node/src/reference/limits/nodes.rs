//! Limits on a node's readiness, shutdown and resources.

use std::time::Duration;

use woad_identity::clients::client::MAX_STALENESS_SECONDS;

use super::LimitRow;
use super::units::{format_duration, format_millis};
use crate::health::{MAX_APPLY_LAG, MAX_CLOCK_OFFSET_MS, MAX_QUORUM_AGE};
use crate::phase::DRAIN_TIMEOUT;
use crate::resources::{HARD_PERCENT, MIN_OPEN_FILES, SOFT_PERCENT};
use crate::runtime::OPERATIONS_CONNECTIONS;

pub(super) fn list_limits() -> Vec<LimitRow> {
    vec![
        (
            "Readiness: time since a quorum last responded",
            format_duration(MAX_QUORUM_AGE),
            "a partitioned node leaves the load balancer within 2 s",
        ),
        (
            "Readiness of a read replica: time since a quorum last responded",
            format_duration(raft_store::limits::READ_REPLICA_MAX_QUORUM_AGE),
            "a distant replica stays ready during a leader change",
        ),
        (
            "Readiness: committed entries not yet applied",
            MAX_APPLY_LAG.to_string(),
            "a node that is further behind would delay reads",
        ),
        (
            "Readiness: clock offset from the voters' median",
            format_millis(MAX_CLOCK_OFFSET_MS),
            "a larger offset would make token timestamps wrong",
        ),
        (
            "Maximum staleness that a client can accept",
            format_duration(Duration::from_secs(MAX_STALENESS_SECONDS.into())),
            "a revocation can be missed for this long",
        ),
        (
            "Time allowed for requests to finish at shutdown",
            format_duration(DRAIN_TIMEOUT),
            "the whole shutdown takes less than 3 s",
        ),
        (
            "Time that a disk flush may take before the process exits",
            format_duration(raft_store::DISK_HANG_TIMEOUT),
            "the disk is assumed to hang; leadership has moved to another node by then",
        ),
        (
            "Connections per operations listener",
            OPERATIONS_CONNECTIONS.to_string(),
            "only monitoring systems and operators connect",
        ),
        ("Open files required to start", MIN_OPEN_FILES.to_string(), "Raft and the database need a reserved share"),
        (
            "Memory use above which fewer requests are admitted",
            format!("{SOFT_PERCENT} %"),
            "the node responds with 503 before it runs out of memory",
        ),
        (
            "Memory use above which only a minimum of requests is admitted",
            format!("{HARD_PERCENT} %"),
            "requests in progress must still finish",
        ),
    ]
}
