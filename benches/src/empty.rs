//! The cost of a node that is not used yet.

use std::time::{Duration, Instant};

use woad_tests::Node;

use crate::load::median;
use crate::machine::{cpu_time, memory_mib};
use crate::report::{Report, Row};
use crate::world::{START_WITHIN, ready_within};

/// The number of starts to time.
const STARTS: usize = 5;
/// The time allowed for one-off work after a start.
const SETTLE: Duration = Duration::from_millis(500);

/// Measures the memory of a node without realms, and how long it takes to start on its existing data.
pub(crate) async fn run(node: &mut Node, report: &mut Report) -> anyhow::Result<()> {
    let (mut starts, mut worked) = (Vec::new(), Vec::new());
    for _ in 0..STARTS {
        node.terminate().await?;
        let start = Instant::now();
        node.start(None)?;
        ready_within(node, START_WITHIN).await?;
        worked.push(cpu_time(node.process()?).as_secs_f64() * 1000.0);
        starts.push(start.elapsed().as_secs_f64() * 1000.0);
    }
    tokio::time::sleep(SETTLE).await;
    report.add(Row::new("memory of an empty node (RSS)", memory_mib(node.process()?, "VmRSS")?, "MiB"));
    let slowest = starts.iter().copied().fold(0.0, f64::max);
    let row = Row::new("start of a node, process to /readyz 200", median(starts, |each| *each)?, "ms")
        .limit(format!("own work {:.0} ms of cpu", median(worked, |each| *each)?));
    report.add(row.note(format!("slowest of {STARTS}: {slowest:.0} ms; an empty single-node cluster")));
    Ok(())
}
