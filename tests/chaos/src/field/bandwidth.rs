//! A slow link to one node.

use anyhow::Result;
use woad_tests::tools::line;

/// Limits the traffic to a node until it is dropped. All clusters share the links, so a failed scenario must not leave
/// a limit behind.
pub(crate) struct BandwidthLimit {
    place: usize,
}

impl BandwidthLimit {
    /// Applies the limit. `rate` is in the notation of `tc`, such as `600kbit`.
    pub(crate) fn set(place: usize, rate: &str) -> Result<Self> {
        line(&format!("tc qdisc add dev port{place} root tbf rate {rate} burst 10kb latency 50ms"))?;
        Ok(Self { place })
    }
}

impl Drop for BandwidthLimit {
    fn drop(&mut self) {
        if let Err(error) = line(&format!("tc qdisc del dev port{} root", self.place)) {
            crate::report::say(&format!("failed to remove the bandwidth limit of node {}: {error:#}", self.place + 1));
        }
    }
}
