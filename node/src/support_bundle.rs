//! This node's part of a support bundle. It never contains secrets: secret settings are redacted.

use std::fs;
use std::path::Path;

use serde_json::Value;
use woad_admin::{HostInfo, NodeSupportReport};

use crate::config::Config;
use crate::metrics::NodeMetrics;
use crate::{VERSION, log, resources};

/// The size limit for failed requests. A response to another node holds 64 KiB in total.
const MAX_FAILED_REQUEST_BYTES: usize = 32 * 1024;
/// The size limit for one chunk of metrics, which must also fit in a response to another node.
const MAX_CHUNK_BYTES: usize = 60 * 1024;

/// Builds this node's support report from the configuration and data directory that it started with.
#[derive(Debug)]
pub struct SupportReporter {
    configuration: String,
    data_dir: std::path::PathBuf,
}

impl SupportReporter {
    /// Creates the reporter for a node with this configuration.
    #[must_use]
    pub fn new(config: &Config) -> Self {
        let configuration =
            toml::to_string(config).unwrap_or_else(|error| format!("# cannot be serialised: {error}\n"));
        Self { configuration, data_dir: config.node.data_dir.clone() }
    }

    /// Returns the node's report as JSON, without its metrics.
    #[must_use]
    pub fn report(&self) -> Option<String> {
        let report = NodeSupportReport {
            version: VERSION.to_owned(),
            host: describe_machine(&self.data_dir),
            configuration: self.configuration.clone(),
            failed_requests: recent_failed_requests(),
        };
        serde_json::to_string(&report).ok()
    }
}

/// Returns one chunk of the metrics, or `None` after the last chunk.
#[must_use]
pub fn metrics_chunk(metrics: &NodeMetrics, chunk: usize) -> Option<String> {
    let text = String::from_utf8(metrics.encode().ok()?).ok()?;
    split_into_chunks(&text).into_iter().nth(chunk)
}

/// Returns as many recent failed requests as fit, newest first.
fn recent_failed_requests() -> Vec<Value> {
    let mut bytes = 0;
    let fits_budget = |request: &Value| {
        bytes += request.to_string().len();
        bytes <= MAX_FAILED_REQUEST_BYTES
    };
    log::failed_requests().into_iter().take_while(fits_budget).collect()
}

/// Splits the non-zero metrics, without their descriptions, into chunks that each fit in a response.
fn split_into_chunks(text: &str) -> Vec<String> {
    let mut chunks = vec![String::new()];
    for line in text.lines().filter(|line| !line.starts_with('#') && !line.ends_with(" 0")) {
        if chunks.last().is_some_and(|chunk| chunk.len() + line.len() >= MAX_CHUNK_BYTES) {
            chunks.push(String::new());
        }
        if let Some(chunk) = chunks.last_mut() {
            chunk.extend([line, "\n"]);
        }
    }
    chunks
}

/// Describes the machine, as far as the information is available.
fn describe_machine(data_dir: &Path) -> HostInfo {
    let read = |path: &str| fs::read_to_string(path).unwrap_or_default().trim().to_owned();
    let release = read("/etc/os-release");
    let name = release.lines().find_map(|line| line.strip_prefix("PRETTY_NAME=")).unwrap_or_default();
    let disk = rustix::fs::statvfs(data_dir).ok();
    HostInfo {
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
        disk_bytes: disk.as_ref().map_or_default(|disk| disk.f_blocks * disk.f_frsize),
        disk_free_bytes: disk.map_or_default(|disk| disk.f_bavail * disk.f_frsize),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::SecretText;

    #[test]
    fn metrics_are_split_into_chunks_of_whole_lines() {
        let line = format!("woad_a{{label=\"{}\"}} 1", "x".repeat(1000));
        let text = format!("# HELP woad_a a\nwoad_b 0\n{}", [line.as_str(), "\n"].concat().repeat(100));
        let chunks = split_into_chunks(&text);
        assert!(chunks.len() == 2 && chunks.iter().all(|chunk| chunk.len() <= MAX_CHUNK_BYTES));
        assert!(chunks.iter().flat_map(|chunk| chunk.lines()).eq(std::iter::repeat_n(line.as_str(), 100)));
    }

    #[test]
    fn configuration_is_reported_without_its_secrets() {
        let mut config = Config::default();
        config.cluster.join_token = Some(SecretText::new("s3cret".to_owned()));
        let response = SupportReporter::new(&config).report().unwrap();
        let report: NodeSupportReport = serde_json::from_str(&response).unwrap();
        assert!(report.configuration.contains("join_token = \"[hidden]\""), "{}", report.configuration);
        assert!(!response.contains("s3cret") && report.host.disk_bytes >= report.host.disk_free_bytes);
    }
}
