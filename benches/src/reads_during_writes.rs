//! The effect of slow flushes on readers: light, steady introspection at a follower, both alone and while tokens are
//! revoked there. Each revocation waits for a quorum's flush.

use std::cell::Cell;
use std::time::{Duration, Instant};

use crate::bottleneck::{CpuMeter, WaitCause};
use crate::durable_writes::revocation_workload;
use crate::harness::{BenchCluster, request_with_token};
use crate::introspection::issue_client_token;
use crate::load;
use crate::report::{Report, ResultRow, format_duration};
use crate::sign_in_burst::{CLIENTS, THINK_TIME, UntilWorkload};

/// The number of concurrent revocations, too few to saturate the CPUs.
const WRITERS: usize = 16;
/// The total number of revocations.
const WRITES: usize = 2000;
/// The duration of the run without revocations.
const BASELINE_DURATION: Duration = Duration::from_secs(3);

/// Runs the benchmark and adds its row.
pub(crate) async fn run(cluster: &BenchCluster, delay: Duration, report: &mut Report) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let request = request_with_token("/introspect", &issue_client_token(cluster).await?);
    let writer = cluster.target(follower)?;
    let reader = cluster.target(follower)?.with_think_time(THINK_TIME);
    let start = Instant::now();
    let baseline =
        load::run(&reader, CLIENTS, &UntilWorkload::new(&request, &|| start.elapsed() > BASELINE_DURATION)).await?;

    let writes = revocation_workload(cluster, WRITES).await?;
    let finished = Cell::new(false);
    let meter = CpuMeter::start();
    let writing = async {
        let result = load::run(&writer, WRITERS, &writes).await;
        finished.set(true);
        result
    };
    let is_finished = || finished.get();
    let until = UntilWorkload::new(&request, &is_finished);
    let (written, loaded) = futures::join!(writing, load::run(&reader, CLIENTS, &until));
    let written = written?;
    let loaded = loaded?;
    let usage = meter.stop();

    let name = format!(
        "introspection during {WRITERS} concurrent revocations, {CLIENTS} paced clients, one follower, \
         flush + {}: p99",
        format_duration(delay)
    );
    let row = ResultRow::new(name, loaded.p99.as_secs_f64() * 1e3, "ms")
        .with_percentiles(&loaded)
        .with_bottleneck(usage.bottleneck(WaitCause::RoundTrips));
    report.add(
        row.with_comparison(&format!(
            "without that load: p50 {}, p99 {}",
            format_duration(baseline.p50),
            format_duration(baseline.p99)
        ))
        .with_note(format!(
            "{:.0} concurrent revocations per second, p50 {}",
            written.per_second,
            format_duration(written.p50)
        )),
    );
    Ok(())
}
