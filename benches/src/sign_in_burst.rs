//! The effect of a burst of sign-ins on other requests: light, steady introspection at a follower, both alone and while
//! 200 users submit their passwords there simultaneously.

use std::cell::Cell;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{anyhow, ensure};
use bytes::Bytes;
use futures::future::try_join_all;
use http::StatusCode;
use http::header::{COOKIE, RETRY_AFTER};
use woad_tests::TestUser;

use crate::bottleneck::{CpuMeter, WaitCause};
use crate::harness::{BenchCluster, request_with_token};
use crate::introspection::issue_client_token;
use crate::load::{self, LoadTarget, RequestSpec, Workload};
use crate::report::{Report, ResultRow, format_duration};
use crate::sign_in::fill_login_forms;

/// The number of users who sign in simultaneously.
const BURST_SIZE: usize = 200;
/// The number of introspection clients. Their load is far below the node's capacity.
pub(crate) const CLIENTS: usize = 8;
/// The pause between two requests of an introspection client.
pub(crate) const THINK_TIME: Duration = Duration::from_millis(10);
/// The duration of the run without sign-ins.
const BASELINE_DURATION: Duration = Duration::from_secs(3);

/// Repeats one request until a condition is met.
pub(crate) struct UntilWorkload<'a> {
    request: &'a RequestSpec,
    is_finished: &'a dyn Fn() -> bool,
}

impl<'a> UntilWorkload<'a> {
    pub(crate) fn new(request: &'a RequestSpec, is_finished: &'a dyn Fn() -> bool) -> Self {
        Self { request, is_finished }
    }
}

impl Workload for UntilWorkload<'_> {
    fn next_request(&self, _: usize) -> Option<RequestSpec> {
        (!(self.is_finished)()).then(|| self.request.clone())
    }

    fn accept(&self, _: usize, response: &http::Response<Bytes>) -> bool {
        response.status() == StatusCode::OK
    }
}

/// Signs one user in. While the node reports that it is overloaded, retries after the delay that it specifies.
async fn sign_in_with_retry(
    target: &LoadTarget,
    number: usize,
    request: &RequestSpec,
    rejected: &Cell<usize>,
) -> anyhow::Result<()> {
    loop {
        let response = target.send(number, request).await?;
        if response.status() == StatusCode::SEE_OTHER {
            return Ok(());
        }
        let body_text = || String::from_utf8_lossy(response.body());
        ensure!(response.status() == StatusCode::SERVICE_UNAVAILABLE, "/login: {} {}", response.status(), body_text());
        rejected.set(rejected.get() + 1);
        let after = response.headers().get(RETRY_AFTER).and_then(|after| after.to_str().ok()?.parse().ok());
        tokio::time::sleep(Duration::from_secs(after.unwrap_or(1))).await;
    }
}

/// Signs all users in, and returns the elapsed time and the number of rejected attempts. Runs on its own thread,
/// because these browsers would not share a machine with the introspection clients.
fn spawn_burst(
    burst_target: LoadTarget,
    logins: Vec<RequestSpec>,
) -> thread::JoinHandle<anyhow::Result<(Duration, usize)>> {
    thread::spawn(move || {
        tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(async {
            let rejected = Cell::new(0);
            let start = Instant::now();
            try_join_all(
                logins
                    .iter()
                    .enumerate()
                    .map(|(number, request)| sign_in_with_retry(&burst_target, number, request, &rejected)),
            )
            .await?;
            Ok((start.elapsed(), rejected.get()))
        })
    })
}

/// Runs the benchmark and adds its row.
pub(crate) async fn run(cluster: &BenchCluster, users: &[TestUser], report: &mut Report) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let request = request_with_token("/introspect", &issue_client_token(cluster).await?);
    let reader = cluster.target(follower)?.with_think_time(THINK_TIME);
    let start = Instant::now();
    let meter = CpuMeter::start();
    let baseline = UntilWorkload { request: &request, is_finished: &|| start.elapsed() > BASELINE_DURATION };
    let baseline = load::run(&reader, CLIENTS, &baseline).await?;
    let baseline_usage = meter.stop();

    let (cookies, forms) = fill_login_forms(cluster, follower, users).await?;
    let burst_target = cluster.target(follower)?.with_header(COOKIE, &cookies)?.with_distinct_sources();
    let logins: Vec<RequestSpec> =
        forms.into_iter().cycle().take(BURST_SIZE).map(|form| RequestSpec::post("/login", form)).collect();
    let meter = CpuMeter::start();
    let signing_in = spawn_burst(burst_target, logins);
    let loaded =
        load::run(&reader, CLIENTS, &UntilWorkload { request: &request, is_finished: &|| signing_in.is_finished() })
            .await?;
    let usage = meter.stop();
    let (elapsed, rejected) = signing_in.join().map_err(|_| anyhow!("the sign-in thread panicked"))??;

    let name =
        format!("introspection during {BURST_SIZE} concurrent sign-ins, {CLIENTS} paced clients, one follower: p99");
    let row = ResultRow::new(name, loaded.p99.as_secs_f64() * 1e3, "ms")
        .with_percentiles(&loaded)
        .with_bottleneck(usage.bottleneck(WaitCause::PasswordPool));
    report.add(
        row.with_comparison(&format!(
            "without that load: p50 {}, p99 {}",
            format_duration(baseline.p50),
            format_duration(baseline.p99)
        ))
        .with_note(format!(
            "{:.0} /s during the sign-ins, {:.0} /s without ({}); all users signed in within {:.1} s, with {} retries",
            loaded.per_second,
            baseline.per_second,
            baseline_usage.bottleneck(WaitCause::PreviousRequest),
            elapsed.as_secs_f64(),
            rejected,
        )),
    );
    Ok(())
}
