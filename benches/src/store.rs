//! The bare store compared with etcd, using the same calls, payload, connections and loop. Puts go to a follower of the
//! store, and to etcd's leader.

use std::path::{Path, PathBuf};
use std::time::Duration;

use woad_tests::find_program;

use crate::bottleneck::{CpuMeter, WaitCause};
use crate::etcd::{KEYS, KvCluster, KvWorkload};
use crate::flush_latency::FlushLatency;
use crate::harness::ProcessWrapper;
use crate::load::RunSeries;
use crate::measure::{READERS, RUNS};
use crate::report::{Report, ResultRow, format_duration};

/// The number of concurrent puts, and the total per run.
pub(crate) const PLANS: [(usize, usize); 3] = [(1, 600), (64, 11_000), (256, 22_000)];
const SLOW_PLANS: [(usize, usize); 3] = [(1, 40), (64, 2_500), (256, 7_000)];
pub(crate) const VALUE_BYTES: usize = 750;
const READ_DURATION: Duration = Duration::from_millis(1_100);

/// Returns the name of the row for writes.
pub(crate) fn write_row_name(in_flight: usize) -> String {
    format!("store: transactions of {VALUE_BYTES} bytes, {in_flight} in flight, one follower")
}

/// Returns the name of the row for reads.
pub(crate) fn read_row_name() -> String {
    format!("store: linearizable reads of a record, {READERS} clients, one follower")
}

fn current_binary() -> anyhow::Result<PathBuf> {
    find_program("woad-bench-store")
}

/// A series of runs, and the bottleneck of the last one.
#[derive(Default)]
struct KvSeries {
    rates: RunSeries,
    bottleneck: String,
}

impl KvSeries {
    async fn add_run(
        &mut self,
        cluster: &KvCluster,
        workload: KvWorkload,
        in_flight: usize,
        wait_cause: WaitCause,
    ) -> anyhow::Result<()> {
        let meter = CpuMeter::start();
        self.rates.add(cluster.run(workload, in_flight).await?);
        self.bottleneck = meter.stop().bottleneck(wait_cause);
        Ok(())
    }

    fn build_row(&self, name: String) -> anyhow::Result<ResultRow> {
        Ok(ResultRow::from_series(name, &self.rates)?.with_bottleneck(&self.bottleneck))
    }

    fn with_peer(&self, row: ResultRow, peer: &str, theirs: &Self) -> anyhow::Result<ResultRow> {
        Ok(row.with_peer(peer, &theirs.rates, &self.rates)?.with_note(format!("etcd: {}", theirs.bottleneck)))
    }
}

async fn measure_writes(
    ours: &KvCluster,
    etcd: Option<&KvCluster>,
    plans: &[(usize, usize)],
    flush: FlushLatency,
    suffix: &str,
    report: &mut Report,
) -> anyhow::Result<()> {
    for (in_flight, count) in plans {
        let workload = KvWorkload::Puts { count: *count, bytes: VALUE_BYTES };
        let wait_cause = WaitCause::for_writes(*in_flight);
        let mut our_runs = KvSeries::default();
        let mut theirs = KvSeries::default();
        for _ in 0..RUNS {
            our_runs.add_run(ours, workload, *in_flight, wait_cause).await?;
            if let Some(etcd) = etcd {
                theirs.add_run(etcd, workload, *in_flight, wait_cause).await?;
            }
        }
        let name = write_row_name(*in_flight) + suffix;
        let cost = format!("fdatasync p50 {} p99 {}", format_duration(flush.p50), format_duration(flush.p99));
        let mut row = our_runs.build_row(name)?.with_comparison(&format!("{cost}{suffix}"));
        if etcd.is_some() {
            row = our_runs.with_peer(row, "etcd puts at the leader", &theirs)?;
        }
        report.add(row);
    }
    Ok(())
}

async fn measure_reads(ours: &KvCluster, etcd: Option<&KvCluster>, report: &mut Report) -> anyhow::Result<()> {
    for cluster in std::iter::once(ours).chain(etcd) {
        cluster.run(KvWorkload::Puts { count: KEYS, bytes: VALUE_BYTES }, READERS).await?;
    }
    let workload = KvWorkload::Gets(READ_DURATION);
    let wait_cause = WaitCause::for_reads(READERS);
    let mut linearizable = KvSeries::default();
    let mut local = KvSeries::default();
    let mut theirs = KvSeries::default();
    for _ in 0..RUNS {
        local.add_run(ours, KvWorkload::LocalGets(READ_DURATION), READERS, wait_cause).await?;
        linearizable.add_run(ours, workload, READERS, wait_cause).await?;
        if let Some(etcd) = etcd {
            theirs.add_run(etcd, workload, READERS, wait_cause).await?;
        }
    }
    let mut row =
        linearizable.build_row(read_row_name())?.with_peer("local reads", &local.rates, &linearizable.rates)?;
    if etcd.is_some() {
        row = linearizable.with_peer(row, "etcd linearizable gets at a follower", &theirs)?;
    }
    report.add(row);
    Ok(())
}

/// Runs the benchmarks on two dedicated clusters, so that there is no other load on the machine.
pub(crate) async fn run(dir: &Path, flush: FlushLatency, report: &mut Report) -> anyhow::Result<()> {
    let dir = dir.join("alone");
    let mut ours = KvCluster::start_store(&current_binary()?, &dir, ProcessWrapper::default(), None).await?;
    let mut etcd = KvCluster::start_etcd(&dir, ProcessWrapper::default(), None).await?;
    measure_writes(&ours, etcd.as_ref(), &PLANS, flush, "", report).await?;
    measure_reads(&ours, etcd.as_ref(), report).await?;
    ours.stop().await?;
    match &mut etcd {
        Some(etcd) => etcd.stop().await,
        None => Ok(()),
    }
}

/// Repeats the writes with slower flushes, delayed by the same means for both systems.
pub(crate) async fn run_with_strace_delay(
    dir: &Path,
    etcd: Option<&KvCluster>,
    delay: Duration,
    flush: FlushLatency,
    report: &mut Report,
) -> anyhow::Result<()> {
    let wrapper = ProcessWrapper { flush_delay: Some(delay), ..ProcessWrapper::default() };
    let mut ours = KvCluster::start_store(&current_binary()?, &dir.join("slow-store"), wrapper, None).await?;
    measure_writes(&ours, etcd, &SLOW_PLANS, flush, &format!(", flush + {}", format_duration(delay)), report).await?;
    ours.stop().await
}

/// Repeats the writes for the store only, which itself sleeps after each flush. This shows the cost without a tracer.
pub(crate) async fn run_with_builtin_delay(
    dir: &Path,
    delay: Duration,
    flush: FlushLatency,
    report: &mut Report,
) -> anyhow::Result<()> {
    let mut ours =
        KvCluster::start_store(&current_binary()?, &dir.join("sleeping-store"), ProcessWrapper::default(), Some(delay))
            .await?;
    measure_writes(
        &ours,
        None,
        &SLOW_PLANS,
        flush,
        &format!(", flush + {} (built-in sleep)", format_duration(delay)),
        report,
    )
    .await?;
    ours.stop().await
}
