//! The cost of a node that is not used yet.

use std::time::{Duration, Instant};

use woad_tests::Node;

use crate::harness::{START_TIMEOUT, wait_until_ready};
use crate::load::median;
use crate::machine::{cpu_time, memory_mib};
use crate::report::{Report, ResultRow};

/// The number of starts to time.
const STARTS: usize = 5;
/// The time allowed for one-off work after a start.
const SETTLE_TIME: Duration = Duration::from_millis(500);

/// Measures the memory of a node without realms, and how long it takes to start on its existing data.
pub(crate) async fn run(node: &mut Node, report: &mut Report) -> anyhow::Result<()> {
    let mut starts = Vec::new();
    let mut cpu_times = Vec::new();
    for _ in 0..STARTS {
        node.terminate().await?;
        let start = Instant::now();
        node.start(None)?;
        wait_until_ready(node, START_TIMEOUT).await?;
        cpu_times.push(cpu_time(node.process_id()?).as_secs_f64() * 1000.0);
        starts.push(start.elapsed().as_secs_f64() * 1000.0);
    }
    tokio::time::sleep(SETTLE_TIME).await;
    report.add(ResultRow::new("memory of an empty node (RSS)", memory_mib(node.process_id()?, "VmRSS")?, "MiB"));
    let slowest = starts.iter().copied().fold(0.0, f64::max);
    let row = ResultRow::new("startup of an empty node, until ready", median(starts, |each| *each)?, "ms")
        .with_bottleneck(format!("{:.0} ms of CPU time", median(cpu_times, |each| *each)?));
    report.add(row.with_note(format!("slowest of {STARTS}: {slowest:.0} ms; an empty single-node cluster")));
    Ok(())
}
