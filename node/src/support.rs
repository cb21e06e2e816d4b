//! This node's part of a support bundle. It never contains secrets: the configuration hides its own.

use std::fs;
use std::path::Path;

use serde_json::Value;
use woad_admin::{Machine, NodeReport};

use crate::config::Config;
use crate::metrics::Metrics;
use crate::{VERSION, log, resources};

/// The size limits for failed requests and for one chunk of metrics. A response to another node holds 64 KiB in total.
const FAILED_BYTES: usize = 32 * 1024;
const PIECE_BYTES: usize = 60 * 1024;

/// Builds this node's support report from the configuration and data directory that it started with.
#[derive(Debug)]
pub struct Support {
    configuration: String,
    data: std::path::PathBuf,
}

impl Support {
    /// Creates the reporter for a node with this configuration.
    #[must_use]
    pub fn new(config: &Config) -> Self {
        let configuration = toml::to_string(config).unwrap_or_else(|error| format!("# cannot be serialised: {error}\n"));
        Self { configuration, data: config.node.data_dir.clone() }
    }

    /// Returns the node's report as JSON, without its metrics.
    #[must_use]
    pub fn report(&self) -> Option<String> {
        let report = NodeReport {
            version: VERSION.to_owned(),
            machine: machine(&self.data),
            configuration: self.configuration.clone(),
            failed_requests: failed_requests(),
        };
        serde_json::to_string(&report).ok()
    }
}

/// Returns one chunk of the metrics, or `None` after the last chunk.
#[must_use]
pub fn reported_metrics(metrics: &Metrics, piece: usize) -> Option<String> {
    let text = String::from_utf8(metrics.text().ok()?).ok()?;
    pieces(&text).into_iter().nth(piece)
}

/// Returns as many recent failed requests as fit, newest first.
fn failed_requests() -> Vec<Value> {
    let mut bytes = 0;
    let fits = |request: &Value| {
        bytes += request.to_string().len();
        bytes <= FAILED_BYTES
    };
    log::failed_requests().into_iter().take_while(fits).collect()
}

/// Splits the non-zero metrics, without their descriptions, into chunks that each fit in a response.
fn pieces(text: &str) -> Vec<String> {
    let mut pieces = vec![String::new()];
    for line in text.lines().filter(|line| !line.starts_with('#') && !line.ends_with(" 0")) {
        if pieces.last().is_some_and(|piece| piece.len() + line.len() >= PIECE_BYTES) {
            pieces.push(String::new());
        }
        if let Some(piece) = pieces.last_mut() {
            piece.extend([line, "\n"]);
        }
    }
    pieces
}

/// Describes the machine, as far as the information is available.
fn machine(data: &Path) -> Machine {
    let read = |path: &str| fs::read_to_string(path).unwrap_or_default().trim().to_owned();
    let release = read("/etc/os-release");
    let name = release.lines().find_map(|line| line.strip_prefix("PRETTY_NAME=")).unwrap_or_default();
    let disk = rustix::fs::statvfs(data).ok();
    Machine {
        system: format!(
            "{}, {} {} {}",
            name.trim_matches('"'),
            read("/proc/sys/kernel/ostype"),
            read("/proc/sys/kernel/osrelease"),
            std::env::consts::ARCH
        ),
        processors: std::thread::available_parallelism().map_or(0, std::num::NonZero::get),
        load: read("/proc/loadavg"),
        memory_bytes: resources::memory_limit(),
        memory_used_bytes: resources::memory_used().unwrap_or_default(),
        disk_bytes: disk.as_ref().map(|disk| disk.f_blocks * disk.f_frsize).unwrap_or_default(),
        disk_free_bytes: disk.map(|disk| disk.f_bavail * disk.f_frsize).unwrap_or_default(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::SecretText;

    #[test]
    fn metrics_come_in_pieces_of_whole_lines() {
        let line = format!("woad_a{{label=\"{}\"}} 1", "x".repeat(1000));
        let text = format!("# HELP woad_a a\nwoad_b 0\n{}", [line.as_str(), "\n"].concat().repeat(100));
        let pieces = pieces(&text);
        assert!(pieces.len() == 2 && pieces.iter().all(|piece| piece.len() <= PIECE_BYTES));
        assert!(pieces.iter().flat_map(|piece| piece.lines()).eq(std::iter::repeat_n(line.as_str(), 100)));
    }

    #[test]
    fn the_configuration_is_told_without_its_secrets() {
        let mut config = Config::default();
        config.cluster.join_token = Some(SecretText::new("s3cret".to_owned()));
        let answer = Support::new(&config).report().unwrap();
        let report: NodeReport = serde_json::from_str(&answer).unwrap();
        assert!(report.configuration.contains("join_token = \"[hidden]\""), "{}", report.configuration);
        assert!(!answer.contains("s3cret") && report.machine.disk_bytes >= report.machine.disk_free_bytes);
    }
}
