//! Detects whether the demo's processes got CPU time when they needed it. If they did not, delays cannot be blamed on
//! the cluster.

use std::collections::BTreeMap;
use std::fmt;
use std::fs;
use std::path::Path;
use std::time::Duration;

/// How long threads ran, and how long they waited for a CPU.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Share {
    had: Duration,
    waited: Duration,
}

impl Share {
    /// Returns whether the threads waited longer than they ran, so that work took more than twice as long.
    pub(super) fn is_too_small(self) -> bool {
        self.waited > self.had
    }
}

impl fmt::Display for Share {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (had, waited) = (self.had.as_secs_f64(), self.waited.as_secs_f64());
        write!(f, "the demo's threads ran for {had:.1} s and waited {waited:.1} s for a CPU")
    }
}

/// The CPU usage of processes at one point in time, by process ID.
#[derive(Clone, Debug, Default)]
pub(super) struct Shares(BTreeMap<u32, Share>);

impl Shares {
    /// Captures the usage of the nodes and of this program, which sends them requests. Omits processes that have
    /// exited, and all processes if the system keeps no such statistics.
    pub(super) fn now(nodes: impl Iterator<Item = u32>) -> Self {
        let all = nodes.chain([std::process::id()]);
        Self(all.filter_map(|pid| Some((pid, of(pid)?))).collect())
    }

    /// Returns the total usage, since an earlier snapshot, of the processes that are still running.
    pub(super) fn since(&self, before: &Self) -> Share {
        let mut sum = Share::default();
        for (pid, now) in &self.0 {
            let then = before.0.get(pid).copied().unwrap_or_default();
            sum.had += now.had.saturating_sub(then.had);
            sum.waited += now.waited.saturating_sub(then.waited);
        }
        sum
    }
}

/// Reads a process's CPU usage, summed over its threads.
fn of(pid: u32) -> Option<Share> {
    let threads = fs::read_dir(Path::new("/proc").join(pid.to_string()).join("task")).ok()?;
    let mut sum = Share::default();
    for thread in threads.flatten() {
        // The thread may have exited already.
        let Some(share) = fs::read_to_string(thread.path().join("schedstat")).ok().and_then(|text| parse(&text)) else {
            continue;
        };
        sum.had += share.had;
        sum.waited += share.waited;
    }
    Some(sum)
}

/// Parses a line of `schedstat`: run time and wait time in ns, followed by the number of time slices.
fn parse(text: &str) -> Option<Share> {
    let mut times = text.split_whitespace().map(|number| number.parse().ok().map(Duration::from_nanos));
    Some(Share { had: times.next()??, waited: times.next()?? })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn who_waits_longer_than_it_runs_has_too_little() {
        let share = |text| parse(text).unwrap();
        assert!(share("1000 2000 3").is_too_small() && !share("2000 2000 3").is_too_small());
        assert_eq!(parse("not counted"), None);
    }

    #[test]
    fn only_what_still_runs_counts_and_only_from_then_on() {
        let shares = |all: &[(u32, u64, u64)]| {
            let share = |had, waited| Share { had: Duration::from_secs(had), waited: Duration::from_secs(waited) };
            Shares(all.iter().map(|(pid, had, waited)| (*pid, share(*had, *waited))).collect())
        };
        let since = shares(&[(2, 5, 9), (3, 1, 1)]).since(&shares(&[(1, 100, 100), (2, 4, 2)]));
        assert_eq!((since.had.as_secs(), since.waited.as_secs()), (2, 8));
    }
}
