//! Detects whether the demo's processes got CPU time when they needed it. If they did not, delays cannot be blamed on
//! the cluster.

use std::collections::BTreeMap;
use std::fmt;
use std::fs;
use std::path::Path;
use std::time::Duration;

/// How long threads ran, and how long they waited for a CPU.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct CpuUsage {
    running: Duration,
    waiting: Duration,
}

impl CpuUsage {
    /// Returns whether the threads waited longer than they ran, so that work took more than twice as long.
    pub(super) fn is_starved(self) -> bool {
        self.waiting > self.running
    }
}

impl fmt::Display for CpuUsage {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let running = self.running.as_secs_f64();
        let waiting = self.waiting.as_secs_f64();
        write!(f, "the demo's threads ran for {running:.1} s and waited {waiting:.1} s for a CPU")
    }
}

/// The CPU usage of processes at one point in time, by process ID.
#[derive(Clone, Debug, Default)]
pub(super) struct CpuSnapshot(BTreeMap<u32, CpuUsage>);

impl CpuSnapshot {
    /// Captures the usage of the nodes and of this program, which sends them requests. Omits processes that have
    /// exited, and all processes if the system keeps no such statistics.
    pub(super) fn capture(nodes: impl Iterator<Item = u32>) -> Self {
        let pids = nodes.chain([std::process::id()]);
        Self(pids.filter_map(|pid| Some((pid, read_process_usage(pid)?))).collect())
    }

    /// Returns the total usage, since an earlier snapshot, of the processes that are still running.
    pub(super) fn since(&self, before: &Self) -> CpuUsage {
        let mut sum = CpuUsage::default();
        for (pid, current) in &self.0 {
            let previous = before.0.get(pid).copied().unwrap_or_default();
            sum.running += current.running.saturating_sub(previous.running);
            sum.waiting += current.waiting.saturating_sub(previous.waiting);
        }
        sum
    }
}

/// Reads a process's CPU usage, summed over its threads.
fn read_process_usage(pid: u32) -> Option<CpuUsage> {
    let threads = fs::read_dir(Path::new("/proc").join(pid.to_string()).join("task")).ok()?;
    let mut sum = CpuUsage::default();
    for thread in threads.flatten() {
        // The thread may have exited already.
        let Some(usage) =
            fs::read_to_string(thread.path().join("schedstat")).ok().and_then(|text| parse_schedstat(&text))
        else {
            continue;
        };
        sum.running += usage.running;
        sum.waiting += usage.waiting;
    }
    Some(sum)
}

/// Parses a line of `schedstat`: run time and wait time in ns, followed by the number of time slices.
fn parse_schedstat(text: &str) -> Option<CpuUsage> {
    let mut times = text.split_whitespace().map(|number| number.parse().ok().map(Duration::from_nanos));
    Some(CpuUsage { running: times.next()??, waiting: times.next()?? })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn process_that_waits_longer_than_it_runs_is_starved() {
        let parse_usage = |text| parse_schedstat(text).unwrap();
        assert!(parse_usage("1000 2000 3").is_starved() && !parse_usage("2000 2000 3").is_starved());
        assert_eq!(parse_schedstat("not counted"), None);
    }

    #[test]
    fn usage_counts_only_running_processes_since_the_snapshot() {
        let snapshot = |processes: &[(u32, u64, u64)]| {
            let usage = |running, waiting| CpuUsage {
                running: Duration::from_secs(running),
                waiting: Duration::from_secs(waiting),
            };
            CpuSnapshot(processes.iter().map(|(pid, running, waiting)| (*pid, usage(*running, *waiting))).collect())
        };
        let since = snapshot(&[(2, 5, 9), (3, 1, 1)]).since(&snapshot(&[(1, 100, 100), (2, 4, 2)]));
        assert_eq!((since.running.as_secs(), since.waiting.as_secs()), (2, 8));
    }
}
