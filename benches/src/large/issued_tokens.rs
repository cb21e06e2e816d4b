//! Shows that issuing tokens stores nothing, by comparing the nodes' disk usage before and after very many are issued.

use crate::bottleneck::{CpuMeter, WaitCause};
use crate::harness::{BenchCluster, token_request};
use crate::load::{self, CountedWorkload};
use crate::report::{Report, ResultRow, print_progress};

use super::disk_usage::used_mib;

/// The number of clients, spread over all nodes.
const CONNECTIONS: usize = 96;
/// The number of tokens between two progress messages.
const PROGRESS_STEP: usize = 100_000;

fn disk_usage(cluster: &BenchCluster) -> Vec<f64> {
    cluster.nodes().iter().map(|node| used_mib(&node.data_dir())).collect()
}

fn format_sizes(sizes: &[f64]) -> String {
    let sizes: Vec<String> = sizes.iter().map(|size| format!("{size:.0}")).collect();
    sizes.join(", ")
}

/// Runs the benchmark and adds its rows.
pub(crate) async fn run(cluster: &BenchCluster, count: usize, report: &mut Report) -> anyhow::Result<()> {
    let target = cluster.target_for(&cluster.client, cluster.nodes())?;
    let before = disk_usage(cluster);
    let mut issued = 0;
    let mut elapsed = 0.0;
    let meter = CpuMeter::start();
    while issued < count {
        let batch = PROGRESS_STEP.min(count - issued);
        elapsed += load::run(&target, CONNECTIONS, &CountedWorkload::new(token_request(), batch, "access_token"))
            .await?
            .elapsed
            .as_secs_f64();
        issued += batch;
        print_progress(&format!("{issued} tokens"));
    }
    let per_second = f64::from(u32::try_from(count)?) / elapsed;
    let row = ResultRow::new(format!("tokens, ES256, at all three nodes, {CONNECTIONS} connections"), per_second, "/s");
    report.add(row.with_bottleneck(meter.stop().bottleneck(WaitCause::RoundTrips)));
    let after = disk_usage(cluster);
    let largest = after.iter().copied().fold(0.0, f64::max);
    let row = ResultRow::new(format!("disk usage of the largest node after issuing {count} tokens"), largest, "MiB");
    let comparison = format!("before: {} MiB; after: {} MiB", format_sizes(&before), format_sizes(&after));
    report.add(row.with_bottleneck("no writes").with_comparison(&comparison));
    Ok(())
}
