//! The setup and reporting that all benchmarks share.

use std::path::Path;
use std::time::Instant;

use crate::flush_latency::{self, FlushLatency};
use crate::machine::{self, MachineMonitor};
use crate::measure::RUNS;
use crate::report::{Report, format_duration, print_progress};

/// Runs a benchmark and prints its table.
pub(crate) fn run(
    benchmark: impl AsyncFnOnce(&Path, FlushLatency, &mut Report) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime.block_on(async {
        let monitor = MachineMonitor::start();
        let started = Instant::now();
        let dir = tempfile::tempdir()?;
        let mut report = Report::default();
        let flush = flush_latency::measure_flush(dir.path())?;
        print_progress(&format!(
            "fdatasync of 512 B appends: p50 {}, p99 {}",
            format_duration(flush.p50),
            format_duration(flush.p99)
        ));
        benchmark(dir.path(), flush, &mut report).await?;
        let flush_after = flush_latency::measure_flush(dir.path())?;
        let heading = format!(
            "{}; duration {:.0} s; medians of {RUNS} runs; three nodes and plain HTTP/1.1 over loopback unless \
             stated; mutual TLS between nodes; servers and load generator on one machine\n\
             fdatasync of 512 B appends: p50 {}, p99 {}; at the end p50 {}, p99 {}",
            machine::description(),
            started.elapsed().as_secs_f64(),
            format_duration(flush.p50),
            format_duration(flush.p99),
            format_duration(flush_after.p50),
            format_duration(flush_after.p99),
        );
        let machine_load = monitor.stop();
        report.print(&heading, &machine_load)?;
        if let Some(file) = std::env::var_os("WOAD_BENCH_JSON") {
            std::fs::write(&file, format!("{:#}\n", report.to_json(&heading, &machine_load)))?;
        }
        if let Some((file, svg)) = std::env::var_os("WOAD_BENCH_SVG").zip(report.render_svg()?) {
            std::fs::write(&file, svg)?;
        }
        Ok(())
    })
}
