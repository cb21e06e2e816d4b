//! Loads users over SCIM through both followers, and measures the load rate, the nodes' memory and the cost of reads.

use std::time::{Duration, Instant};

use crate::limit::{Meter, Waits};
use crate::load;
use crate::memory::memory;
use crate::report::{Report, Row, progress};
use crate::scim::{self, Provisioner};
use crate::world::Cluster;

/// The user counts at which baseline reads are measured, and at which memory is sampled along the way.
const FEW: usize = 1_000;
const MANY: usize = 100_000;
const CREATES: usize = 64;
/// The number of creates between two progress messages.
const AT_ONCE: usize = 10_000;
/// The time allowed for one-off work after a load.
const SETTLE: Duration = Duration::from_secs(2);

/// Creates users until there are `count`. They have no passwords, because hashing would dominate the measurement.
async fn load(cluster: &Cluster, by: &Provisioner, count: usize) -> anyhow::Result<()> {
    let call = by.call(cluster.followers()?, cluster)?;
    while by.made() < count {
        load::run(&call, CREATES, &by.creates(AT_ONCE.min(count - by.made()))).await?;
        progress(&format!("{} users", by.made()));
    }
    Ok(())
}

/// Runs the benchmarks and adds their rows.
pub(crate) async fn run(cluster: &Cluster, by: &Provisioner, count: usize, report: &mut Report) -> anyhow::Result<()> {
    load(cluster, by, FEW.min(count)).await?;
    scim::reads(cluster, by, report).await?;
    let (before, mut took, meter) = (by.made(), Duration::ZERO, Meter::start());
    for goal in [MANY.min(count), count] {
        let start = Instant::now();
        load(cluster, by, goal).await?;
        took += start.elapsed();
        if goal == MANY && goal < count {
            tokio::time::sleep(SETTLE).await;
            memory(cluster, &format!("after {goal} users were loaded"), report)?;
        }
    }
    let per_second = f64::from(u32::try_from(count - before)?) / took.as_secs_f64();
    let name = format!("{count} users made by SCIM, {CREATES} in flight, both followers of three");
    report.add(Row::new(name, per_second, "/s").limit(meter.stop().limit(Waits::Flush)));
    tokio::time::sleep(SETTLE).await;
    memory(cluster, &format!("after {count} users were loaded"), report)?;
    scim::reads(cluster, by, report).await?;
    memory(cluster, "after reads of them", report)
}
