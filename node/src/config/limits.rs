//! The `[limits]` section: the limits that depend on the size of the machine.

use raft_store::Watermarks;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use woad_http::limits::AUTH_FAILURE_LIMITS;

use super::ConfigReport;

/// Fewer would let one browser's connections starve the rest.
const MIN_CONNECTIONS: u32 = 16;
/// More than a process has file descriptors for.
const MAX_CONNECTIONS: u32 = 1_000_000;
/// About 40 KiB each with TLS, or 160 MiB when all are open.
const DEFAULT_CONNECTIONS: u32 = 4096;
/// A quarter of the default, so that no single address can starve all others.
const DEFAULT_CONNECTIONS_PER_SOURCE: u32 = 1024;

/// Each request takes about 64 KiB of memory, plus 1 MiB for the largest body.
const DEFAULT_REQUESTS: u32 = 1024;
/// Fewer would let one browser's requests starve the rest.
const MIN_REQUESTS: u32 = 32;
/// Further requests would only queue.
const MAX_REQUESTS: u32 = 100_000;
/// Even an empty node does not fit in less.
const MIN_MEMORY_MIB: u32 = 128;

/// A higher value would be no limit in practice.
const MAX_FAILURES: u32 = 1_000_000;

/// Passwords cannot be hashed without at least one thread.
const MIN_PASSWORD_THREADS: u32 = 1;
/// More than any machine has cores for.
const MAX_PASSWORD_THREADS: u32 = 256;
/// Two cores, so that sign-ins never saturate a larger machine or use more than 38 MiB.
const DEFAULT_PASSWORD_THREADS: u32 = 2;
/// With a longer queue, requests would wait longer than a browser does.
const MAX_PASSWORD_QUEUE: u32 = 10_000;
/// One or two seconds of work for the default number of threads.
const DEFAULT_PASSWORD_QUEUE: u32 = 64;

/// Limits that may need adjusting to the size of the machine. All other limits are constants (see the table of limits).
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "Limits")]
pub struct LimitsConfig {
    /// Maximum number of open connections on the HTTPS listeners. At the limit, a new connection evicts one that has
    /// not sent a request yet or has been idle longest. If all connections are busy, the new one is closed.
    pub connections: u32,
    /// Maximum number of connections from one IPv4 address or IPv6 /64. Addresses in `https.trusted_proxies` are
    /// exempt; with `https.proxy_protocol`, their connections are counted against the client's address.
    pub connections_per_source: u32,
    /// Maximum number of HTTPS requests in progress, counted from the request headers to the last byte of the response.
    /// Further requests get 503 with `Retry-After`. The limit is lowered while memory is short.
    pub requests: u32,
    /// Memory that this process may use, in MiB. 0: the limit of its control group, or else the machine's memory.
    /// Connections and requests are limited to what fits.
    pub memory_mib: u32,
    /// Burst of failed authentications (401) allowed from one IPv4 address or IPv6 /64, counted per client and together
    /// for all unknown names. Further attempts get 429, except with credentials that were recently valid from that
    /// address. 0: no limit. Login forms have their own limits.
    pub failures: u32,
    /// Failed authentications allowed per minute in addition to the burst in `failures`.
    pub failures_per_minute: u32,
    /// Number of passwords that are hashed concurrently. Each takes 19 MiB and one core.
    pub password_threads: u32,
    /// Maximum number of requests that wait for password hashing. Further requests get 503.
    pub password_queue: u32,
    /// Soft watermark of the disk that holds `node.data_dir`, as a percentage of its size. With less free space on the
    /// leader or on a majority of nodes, requests that create records get 507. Updates, revocations and deletions
    /// continue to work. The smaller of the percentage and the byte value applies.
    pub disk_soft_percent: u8,
    /// Soft watermark in bytes, for large disks.
    pub disk_soft_bytes: u64,
    /// Hard watermark, as a percentage of the disk's size. With less free space, the node is not ready, does not act as
    /// leader, and releases its reserve.
    pub disk_hard_percent: u8,
    /// Hard watermark in bytes, for large disks.
    pub disk_hard_bytes: u64,
    /// Size of the disk reserve in bytes: the file `ballast` in `node.data_dir`, limited to 2% of the disk. 0: no
    /// reserve.
    pub disk_reserve_bytes: u64,
}

impl Default for LimitsConfig {
    fn default() -> Self {
        let disk = Watermarks::default();
        Self {
            connections: DEFAULT_CONNECTIONS,
            connections_per_source: DEFAULT_CONNECTIONS_PER_SOURCE,
            requests: DEFAULT_REQUESTS,
            memory_mib: 0,
            failures: AUTH_FAILURE_LIMITS.burst,
            failures_per_minute: AUTH_FAILURE_LIMITS.per_minute,
            password_threads: DEFAULT_PASSWORD_THREADS,
            password_queue: DEFAULT_PASSWORD_QUEUE,
            disk_soft_percent: disk.soft_percent,
            disk_soft_bytes: disk.soft_bytes,
            disk_hard_percent: disk.hard_percent,
            disk_hard_bytes: disk.hard_bytes,
            disk_reserve_bytes: disk.reserve_bytes,
        }
    }
}

impl LimitsConfig {
    /// Returns the thresholds at which the disk is considered nearly full and full.
    #[must_use]
    pub const fn watermarks(&self) -> Watermarks {
        Watermarks {
            soft_percent: self.disk_soft_percent,
            soft_bytes: self.disk_soft_bytes,
            hard_percent: self.disk_hard_percent,
            hard_bytes: self.disk_hard_bytes,
            reserve_bytes: self.disk_reserve_bytes,
        }
    }

    pub(super) fn check(&self, report: &mut ConfigReport) {
        for (key, value, min, max) in [
            ("limits.connections", self.connections, MIN_CONNECTIONS, MAX_CONNECTIONS),
            ("limits.connections_per_source", self.connections_per_source, 1, MAX_CONNECTIONS),
            ("limits.requests", self.requests, MIN_REQUESTS, MAX_REQUESTS),
            ("limits.failures", self.failures, 0, MAX_FAILURES),
            ("limits.failures_per_minute", self.failures_per_minute, 1, MAX_FAILURES),
            ("limits.password_threads", self.password_threads, MIN_PASSWORD_THREADS, MAX_PASSWORD_THREADS),
            ("limits.password_queue", self.password_queue, 0, MAX_PASSWORD_QUEUE),
        ] {
            if !(min..=max).contains(&value) {
                report.error(key, format!("{value} is not between {min} and {max}"));
            }
        }
        if self.disk_soft_percent > 100 {
            report.error("limits.disk_soft_percent", format!("{} is more than 100", self.disk_soft_percent));
        }
        if self.disk_hard_percent > self.disk_soft_percent {
            report.error("limits.disk_hard_percent", "is more than limits.disk_soft_percent");
        }
        if self.disk_hard_bytes > self.disk_soft_bytes {
            report.error("limits.disk_hard_bytes", "is more than limits.disk_soft_bytes");
        }
        if self.memory_mib != 0 && self.memory_mib < MIN_MEMORY_MIB {
            report
                .error("limits.memory_mib", format!("{} is neither 0 nor at least {MIN_MEMORY_MIB}", self.memory_mib));
        }
    }
}
