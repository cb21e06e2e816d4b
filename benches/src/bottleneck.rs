//! Identifies the bottleneck of a row, as far as the measurements show it.

use std::time::{Duration, Instant};

use crate::machine::{cpu_time, total_busy_time, total_cpus};

/// The utilisation above which a resource is the bottleneck. The remainder is lost to wake-ups and to the kernel's
/// accounting.
const SATURATION: f64 = 0.9;

/// Measures CPU usage from the time it is started.
pub(crate) struct CpuMeter {
    busy_at_start: Option<Duration>,
    generator_at_start: Duration,
    start: Instant,
}

/// CPU utilisation during a measurement.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CpuUsage {
    /// The share of all CPUs used by any process.
    machine: f64,
    /// The share of one CPU used by the load generator's single thread.
    generator: f64,
}

/// The thing that requests wait for when no CPU is saturated.
#[derive(Clone, Copy, Debug)]
pub(crate) enum WaitCause {
    PreviousRequest,
    /// A disk flush.
    Flush,
    /// Responses from other nodes.
    RoundTrips,
    /// A thread of the password hashing pool.
    PasswordPool,
    /// A new leader, or a node that is starting.
    OtherNodes,
}

impl WaitCause {
    /// Returns the wait cause for this many concurrent writes.
    pub(crate) const fn for_writes(in_flight: usize) -> Self {
        if in_flight == 1 { Self::PreviousRequest } else { Self::Flush }
    }

    /// Returns the wait cause for this many concurrent reads.
    pub(crate) const fn for_reads(in_flight: usize) -> Self {
        if in_flight == 1 { Self::PreviousRequest } else { Self::RoundTrips }
    }

    const fn label(self) -> &'static str {
        match self {
            Self::PreviousRequest => "single request",
            Self::Flush => "flushes",
            Self::RoundTrips => "round trips",
            Self::PasswordPool => "password hashing",
            Self::OtherNodes => "other nodes",
        }
    }
}

impl CpuMeter {
    pub(crate) fn start() -> Self {
        Self {
            busy_at_start: total_busy_time(),
            generator_at_start: cpu_time(std::process::id()),
            start: Instant::now(),
        }
    }

    pub(crate) fn stop(&self) -> CpuUsage {
        let elapsed = self.start.elapsed().as_secs_f64();
        let total =
            total_busy_time().zip(self.busy_at_start).map_or_default(|(now, before)| now.saturating_sub(before));
        let load = cpu_time(std::process::id()).saturating_sub(self.generator_at_start);
        let cpus = f64::from(u32::try_from(total_cpus()).unwrap_or(1));
        CpuUsage { machine: total.as_secs_f64() / elapsed / cpus, generator: load.as_secs_f64() / elapsed }
    }
}

impl CpuUsage {
    /// Describes the saturated resource or, if there is none, the wait cause.
    pub(crate) fn bottleneck(self, wait_cause: WaitCause) -> String {
        let Self { machine, generator: load } = self;
        let percent = machine.min(1.0) * 100.0;
        if machine >= SATURATION {
            format!("CPU {percent:.0}%")
        } else if load >= SATURATION {
            format!("load generator {:.0}%", load.min(1.0) * 100.0)
        } else {
            format!("{}; CPU {percent:.0}%", wait_cause.label())
        }
    }
}

/// Describes the bottleneck of a server that is pinned to its own CPU and used this percentage of it.
pub(crate) fn describe_pinned(percent: f64) -> String {
    if percent >= SATURATION * 100.0 {
        format!("server core {percent:.0}%")
    } else {
        format!("load generator; server core {percent:.0}%")
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bottleneck_is_the_saturated_resource_or_the_wait_cause() {
        let describe_bottleneck = |machine, load| CpuUsage { machine, generator: load }.bottleneck(WaitCause::Flush);
        assert_eq!(describe_bottleneck(0.97, 0.95), "CPU 97%");
        assert_eq!(describe_bottleneck(0.6, 0.95), "load generator 95%");
        assert_eq!(describe_bottleneck(0.3, 0.1), "flushes; CPU 30%");
        assert_eq!(describe_pinned(99.0), "server core 99%");
    }
}
