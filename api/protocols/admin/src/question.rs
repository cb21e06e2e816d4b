//! Queries that nodes send to each other. On the wire a query is text that is the same in all releases, so that nodes
//! of two versions interoperate during an upgrade. A node that does not know a query returns no reply.

use std::fmt;

use raft_store_core::NodeId;
use raft_store_core::cluster::ClusterControl;

/// A query that one node sends to all members. [`parse`](Self::parse) reads what [`to_string`](ToString::to_string)
/// writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question<'a> {
    /// Requests the record of a failed request, by its reference.
    FailedRequest(&'a str),
    /// Requests selected metrics for the cluster-wide overview.
    Figures,
    /// Requests the node's log level.
    LogLevel,
    /// Sets the node's log level. The argument is JSON.
    SetLogLevel(&'a str),
    /// Requests the running and the installed binary.
    Program,
    /// Tells the node with this ID to restart with the installed binary.
    RestartProgram(u64),
    /// Requests the node's part of a support bundle.
    Report,
    /// Requests a chunk of the node's metrics for a support bundle, by zero-based index.
    ReportedMetrics(usize),
    /// Requests the node's request counts for realms that have rate limits.
    Rates,
    /// Requests the nodes of other clusters that call this node.
    ForeignCallers,
    /// Requests the status of scheduled backups, if the node runs them.
    BackupStatus,
    /// Requests what the node sees at a backup target. The argument is JSON.
    BackupPlace(&'a str),
}

impl<'a> Question<'a> {
    /// Sends the query to every member, including this node, and returns the replies of those that have one. Waits at
    /// most one second.
    pub async fn ask(self, control: &dyn ClusterControl) -> Vec<(NodeId, String)> {
        control.ask(&self.to_string()).await
    }

    /// Parses a query. Returns `None` for an unknown query, which comes from a newer version.
    #[must_use]
    pub fn parse(text: &'a str) -> Option<Self> {
        Some(match text {
            "figures" => Self::Figures,
            "log level" => Self::LogLevel,
            "program" => Self::Program,
            "support report" => Self::Report,
            "rates" => Self::Rates,
            "foreign-callers" => Self::ForeignCallers,
            "backup-status" => Self::BackupStatus,
            _ => {
                let about = |words: &str| text.strip_prefix(words);
                let request = || about("failed request ").map(Self::FailedRequest);
                let level = || about("set log level ").map(Self::SetLogLevel);
                let restart = || about("restart program ")?.parse().ok().map(Self::RestartProgram);
                let metrics = || about("support metrics ")?.parse().ok().map(Self::ReportedMetrics);
                let place = || about("backup-place ").map(Self::BackupPlace);
                return request().or_else(level).or_else(restart).or_else(metrics).or_else(place);
            }
        })
    }
}

impl fmt::Display for Question<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::FailedRequest(reference) => write!(f, "failed request {reference}"),
            Self::Figures => f.write_str("figures"),
            Self::LogLevel => f.write_str("log level"),
            Self::SetLogLevel(wanted) => write!(f, "set log level {wanted}"),
            Self::Program => f.write_str("program"),
            Self::RestartProgram(node) => write!(f, "restart program {node}"),
            Self::Report => f.write_str("support report"),
            Self::ReportedMetrics(piece) => write!(f, "support metrics {piece}"),
            Self::Rates => f.write_str("rates"),
            Self::ForeignCallers => f.write_str("foreign-callers"),
            Self::BackupStatus => f.write_str("backup-status"),
            Self::BackupPlace(place) => write!(f, "backup-place {place}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Released versions send exactly these strings.
    #[test]
    fn questions_are_the_text_that_every_release_knows() {
        for (question, text) in [
            (Question::FailedRequest("0a1b"), "failed request 0a1b"),
            (Question::Figures, "figures"),
            (Question::LogLevel, "log level"),
            (Question::SetLogLevel(r#"{"level":"debug"}"#), r#"set log level {"level":"debug"}"#),
            (Question::Program, "program"),
            (Question::RestartProgram(3), "restart program 3"),
            (Question::Report, "support report"),
            (Question::ReportedMetrics(0), "support metrics 0"),
            (Question::Rates, "rates"),
            (Question::ForeignCallers, "foreign-callers"),
            (Question::BackupStatus, "backup-status"),
            (Question::BackupPlace("{}"), "backup-place {}"),
        ] {
            assert_eq!(question.to_string(), text);
            assert_eq!(Question::parse(text), Some(question));
        }
        for unknown in ["", "restart program", "restart program all", "support metrics -1", "of a newer version"] {
            assert_eq!(Question::parse(unknown), None, "{unknown}");
        }
    }
}
