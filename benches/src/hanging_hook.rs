//! The latency of one client's tokens while the hook of another client hangs.

use std::time::Duration;

use anyhow::ensure;
use http::StatusCode;
use serde_json::json;
use woad_tests::{TestCa, WebhookServer, free_address};

use crate::harness::{BenchCluster, token_request};
use crate::load::{self, LoadTarget, RepeatWorkload, RunSeries, RunStats, median};
use crate::measure::{READERS, RUNS};
use crate::report::{Report, ResultRow, format_duration, print_progress};
use crate::runner;

/// Longer than a hook's timeout, so that each run includes requests that fail and are sent again.
const RUN_DURATION: Duration = Duration::from_millis(3_900);
/// The number of requests that wait for the hook at any time.
const WAITING_REQUESTS: usize = 100;
/// The highest acceptable ratio of the p99 latencies.
const TARGET_RATIO: f64 = 2.0;

/// Runs the benchmark.
///
/// # Errors
/// When a request fails or, after the table is printed, when the target is missed.
pub(crate) fn run() -> anyhow::Result<()> {
    let mut ratio = 0.0;
    runner::run(async |dir, _, report| {
        let mut cluster = BenchCluster::start(dir).await?;
        let ca = TestCa::new()?;
        let section = ca.outgoing_section(&dir.join("hook-ca.pem"))?;
        cluster.restart(|spec| spec.config_sections.push_str(&section)).await?;
        let address = free_address()?;
        let hook = WebhookServer::start(address, &ca, dir, Duration::from_secs(10)).await?;
        ratio = Box::pin(compare(&cluster, &format!("https://{address}/"), report)).await?;
        ensure!(!hook.requests().is_empty(), "the hook was never asked");
        cluster.processes.stop().await
    })?;
    ensure!(ratio <= TARGET_RATIO, "the p99 ratio {ratio:.2} is above the target");
    Ok(())
}

async fn measure(target: &LoadTarget) -> anyhow::Result<RunStats> {
    load::run(target, READERS, &RepeatWorkload::new(&[token_request()], RUN_DURATION, "access_token")).await
}

/// Sends requests that wait for the hook, one after another, until the run ends.
async fn wait_for_hook(target: &LoadTarget, worker: usize) -> anyhow::Result<()> {
    let started = std::time::Instant::now();
    while started.elapsed() < RUN_DURATION {
        let status = target.send(worker, &token_request()).await?.status();
        ensure!(status == StatusCode::SERVICE_UNAVAILABLE, "a request that waits for the hook got {status}");
    }
    Ok(())
}

/// Adds the rows, and returns the median ratio of the p99 latencies.
async fn compare(cluster: &BenchCluster, url: &str, report: &mut Report) -> anyhow::Result<f64> {
    let (admin, realm) = (cluster.admin()?, &cluster.realm);
    let hooked = realm.create_client(admin, "hooked").await?;
    let body = json!({ "point": "token", "url": url, "clients": [hooked.id] }).to_string();
    admin
        .send("PUT", &format!("/v1/realms/{}/hooks/slow", realm.id), "application/json", body.into())
        .await?
        .expect_status(200)?;
    let [follower, _] = cluster.followers()?;
    let others = cluster.target(follower)?;
    let waiting = cluster
        .target(follower)?
        .with_header(http::header::AUTHORIZATION, &crate::harness::basic_auth_header(&hooked))?;
    measure(&others).await?;
    let (mut quiet, mut disturbed, mut ratios) = (RunSeries::default(), RunSeries::default(), Vec::new());
    for round in 1..=RUNS {
        print_progress(&format!("round {round} of {RUNS}"));
        let baseline = measure(&others).await?;
        let waiters =
            futures::future::try_join_all((0..WAITING_REQUESTS).map(|worker| wait_for_hook(&waiting, worker)));
        let (stats, _) = tokio::try_join!(measure(&others), waiters)?;
        ratios.push(stats.p99.as_secs_f64() / baseline.p99.as_secs_f64());
        quiet.add(baseline);
        disturbed.add(stats);
    }
    let ratio = median(ratios, |ratio| *ratio)?;
    let name = format!("client credentials, one follower, {READERS} clients");
    report.add(ResultRow::from_series(name.as_str(), &quiet)?);
    let row = ResultRow::from_series(format!("{name}, while {WAITING_REQUESTS} requests wait for a hook"), &disturbed)?;
    let comparison = format!("p99 without them {}, ratio {ratio:.2}", format_duration(quiet.median()?.p99));
    report.add(row.with_comparison(&comparison).with_note(format!("the target ratio is at most {TARGET_RATIO}")));
    Ok(ratio)
}
