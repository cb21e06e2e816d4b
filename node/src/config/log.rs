//! `[log]`

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Report;

/// Logging to standard error, one event per line. Secrets are never logged, at any level.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Log {
    /// `error`, `warn`, `info`, `debug` or `trace`, or levels by log target, such as `warn,raft_store=debug`. Targets
    /// that are not listed use the general level, or `info` if there is none.
    pub level: String,
    /// The format of log lines.
    pub format: Format,
}

/// The format of log lines.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Format {
    /// One JSON object per line.
    #[default]
    Json,
    /// Human-readable text for a terminal.
    Text,
}

impl Default for Log {
    fn default() -> Self {
        Self { level: "info".to_owned(), format: Format::Json }
    }
}

impl Log {
    pub(super) fn check(&self, report: &mut Report) {
        match crate::log::filter(&self.level) {
            Ok(_) => report.info("log.level", self.level.clone()),
            Err(error) => report.error("log.level", error.to_string()),
        }
    }
}
