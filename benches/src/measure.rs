//! Runs a workload against three nodes and records the resources that each process used.

use std::time::Duration;

use woad_tests::Node;

use crate::bottleneck::{CpuMeter, CpuUsage};
use crate::harness::{BenchCluster, MetricsSample};
use crate::load::{self, LoadTarget, RunSeries, RunStats, Workload, median};
use crate::machine::cpu_time;
use crate::report::CpuShare;

/// The number of runs per row, alternating with its peers'. There are many short runs because the machine's speed
/// changes within seconds.
pub(crate) const RUNS: usize = 9;
/// The duration of the warm-up and of each run, for workloads that do not end by themselves.
pub(crate) const RUN_DURATIONS: RunDurations =
    RunDurations { warm_up: Duration::from_millis(300), run: Duration::from_millis(800) };
/// The number of reading clients, each with one request in flight.
pub(crate) const READERS: usize = 32;

/// The durations of a series of runs.
#[derive(Clone, Copy)]
pub(crate) struct RunDurations {
    /// The duration of the warm-up run, which is not counted.
    pub(crate) warm_up: Duration,
    /// The duration of each counted run.
    pub(crate) run: Duration,
}

/// A node's metrics and CPU time, sampled before or after a run.
struct NodeSample {
    metrics: MetricsSample,
    cpu_time: Duration,
}

impl NodeSample {
    async fn capture(node: &Node) -> anyhow::Result<Self> {
        Ok(Self { metrics: MetricsSample::scrape(node).await?, cpu_time: cpu_time(node.process_id()?) })
    }
}

/// The result and resource usage of one run.
#[derive(Clone)]
pub(crate) struct ClusterRun {
    pub(crate) stats: RunStats,
    pub(crate) apply: ApplyStats,
    pub(crate) shares: CpuShares,
    pub(crate) usage: CpuUsage,
    pub(crate) in_flight: usize,
}

/// The CPU usage of each process.
#[derive(Clone)]
pub(crate) struct CpuShares {
    leader: CpuShare,
    followers: [CpuShare; 2],
    generator: CpuShare,
}

impl std::fmt::Display for CpuShares {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self { leader, followers: [first, second], generator: load } = self;
        write!(f, "leader {leader}; followers {first}, and {second}; load generator {load}")
    }
}

/// A follower's work per transaction, and the number of transactions that shared a flush on the leader.
#[derive(Clone)]
pub(crate) struct ApplyStats {
    guards: f64,
    bytes: f64,
    apply_micros: f64,
    entries_per_flush: f64,
    conflicts: f64,
    /// The number of transactions per request.
    transactions_per_request: f64,
}

impl std::fmt::Display for ApplyStats {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        let Self {
            guards,
            bytes,
            apply_micros,
            entries_per_flush: per_flush,
            conflicts,
            transactions_per_request: per_request,
        } = self;
        write!(f, "{per_request:.2} transactions per request, each {guards:.1} guards, {bytes:.0} bytes")?;
        write!(f, ", apply {apply_micros:.0} µs, {conflicts:.3} conflicts; {per_flush:.1} per flush at the leader")
    }
}

/// Performs one run.
pub(crate) async fn run_once(
    cluster: &BenchCluster,
    target: &LoadTarget,
    in_flight: usize,
    workload: &dyn Workload,
) -> anyhow::Result<ClusterRun> {
    let leader = cluster.leader()?;
    let [first, second] = cluster.followers()?;
    let before =
        [NodeSample::capture(leader).await?, NodeSample::capture(first).await?, NodeSample::capture(second).await?];
    let generator = cpu_time(std::process::id());
    let meter = CpuMeter::start();
    let stats = load::run(target, in_flight, workload).await?;
    let usage = meter.stop();
    let generator = CpuShare::new(cpu_time(std::process::id()).saturating_sub(generator), &stats);
    let after =
        [NodeSample::capture(leader).await?, NodeSample::capture(first).await?, NodeSample::capture(second).await?];
    let [leader_before, first_before, second_before] = &before;
    let [leader, first, second] = &after;
    let cpu_share =
        |after: &NodeSample, before: &NodeSample| CpuShare::new(after.cpu_time.saturating_sub(before.cpu_time), &stats);
    let shares = CpuShares {
        leader: cpu_share(leader, leader_before),
        followers: [cpu_share(first, first_before), cpu_share(second, second_before)],
        generator,
    };
    let follower_delta = |name: &str| first.metrics.delta_since(&first_before.metrics, name);
    let leader_delta = |name: &str| leader.metrics.delta_since(&leader_before.metrics, name);
    let entries = follower_delta("woad_apply_entries_total");
    let apply = ApplyStats {
        guards: follower_delta("woad_apply_guards_total") / entries,
        bytes: follower_delta("woad_apply_bytes_total") / entries,
        apply_micros: follower_delta("woad_apply_seconds_total") / entries * 1e6,
        entries_per_flush: leader_delta("woad_apply_entries_total") / leader_delta("woad_wal_fsync_seconds_count"),
        conflicts: follower_delta("woad_apply_conflicts_total") / entries,
        transactions_per_request: entries / f64::from(stats.requests.max(1)),
    };
    Ok(ClusterRun { stats, apply, shares, usage, in_flight })
}

/// The runs of one row.
#[derive(Default)]
pub(crate) struct ClusterRuns(Vec<ClusterRun>);

impl ClusterRuns {
    pub(crate) fn add(&mut self, run: ClusterRun) {
        self.0.push(run);
    }

    /// Returns the run with the median rate.
    ///
    /// # Errors
    /// When there are no runs.
    pub(crate) fn median(&self) -> anyhow::Result<ClusterRun> {
        median(self.0.clone(), |run| run.stats.per_second)
    }

    pub(crate) fn rates(&self) -> RunSeries {
        self.0.iter().map(|run| run.stats.clone()).collect()
    }
}

/// Performs [`RUNS`] runs, each with a new workload, after a shorter warm-up run that is not counted.
pub(crate) async fn run_series<W: Workload>(
    cluster: &BenchCluster,
    target: &LoadTarget,
    in_flight: usize,
    workload: impl Fn(Duration) -> W,
    durations: RunDurations,
) -> anyhow::Result<ClusterRuns> {
    load::run(target, in_flight, &workload(durations.warm_up)).await?;
    let mut runs = ClusterRuns::default();
    for _ in 0..RUNS {
        runs.add(run_once(cluster, target, in_flight, &workload(durations.run)).await?);
    }
    Ok(runs)
}
