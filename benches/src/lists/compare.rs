//! Checks the responses of scenarios, and compares their latency on two nodes.

use std::time::Duration;

use anyhow::ensure;
use http::StatusCode;

use super::BASELINE_USERS;
use super::scenarios::ListScenario;
use crate::bottleneck::{CpuMeter, WaitCause};
use crate::load::{self, RepeatWorkload, RunSeries, RunStats};
use crate::measure::RUNS;
use crate::report::{ResultRow, print_progress};

/// The number of clients, each with one request in flight. It equals the number of full scans that a node runs
/// concurrently.
const CLIENTS: usize = 4;

/// Sends each request once, and returns the size of the largest response.
async fn check(scenario: &ListScenario) -> anyhow::Result<usize> {
    let mut bytes = 0;
    for request in &scenario.requests {
        let response = scenario.target.send(0, request).await?;
        ensure!(response.status() == StatusCode::OK, "status {} for {request:?}", response.status());
        let has_needle = String::from_utf8_lossy(response.body()).contains(scenario.needle);
        ensure!(has_needle, "{:?} is missing from the response to {request:?}", scenario.needle);
        bytes = response.body().len().max(bytes);
    }
    Ok(bytes)
}

/// Checks every scenario, and fails with the list of all mismatches.
pub(super) async fn check_all(scenarios: &[ListScenario]) -> anyhow::Result<()> {
    let mut mismatches = Vec::new();
    for scenario in scenarios {
        if let Err(error) = check(scenario).await {
            mismatches.push(format!("{}: {error:#}", scenario.name));
        }
    }
    ensure!(mismatches.is_empty(), "unexpected responses:\n{}", mismatches.join("\n"));
    print_progress(&format!("all {} scenarios respond as expected", scenarios.len()));
    Ok(())
}

async fn sample(scenario: &ListScenario, duration: Duration) -> anyhow::Result<RunStats> {
    load::run(&scenario.target, CLIENTS, &RepeatWorkload::new(&scenario.requests, duration, scenario.needle)).await
}

/// Measures a scenario, alternating between the small node and the one with this many users.
pub(super) async fn measure(small: &ListScenario, large: &ListScenario, users: usize) -> anyhow::Result<ResultRow> {
    let bytes = check(large).await?;
    sample(small, small.durations.warm_up).await?;
    sample(large, large.durations.warm_up).await?;
    let mut small_runs = RunSeries::default();
    let mut large_runs = RunSeries::default();
    let meter = CpuMeter::start();
    for _ in 0..RUNS {
        small_runs.add(sample(small, small.durations.run).await?);
        large_runs.add(sample(large, large.durations.run).await?);
    }
    let limit = meter.stop().bottleneck(WaitCause::RoundTrips);
    Ok(ResultRow::from_series(format!("{}, {CLIENTS} clients, {users} users", large.name), &large_runs)?
        .with_bottleneck(limit)
        .with_peer_latency(&format!("with {BASELINE_USERS} users"), &small_runs, &large_runs)?
        .with_comparison(&format!("{} KiB", bytes.div_ceil(1024))))
}
