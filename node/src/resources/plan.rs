//! The allocation of file descriptors and memory.

use woad_http::LoadLimits;
use woad_outgoing::MIN_DELIVERY_CONNECTIONS;

use super::open_files::https_share;
use crate::config::LimitsConfig;

const MIB: u64 = 1024 * 1024;
/// The memory of an idle node: the database's caches and write buffers.
const BASE_MEMORY: u64 = 128 * MIB;
/// The memory for hashing one password.
const MEMORY_PER_HASH: u64 = 19 * MIB;
/// The minimum memory for requests, however little is available.
const MIN_REQUEST_MEMORY: u64 = 32 * MIB;
/// The memory for one connection: TLS and HTTP buffers.
const MEMORY_PER_CONNECTION: u64 = 48 * 1024;
/// The memory for one request in progress, without its body.
const MEMORY_PER_REQUEST: u64 = 64 * 1024;
const MIN_CONNECTIONS: u64 = 64;
/// The minimum budget for request and response bodies in flight: a few of the largest.
const MIN_BODY_BYTES: u64 = 8 * MIB;
/// The maximum budget for bodies in flight. No network link has more in flight.
const MAX_BODY_BYTES: u64 = 256 * MIB;
/// The maximum number of connections for webhooks, and likewise for event subscriptions.
pub const MAX_DELIVERY_CONNECTIONS: usize = 1024;

/// The resources allocated to each component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ResourcePlan {
    /// The number of bytes that the process may use.
    pub memory_bytes: u64,
    /// The maximum number of HTTPS connections.
    pub connections: usize,
    /// The maximum number of HTTPS connections from one source.
    pub connections_per_source: usize,
    /// The number of connections for webhooks, and likewise for event subscriptions.
    pub delivery_connections: usize,
    /// The limits on requests in progress and their bytes.
    pub load: LoadLimits,
}

impl ResourcePlan {
    /// Reduces the configured limits to what the available file descriptors and memory allow.
    #[must_use]
    pub fn from_limits(limits: &LimitsConfig, files: u64, detected: u64) -> Self {
        let memory_bytes = if limits.memory_mib == 0 { detected } else { u64::from(limits.memory_mib) * MIB };
        let hashing = u64::from(limits.password_threads) * MEMORY_PER_HASH;
        let available = memory_bytes.saturating_sub(BASE_MEMORY + hashing).max(MIN_REQUEST_MEMORY);
        let connections = u64::from(limits.connections);
        let connections =
            connections.min(https_share(files)).min((available / 2 / MEMORY_PER_CONNECTION).max(MIN_CONNECTIONS));
        let requests = u64::from(limits.requests).min(available / 4 / MEMORY_PER_REQUEST);
        let bytes = (available / 4).clamp(MIN_BODY_BYTES, MAX_BODY_BYTES);
        let deliveries = ((https_share(files) - connections) / 2).min(available / 16 / MEMORY_PER_CONNECTION);
        let to_usize = |value: u64| usize::try_from(value).unwrap_or(usize::MAX);
        Self {
            memory_bytes,
            connections: to_usize(connections),
            connections_per_source: to_usize(connections.min(u64::from(limits.connections_per_source))),
            delivery_connections: to_usize(deliveries).clamp(MIN_DELIVERY_CONNECTIONS, MAX_DELIVERY_CONNECTIONS),
            load: LoadLimits { requests: to_usize(requests), bytes: to_usize(bytes) },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::resources::MIN_OPEN_FILES;

    fn planned_limits(files: u64, mib: u64) -> (usize, usize, usize) {
        let plan = ResourcePlan::from_limits(&LimitsConfig::default(), files, mib * MIB);
        (plan.connections, plan.load.requests, plan.load.bytes / (1024 * 1024))
    }

    #[test]
    fn configured_limits_are_reduced_only_when_resources_are_short() {
        assert_eq!(planned_limits(1 << 20, 4096), (4096, 1024, 256));
        assert_eq!(planned_limits(MIN_OPEN_FILES, 4096), (128, 1024, 256));
        assert_eq!(planned_limits(2048, 4096), (640, 1024, 256));
        assert_eq!(planned_limits(1 << 20, 256), (960, 360, 22));
        assert_eq!(planned_limits(1 << 20, 64), (341, 128, 8));
    }

    #[test]
    fn deliveries_get_the_file_descriptors_that_https_leaves() {
        let delivery_limit = |(files, mib): (u64, u64)| {
            ResourcePlan::from_limits(&LimitsConfig::default(), files, mib * MIB).delivery_connections
        };
        assert_eq!(
            [(8192, 1024), (6000, 1024), (MIN_OPEN_FILES, 1024), (8192, 256)].map(delivery_limit),
            [1024, 248, 32, 120]
        );
    }

    #[test]
    fn configured_memory_limit_overrides_the_detected_one() {
        let limits = LimitsConfig { memory_mib: 256, ..LimitsConfig::default() };
        assert_eq!(ResourcePlan::from_limits(&limits, 1 << 20, 1 << 40).connections, 960);
    }
}
