//! Repeats the write benchmarks, for both Woad and etcd, with each flush as slow as on a disk without a write cache.

use std::path::Path;
use std::time::Duration;

use woad_tests::NodeSpec;

use crate::durable_writes::{self, DurablePlan};
use crate::etcd::KvCluster;
use crate::flush_latency::FlushLatency;
use crate::harness::{BenchCluster, ProcessWrapper, flush_delay};
use crate::reads_during_writes;
use crate::refresh;
use crate::report::{Report, print_progress};
use crate::store;
use crate::token_families::RefreshFamilies;

/// The time that a disk without a write cache may take for a flush.
const DELAY: Duration = Duration::from_millis(10);
/// The plans for slow flushes. Each run takes a second or two.
const PLANS: [DurablePlan; 3] = [
    DurablePlan { in_flight: 1, transactions: 40, flush_delay: Some(DELAY) },
    DurablePlan { in_flight: 64, transactions: 1800, flush_delay: Some(DELAY) },
    DurablePlan { in_flight: 256, transactions: 3500, flush_delay: Some(DELAY) },
];
/// The numbers of concurrent refreshes.
const REFRESHES: [usize; 2] = [1, 64];

/// Runs the benchmarks and adds their rows. The cluster's flushes stay slow afterwards.
pub(crate) async fn run(
    cluster: &mut BenchCluster,
    dir: &Path,
    families: &RefreshFamilies,
    flush_latency: FlushLatency,
    report: &mut Report,
) -> anyhow::Result<()> {
    let strace = flush_delay::is_supported();
    let wrapper = ProcessWrapper { flush_delay: Some(DELAY), ..ProcessWrapper::default() };
    let mut etcd = if strace {
        KvCluster::start_etcd(&dir.join("slow"), wrapper, None).await?
    } else {
        print_progress(
            "strace does not work here: Woad is slowed down by node.debug_fsync_delay instead, and etcd is skipped",
        );
        None
    };
    if strace {
        store::run_with_strace_delay(dir, etcd.as_ref(), DELAY, flush_latency, report).await?;
    }
    store::run_with_builtin_delay(dir, DELAY, flush_latency, report).await?;
    let slow_down = |site: &mut NodeSpec| {
        if strace {
            site.wrapper = wrapper.args();
        } else {
            site.node_settings = format!("debug_fsync_delay = '{}us'", DELAY.as_micros());
        }
    };
    cluster.restart(slow_down).await?;
    for plan in PLANS {
        durable_writes::run(cluster, etcd.as_ref(), plan, flush_latency, report).await?;
    }
    if let Some(etcd) = &mut etcd {
        etcd.stop().await?;
    }
    reads_during_writes::run(cluster, DELAY, report).await?;
    for in_flight in REFRESHES {
        let plan = refresh::RotationPlan { in_flight, flush_delay: Some(DELAY), flush_latency };
        refresh::measure_rotation(cluster, families, plan, None, report).await?;
    }
    Ok(())
}
