//! Loads users over SCIM through both followers, and measures the load rate, the nodes' memory and the cost of reads.

use std::time::{Duration, Instant};

use crate::bottleneck::{CpuMeter, WaitCause};
use crate::harness::BenchCluster;
use crate::load;
use crate::memory::add_memory_row;
use crate::report::{Report, ResultRow, print_progress};
use crate::scim::{self, Provisioner};

/// The user count at which baseline reads are measured.
const BASELINE_USERS: usize = 1_000;
/// The user count at which memory is sampled along the way.
const MEMORY_CHECKPOINT_USERS: usize = 100_000;
const CONCURRENT_CREATES: usize = 64;
/// The number of creates between two progress messages.
const PROGRESS_STEP: usize = 10_000;
/// The time allowed for one-off work after a load.
const SETTLE_TIME: Duration = Duration::from_secs(2);

/// Creates users until there are `count`. They have no passwords, because hashing would dominate the measurement.
async fn create_users(cluster: &BenchCluster, provisioner: &Provisioner, count: usize) -> anyhow::Result<()> {
    let target = provisioner.target(cluster.followers()?, cluster)?;
    while provisioner.created() < count {
        load::run(
            &target,
            CONCURRENT_CREATES,
            &provisioner.create_workload(PROGRESS_STEP.min(count - provisioner.created())),
        )
        .await?;
        print_progress(&format!("{} users", provisioner.created()));
    }
    Ok(())
}

/// Runs the benchmarks and adds their rows.
pub(crate) async fn run(
    cluster: &BenchCluster,
    provisioner: &Provisioner,
    count: usize,
    report: &mut Report,
) -> anyhow::Result<()> {
    create_users(cluster, provisioner, BASELINE_USERS.min(count)).await?;
    scim::measure_reads(cluster, provisioner, report).await?;
    let before = provisioner.created();
    let mut elapsed = Duration::ZERO;
    let meter = CpuMeter::start();
    for goal in [MEMORY_CHECKPOINT_USERS.min(count), count] {
        let start = Instant::now();
        create_users(cluster, provisioner, goal).await?;
        elapsed += start.elapsed();
        if goal == MEMORY_CHECKPOINT_USERS && goal < count {
            tokio::time::sleep(SETTLE_TIME).await;
            add_memory_row(cluster, &format!("after {goal} users were loaded"), report)?;
        }
    }
    let per_second = f64::from(u32::try_from(count - before)?) / elapsed.as_secs_f64();
    let name = format!("{count} users created through SCIM, {CONCURRENT_CREATES} in flight, both followers");
    report.add(ResultRow::new(name, per_second, "/s").with_bottleneck(meter.stop().bottleneck(WaitCause::Flush)));
    tokio::time::sleep(SETTLE_TIME).await;
    add_memory_row(cluster, &format!("after {count} users were loaded"), report)?;
    scim::measure_reads(cluster, provisioner, report).await?;
    add_memory_row(cluster, "after the read benchmarks", report)
}
