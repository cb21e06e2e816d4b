//! Identifies the bottleneck of a row, as far as the measurements show it.

use std::time::{Duration, Instant};

use crate::machine::{busy, cpu_time, cpus_of_machine};

/// The utilisation above which a resource is the bottleneck. The remainder is lost to wake-ups and to the kernel's
/// accounting.
const FULL: f64 = 0.9;

/// Measures CPU usage from the time it is started.
pub(crate) struct Meter {
    busy: Option<Duration>,
    load: Duration,
    start: Instant,
}

/// CPU utilisation during a measurement.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Used {
    /// The share of all CPUs used by any process.
    machine: f64,
    /// The share of one CPU used by the load generator's single thread.
    load: f64,
}

/// The thing that requests wait for when no CPU is saturated.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Waits {
    /// The previous request.
    Turn,
    /// A disk flush.
    Flush,
    /// Responses from other nodes.
    Peers,
    /// A thread of the password hashing pool.
    Pool,
    /// A new leader, or a node that is starting.
    Nodes,
}

impl Waits {
    /// Returns the wait cause for this many concurrent writes.
    pub(crate) const fn durable(in_flight: usize) -> Self {
        if in_flight == 1 { Self::Turn } else { Self::Flush }
    }

    /// Returns the wait cause for this many concurrent reads.
    pub(crate) const fn reads(in_flight: usize) -> Self {
        if in_flight == 1 { Self::Turn } else { Self::Peers }
    }

    const fn text(self) -> &'static str {
        match self {
            Self::Turn => "one at a time",
            Self::Flush => "flushes",
            Self::Peers => "round trips",
            Self::Pool => "the password pool",
            Self::Nodes => "other nodes",
        }
    }
}

impl Meter {
    pub(crate) fn start() -> Self {
        Self { busy: busy(), load: cpu_time(std::process::id()), start: Instant::now() }
    }

    pub(crate) fn stop(&self) -> Used {
        let took = self.start.elapsed().as_secs_f64();
        let all = busy().zip(self.busy).map(|(now, before)| now.saturating_sub(before)).unwrap_or_default();
        let load = cpu_time(std::process::id()).saturating_sub(self.load);
        let cpus = f64::from(u32::try_from(cpus_of_machine()).unwrap_or(1));
        Used { machine: all.as_secs_f64() / took / cpus, load: load.as_secs_f64() / took }
    }
}

impl Used {
    /// Describes the saturated resource or, if there is none, the wait cause.
    pub(crate) fn limit(self, waits: Waits) -> String {
        let Self { machine, load } = self;
        let percent = machine.min(1.0) * 100.0;
        if machine >= FULL {
            format!("processors {percent:.0} %")
        } else if load >= FULL {
            format!("load's thread {:.0} %", load.min(1.0) * 100.0)
        } else {
            format!("{}; cpu {percent:.0} %", waits.text())
        }
    }
}

/// Describes the bottleneck of a server that is pinned to its own CPU and used this percentage of it.
pub(crate) fn of_pinned(percent: f64) -> String {
    if percent >= FULL * 100.0 { format!("server's core {percent:.0} %") } else { format!("load; core {percent:.0} %") }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_full_is_named_and_else_what_is_waited_for() {
        let limit = |machine, load| Used { machine, load }.limit(Waits::Flush);
        assert_eq!(limit(0.97, 0.95), "processors 97 %");
        assert_eq!(limit(0.6, 0.95), "load's thread 95 %");
        assert_eq!(limit(0.3, 0.1), "flushes; cpu 30 %");
        assert_eq!(of_pinned(99.0), "server's core 99 %");
    }
}
