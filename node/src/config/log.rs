//! The `[log]` section: logging to standard error.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::ConfigReport;

/// Logging to standard error, one event per line. Secrets are never logged, at any level.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "Log")]
pub struct LogConfig {
    /// `error`, `warn`, `info`, `debug` or `trace`, or levels by log target, such as `warn,raft_store=debug`. Targets
    /// that are not listed use the general level, or `info` if there is none.
    pub level: String,
    /// The format of log lines.
    pub format: LogFormat,
}

/// The format of log lines.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(rename = "Format")]
pub enum LogFormat {
    /// One JSON object per line.
    #[default]
    Json,
    /// Human-readable text for a terminal.
    Text,
}

impl Default for LogConfig {
    fn default() -> Self {
        Self { level: "info".to_owned(), format: LogFormat::Json }
    }
}

impl LogConfig {
    pub(super) fn check(&self, report: &mut ConfigReport) {
        match crate::log::parse_filter(&self.level) {
            Ok(_) => report.info("log.level", self.level.clone()),
            Err(error) => report.error("log.level", error.to_string()),
        }
    }
}
