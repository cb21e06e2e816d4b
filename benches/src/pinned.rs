//! Runs against a single process, which may have a dedicated CPU, and measures its CPU usage.

use std::time::Duration;

use crate::load::{self, LoadTarget, RunSeries, RunStats, Workload, median};
use crate::machine::cpu_time;
use crate::measure::{READERS, RUN_DURATIONS};
use crate::report::CpuShare;

/// The result of one run, with the CPU usage of the server and of the load generator.
#[derive(Clone)]
pub(crate) struct PinnedRun {
    stats: RunStats,
    pub(crate) server: CpuShare,
    pub(crate) generator: CpuShare,
}

impl PinnedRun {
    pub(crate) fn to_series(runs: &[Self]) -> RunSeries {
        runs.iter().map(|run| run.stats.clone()).collect()
    }

    pub(crate) fn median(runs: Vec<Self>) -> anyhow::Result<Self> {
        median(runs, |run| run.stats.per_second)
    }
}

/// Performs one run against the process with this ID, after a shorter warm-up run that is not counted.
pub(crate) async fn measure<W: Workload>(
    target: &LoadTarget,
    server: u32,
    workload: impl Fn(Duration) -> W,
) -> anyhow::Result<PinnedRun> {
    load::run(target, READERS, &workload(RUN_DURATIONS.warm_up)).await?;
    let server_before = cpu_time(server);
    let generator_before = cpu_time(std::process::id());
    let stats = load::run(target, READERS, &workload(RUN_DURATIONS.run)).await?;
    let cpu_share = |now: Duration, before: Duration| CpuShare::new(now.saturating_sub(before), &stats);
    let server = cpu_share(cpu_time(server), server_before);
    let load = cpu_share(cpu_time(std::process::id()), generator_before);
    Ok(PinnedRun { stats, server, generator: load })
}
