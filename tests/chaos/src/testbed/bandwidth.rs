//! A slow link to one node.

use anyhow::Result;
use woad_tests::tools::run_line;

/// Limits the traffic to a node until it is dropped. All clusters share the links, so a failed scenario must not leave
/// a limit behind.
pub(crate) struct BandwidthLimit {
    node_index: usize,
}

impl BandwidthLimit {
    /// Applies the limit. `rate` is in the notation of `tc`, such as `600kbit`.
    pub(crate) fn set(node_index: usize, rate: &str) -> Result<Self> {
        run_line(&format!("tc qdisc add dev port{node_index} root tbf rate {rate} burst 10kb latency 50ms"))?;
        Ok(Self { node_index })
    }
}

impl Drop for BandwidthLimit {
    fn drop(&mut self) {
        if let Err(error) = run_line(&format!("tc qdisc del dev port{} root", self.node_index)) {
            crate::report::print_line(&format!(
                "failed to remove the bandwidth limit of node {}: {error:#}",
                self.node_index + 1
            ));
        }
    }
}
