//! Queries that nodes send to each other. On the wire a query is text that is the same in all releases, so that nodes
//! of two versions interoperate during an upgrade. A node that does not know a query returns no reply.

use std::fmt;

use raft_store_core::NodeId;
use raft_store_core::cluster::ClusterControl;

/// A query that one node sends to all members. [`parse`](Self::parse) reads what [`to_string`](ToString::to_string)
/// writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeQuery<'a> {
    /// Requests the record of a failed request, by its reference.
    FailedRequest(&'a str),
    /// Requests selected metrics for the cluster-wide overview.
    Stats,
    /// Requests the node's log level.
    LogLevel,
    /// Sets the node's log level. The argument is JSON.
    SetLogLevel(&'a str),
    /// Requests the running and the installed binary.
    Binary,
    /// Tells the node with this ID to restart with the installed binary.
    Restart(u64),
    /// Requests the node's part of a support bundle.
    SupportReport,
    /// Requests a chunk of the node's metrics for a support bundle, by zero-based index.
    SupportMetrics(usize),
    /// Requests the node's request counts for realms that have rate limits.
    Rates,
    /// Requests the nodes of other clusters that call this node.
    ForeignCallers,
    /// Requests the status of scheduled backups, if the node runs them.
    BackupStatus,
    /// Requests what the node sees at a backup target. The argument is JSON.
    BackupTarget(&'a str),
}

impl<'a> NodeQuery<'a> {
    /// Sends the query to every member, including this node, and returns the replies of those that have one. Waits at
    /// most one second.
    pub async fn broadcast(self, control: &dyn ClusterControl) -> Vec<(NodeId, String)> {
        control.query_members(&self.to_string()).await
    }

    /// Parses a query. Returns `None` for an unknown query, which comes from a newer version.
    #[must_use]
    pub fn parse(text: &'a str) -> Option<Self> {
        Some(match text {
            "figures" => Self::Stats,
            "log level" => Self::LogLevel,
            "program" => Self::Binary,
            "support report" => Self::SupportReport,
            "rates" => Self::Rates,
            "foreign-callers" => Self::ForeignCallers,
            "backup-status" => Self::BackupStatus,
            _ => {
                let argument_after = |prefix: &str| text.strip_prefix(prefix);
                let parse_failed_request = || argument_after("failed request ").map(Self::FailedRequest);
                let parse_log_level = || argument_after("set log level ").map(Self::SetLogLevel);
                let parse_restart = || argument_after("restart program ")?.parse().ok().map(Self::Restart);
                let parse_metrics = || argument_after("support metrics ")?.parse().ok().map(Self::SupportMetrics);
                let parse_backup_target = || argument_after("backup-place ").map(Self::BackupTarget);
                return parse_failed_request()
                    .or_else(parse_log_level)
                    .or_else(parse_restart)
                    .or_else(parse_metrics)
                    .or_else(parse_backup_target);
            }
        })
    }
}

impl fmt::Display for NodeQuery<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::FailedRequest(reference) => write!(f, "failed request {reference}"),
            Self::Stats => f.write_str("figures"),
            Self::LogLevel => f.write_str("log level"),
            Self::SetLogLevel(level) => write!(f, "set log level {level}"),
            Self::Binary => f.write_str("program"),
            Self::Restart(node) => write!(f, "restart program {node}"),
            Self::SupportReport => f.write_str("support report"),
            Self::SupportMetrics(chunk) => write!(f, "support metrics {chunk}"),
            Self::Rates => f.write_str("rates"),
            Self::ForeignCallers => f.write_str("foreign-callers"),
            Self::BackupStatus => f.write_str("backup-status"),
            Self::BackupTarget(target) => write!(f, "backup-place {target}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Released versions send exactly these strings.
    #[test]
    fn queries_use_the_same_text_in_every_release() {
        for (query, text) in [
            (NodeQuery::FailedRequest("0a1b"), "failed request 0a1b"),
            (NodeQuery::Stats, "figures"),
            (NodeQuery::LogLevel, "log level"),
            (NodeQuery::SetLogLevel(r#"{"level":"debug"}"#), r#"set log level {"level":"debug"}"#),
            (NodeQuery::Binary, "program"),
            (NodeQuery::Restart(3), "restart program 3"),
            (NodeQuery::SupportReport, "support report"),
            (NodeQuery::SupportMetrics(0), "support metrics 0"),
            (NodeQuery::Rates, "rates"),
            (NodeQuery::ForeignCallers, "foreign-callers"),
            (NodeQuery::BackupStatus, "backup-status"),
            (NodeQuery::BackupTarget("{}"), "backup-place {}"),
        ] {
            assert_eq!(query.to_string(), text);
            assert_eq!(NodeQuery::parse(text), Some(query));
        }
        for unknown in ["", "restart program", "restart program all", "support metrics -1", "of a newer version"] {
            assert_eq!(NodeQuery::parse(unknown), None, "{unknown}");
        }
    }
}
