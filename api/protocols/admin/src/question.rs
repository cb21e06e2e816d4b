//! What nodes ask each other. On the wire a question is text, the same in all releases, so that nodes of two versions
//! understand each other in an upgrade. A node that doesn't know a question answers nothing.

use std::fmt;

use raft_store_core::NodeId;
use raft_store_core::cluster::ClusterControl;

/// A question that one node asks all. [`parse`](Self::parse) reads what [`to_string`](ToString::to_string) writes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Question<'a> {
    /// What became of a request that failed, by its reference.
    FailedRequest(&'a str),
    /// Some metrics, for a view of the whole cluster.
    Figures,
    /// How much the node logs.
    LogLevel,
    /// That it log more or less, as JSON.
    SetLogLevel(&'a str),
    /// Which program it runs, and which one is installed.
    Program,
    /// That the node with this id restart as the installed program.
    RestartProgram(u64),
    /// Its part of a support bundle.
    Report,
    /// A piece of its metrics for the same, from 0.
    ReportedMetrics(usize),
    /// How many requests came to it, where a realm limits these.
    Rates,
    /// Which nodes of other clusters call it.
    ForeignCallers,
    /// How the schedule of backups fares, if the node runs it.
    BackupStatus,
    /// What it sees at a place for backups, as JSON.
    BackupPlace(&'a str),
}

impl<'a> Question<'a> {
    /// Asks every member, this node included, and returns the answers of those that know something. Waits a second at most.
    pub async fn ask(self, control: &dyn ClusterControl) -> Vec<(NodeId, String)> {
        control.ask(&self.to_string()).await
    }

    /// `None`: a newer version's.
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

    /// Released nodes ask in these words.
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
