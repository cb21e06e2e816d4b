//! Token issuance at a quarter of the peak rate, with and without a running backup.

use std::cell::Cell;
use std::time::Duration;

use bytes::Bytes;
use http::Response;
use woad_tests::Node;

use super::RUNS;
use super::backup_dir::BackupDir;
use crate::harness::{BenchCluster, token_request};
use crate::load::{self, LoadTarget, RepeatWorkload, RequestSpec, RunStats, Workload, median};
use crate::measure::READERS;
use crate::report::{Report, ResultRow, format_duration};

/// The duration of the run that finds the peak rate, and of each run without a backup.
const RUN_DURATION: Duration = Duration::from_secs(2);
/// A string that every token response contains.
const TOKEN_MARKER: &str = "access_token";
/// The fraction of the peak rate to apply.
const LOAD_FRACTION: f64 = 0.25;

/// Repeats one request until another task has finished.
struct BackgroundWorkload<'a> {
    tokens: RepeatWorkload<'a>,
    finished: &'a Cell<bool>,
}

impl Workload for BackgroundWorkload<'_> {
    fn next_request(&self, worker: usize) -> Option<RequestSpec> {
        self.tokens.next_request(worker).filter(|_| !self.finished.get())
    }

    fn accept(&self, worker: usize, response: &Response<Bytes>) -> bool {
        self.tokens.accept(worker, response)
    }
}

/// Requests tokens for as long as a backup takes.
async fn measure_during_backup(
    node: &Node,
    backup_dir: &BackupDir,
    target: &LoadTarget,
    requests: &[RequestSpec],
) -> anyhow::Result<RunStats> {
    /// A backup that takes longer than this has failed.
    const BACKUP_TIMEOUT: Duration = Duration::from_mins(30);
    let mut backup = tokio::process::Command::from(backup_dir.backup_command(node)?);
    let mut backup = backup.stdout(std::process::Stdio::null()).kill_on_drop(true).spawn()?;
    let ended = Cell::new(false);
    let workload =
        BackgroundWorkload { tokens: RepeatWorkload::new(requests, BACKUP_TIMEOUT, TOKEN_MARKER), finished: &ended };
    let wait_for_backup = async {
        let status = backup.wait().await;
        ended.set(true);
        status
    };
    let (rate, status) = tokio::join!(load::run(target, READERS, &workload), wait_for_backup);
    anyhow::ensure!(status?.success(), "the backup failed");
    rate
}

/// Runs the benchmark and adds its row.
pub(super) async fn run(cluster: &BenchCluster, backup_dir: &BackupDir, report: &mut Report) -> anyhow::Result<()> {
    let node = cluster.leader()?;
    let target = cluster.target(node)?;
    let requests = [token_request()];
    load::run(&target, READERS, &RepeatWorkload::new(&requests, RUN_DURATION, TOKEN_MARKER)).await?;
    let peak = load::run(&target, READERS, &RepeatWorkload::new(&requests, RUN_DURATION, TOKEN_MARKER)).await?;
    let readers = f64::from(u32::try_from(READERS)?);
    let target = target.with_think_time(Duration::from_secs_f64(readers / (peak.per_second * LOAD_FRACTION)));
    let mut runs = Vec::new();
    for _ in 0..RUNS {
        let baseline = load::run(&target, READERS, &RepeatWorkload::new(&requests, RUN_DURATION, TOKEN_MARKER)).await?;
        let during_backup = measure_during_backup(node, backup_dir, &target, &requests).await?;
        runs.push((during_backup.p99.as_secs_f64() / baseline.p99.as_secs_f64(), during_backup, baseline));
    }
    let (ratio, during_backup, baseline) = median(runs, |(ratio, ..)| *ratio)?;
    let name = "tokens at a quarter of the maximum rate, during a backup";
    let comparison = format!("p99 without a backup {}, ratio {ratio:.2}", format_duration(baseline.p99));
    report.add(
        ResultRow::new(name, during_backup.per_second, "/s")
            .with_percentiles(&during_backup)
            .with_comparison(&comparison),
    );
    Ok(())
}
