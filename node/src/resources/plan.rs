//! The allocation of file descriptors and memory.

use woad_http::LoadLimits;
use woad_outgoing::MIN_DELIVERY_CONNECTIONS;

use super::files::for_https;
use crate::config::Limits;

const MIB: u64 = 1024 * 1024;
/// The memory of an idle node: the database's caches and write buffers.
const BASE: u64 = 128 * MIB;
/// The memory for hashing one password.
const HASH: u64 = 19 * MIB;
/// The minimum memory for requests, however little is available.
const LEAST: u64 = 32 * MIB;
/// The memory for one connection: TLS and HTTP buffers.
const CONNECTION: u64 = 48 * 1024;
/// The memory for one request in progress, without its body.
const REQUEST: u64 = 64 * 1024;
const LEAST_CONNECTIONS: u64 = 64;
/// The minimum budget for request and response bodies in flight: a few of the largest.
const LEAST_BYTES: u64 = 8 * MIB;
/// The maximum budget for bodies in flight. No network link has more in flight.
const MOST_BYTES: u64 = 256 * MIB;
/// The maximum number of connections for webhooks, and likewise for event subscriptions.
pub const MAX_DELIVERY_CONNECTIONS: usize = 1024;

/// The resources allocated to each component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Plan {
    /// The number of bytes that the process may use.
    pub memory: u64,
    /// The maximum number of HTTPS connections.
    pub connections: usize,
    /// The maximum number of HTTPS connections from one source.
    pub connections_per_source: usize,
    /// The number of connections for webhooks, and likewise for event subscriptions.
    pub delivery_connections: usize,
    /// The limits on requests in progress and their bytes.
    pub load: LoadLimits,
}

impl Plan {
    /// Reduces the configured limits to what the available file descriptors and memory allow.
    #[must_use]
    pub fn of(limits: &Limits, files: u64, detected: u64) -> Self {
        let memory = if limits.memory_mib == 0 { detected } else { u64::from(limits.memory_mib) * MIB };
        let hashing = u64::from(limits.password_threads) * HASH;
        let rest = memory.saturating_sub(BASE + hashing).max(LEAST);
        let connections = u64::from(limits.connections);
        let connections = connections.min(for_https(files)).min((rest / 2 / CONNECTION).max(LEAST_CONNECTIONS));
        let requests = u64::from(limits.requests).min(rest / 4 / REQUEST);
        let bytes = (rest / 4).clamp(LEAST_BYTES, MOST_BYTES);
        let deliveries = ((for_https(files) - connections) / 2).min(rest / 16 / CONNECTION);
        let size = |value: u64| usize::try_from(value).unwrap_or(usize::MAX);
        Self {
            memory,
            connections: size(connections),
            connections_per_source: size(connections.min(u64::from(limits.connections_per_source))),
            delivery_connections: size(deliveries).clamp(MIN_DELIVERY_CONNECTIONS, MAX_DELIVERY_CONNECTIONS),
            load: LoadLimits { requests: size(requests), bytes: size(bytes) },
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::resources::FEWEST_FILES;

    fn plan(files: u64, mib: u64) -> (usize, usize, usize) {
        let plan = Plan::of(&Limits::default(), files, mib * MIB);
        (plan.connections, plan.load.requests, plan.load.bytes / (1024 * 1024))
    }

    #[test]
    fn what_is_configured_is_given_where_there_is_enough_and_less_elsewhere() {
        assert_eq!(plan(1 << 20, 4096), (4096, 1024, 256));
        assert_eq!(plan(FEWEST_FILES, 4096), (128, 1024, 256));
        assert_eq!(plan(2048, 4096), (640, 1024, 256));
        assert_eq!(plan(1 << 20, 256), (960, 360, 22));
        assert_eq!(plan(1 << 20, 64), (341, 128, 8));
    }

    #[test]
    fn deliveries_get_the_file_descriptors_that_https_leaves() {
        let deliveries = |(files, mib): (u64, u64)| Plan::of(&Limits::default(), files, mib * MIB).delivery_connections;
        assert_eq!(
            [(8192, 1024), (6000, 1024), (FEWEST_FILES, 1024), (8192, 256)].map(deliveries),
            [1024, 248, 32, 120]
        );
    }

    #[test]
    fn a_limit_that_is_configured_counts_instead_of_the_machines() {
        let limits = Limits { memory_mib: 256, ..Limits::default() };
        assert_eq!(Plan::of(&limits, 1 << 20, 1 << 40).connections, 960);
    }
}
