//! The memory usage of nodes after a workload.

use woad_tests::Node;

use crate::machine::memory_mib;
use crate::report::{Report, Row};
use crate::world::Cluster;

/// Adds a row with the leader's memory, and the followers' for comparison.
pub(crate) fn memory(cluster: &Cluster, when: &str, report: &mut Report) -> anyhow::Result<()> {
    let [first, second] = cluster.followers()?;
    let mib = |node: &Node| memory_mib(node.process()?, "VmRSS");
    let (first, second) = (mib(first)?, mib(second)?);
    let row = Row::new(format!("memory of the leader (RSS) {when}"), mib(cluster.leader()?)?, "MiB");
    report.add(row.beside_text(&format!("followers {first:.0} and {second:.0} MiB")));
    Ok(())
}
