//! The memory usage of nodes after a workload.

use woad_tests::Node;

use crate::harness::BenchCluster;
use crate::machine::memory_mib;
use crate::report::{Report, ResultRow};

/// Adds a row with the leader's memory, and the followers' for comparison.
pub(crate) fn add_memory_row(cluster: &BenchCluster, when: &str, report: &mut Report) -> anyhow::Result<()> {
    let [first, second] = cluster.followers()?;
    let resident_mib = |node: &Node| memory_mib(node.process_id()?, "VmRSS");
    let first = resident_mib(first)?;
    let second = resident_mib(second)?;
    let row = ResultRow::new(format!("memory of the leader (RSS) {when}"), resident_mib(cluster.leader()?)?, "MiB");
    report.add(row.with_comparison(&format!("followers {first:.0} and {second:.0} MiB")));
    Ok(())
}
