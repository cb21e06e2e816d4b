//! The refresh grant at both followers. It costs one durable transaction, or none if the client reuses its refresh
//! token.

use std::cell::RefCell;
use std::time::{Duration, Instant};

use bytes::Bytes;
use http::{Response, StatusCode};
use serde_json::Value;

use crate::bottleneck::WaitCause;
use crate::flush_latency::FlushLatency;
use crate::harness::{BenchCluster, RefreshMode};
use crate::load::{RequestSpec, Workload};
use crate::measure::{self, ClusterRuns, RUN_DURATIONS};
use crate::report::{Report, ResultRow, format_duration};
use crate::token_families::RefreshFamilies;

/// The step from one family of a connection to the next, so that a run is spread over all families however many there
/// are. It is prime, so that every family is used once before any is used twice.
const STRIDE: usize = 7919;

/// Refreshes families in rotation. Each connection has its own families.
struct RefreshWorkload<'a> {
    families: &'a RefreshFamilies,
    /// For each connection, the position of its next family.
    positions: RefCell<Vec<usize>>,
    deadline: Instant,
    mode: RefreshMode,
}

impl<'a> RefreshWorkload<'a> {
    fn new(families: &'a RefreshFamilies, connections: usize, duration: Duration, refresh: RefreshMode) -> Self {
        let first = families.runs.replace(families.runs.get() + 1);
        let positions = RefCell::new(vec![first; connections]);
        Self { families, positions, deadline: Instant::now() + duration, mode: refresh }
    }

    /// Returns the index of the family that a connection refreshes next.
    fn current_family(&self, worker: usize) -> Option<usize> {
        let positions = self.positions.borrow();
        let connections = positions.len();
        let count = self.families.count();
        let owned_count = count.checked_sub(worker)?.div_ceil(connections).max(1);
        Some(positions.get(worker)? % owned_count * connections + worker)
    }
}

/// Extracts the refresh token from a response that also has an access token.
fn parse_refresh_token(body: &[u8]) -> Option<String> {
    let body: Value = serde_json::from_slice(body).ok()?;
    body.get("access_token")?;
    Some(body.get("refresh_token")?.as_str()?.to_owned())
}

impl Workload for RefreshWorkload<'_> {
    fn next_request(&self, worker: usize) -> Option<RequestSpec> {
        let tokens = self.families.tokens.borrow();
        let token = tokens.get(self.current_family(worker)?).filter(|_| Instant::now() < self.deadline)?;
        Some(RequestSpec::post("/token", Bytes::from(format!("grant_type=refresh_token&refresh_token={token}"))))
    }

    fn accept(&self, worker: usize, response: &Response<Bytes>) -> bool {
        let Some(family) = self.current_family(worker) else { return false };
        let mut tokens = self.families.tokens.borrow_mut();
        let mut positions = self.positions.borrow_mut();
        let (Some(current), Some(returned)) = (tokens.get_mut(family), parse_refresh_token(response.body())) else {
            return false;
        };
        let is_unchanged = *current == returned;
        *current = returned;
        if let Some(positions) = positions.get_mut(worker) {
            *positions += STRIDE;
        }
        response.status() == StatusCode::OK && is_unchanged == (self.mode == RefreshMode::Reuse)
    }
}

async fn measure(
    cluster: &BenchCluster,
    families: &RefreshFamilies,
    in_flight: usize,
    mode: RefreshMode,
) -> anyhow::Result<ClusterRuns> {
    let target = cluster.target_for(&families.client.client, cluster.followers()?)?;
    let build_workload = |duration| RefreshWorkload::new(families, in_flight, duration, mode);
    measure::run_series(cluster, &target, in_flight, build_workload, RUN_DURATIONS).await
}

/// The parameters of a row of rotating refreshes.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RotationPlan {
    pub(crate) in_flight: usize,
    /// A delay added to every flush.
    pub(crate) flush_delay: Option<Duration>,
    pub(crate) flush_latency: FlushLatency,
}

/// Adds a row for refreshes with rotation, compared with `baseline` if that is given. Returns the rate.
pub(crate) async fn measure_rotation(
    cluster: &BenchCluster,
    families: &RefreshFamilies,
    plan: RotationPlan,
    baseline: Option<(usize, f64)>,
    report: &mut Report,
) -> anyhow::Result<f64> {
    let RotationPlan { in_flight, flush_delay: delay, flush_latency } = plan;
    let runs = measure(cluster, families, in_flight, RefreshMode::Rotate).await?;
    let added = delay.map_or_default(|delay| format!(", flush + {}", format_duration(delay)));
    let name = format!("refresh with rotation, {in_flight} in flight, both followers{added}");
    let rate = runs.median()?.stats.per_second;
    let row =
        ResultRow::from_durable_runs(format!("{name}, {} families", families.count()), &runs, flush_latency, delay)?;
    report.add(match baseline {
        None => row,
        Some((count, baseline_rate)) => {
            row.with_peer_rate(&format!("with {count} families"), baseline_rate, rate / baseline_rate)
        }
    });
    Ok(rate)
}

/// Adds a row for refreshes that reuse their token.
pub(crate) async fn measure_without_rotation(
    cluster: &BenchCluster,
    families: &RefreshFamilies,
    in_flight: usize,
    report: &mut Report,
) -> anyhow::Result<()> {
    let runs = measure(cluster, families, in_flight, RefreshMode::Reuse).await?;
    let name = format!("refresh without rotation (no write), {in_flight} in flight, both followers");
    report.add(ResultRow::from_runs(name, &runs, WaitCause::for_reads(in_flight))?);
    Ok(())
}
