//! A complete `POST /login`: the attempt is counted, the password verified and a session created. This takes two
//! durable transactions and an argon2id hash on the node's bounded pool.

use std::cell::Cell;
use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

use anyhow::Context as _;
use argon2::{Algorithm, Argon2, Params, Version};
use bytes::Bytes;
use http::header::{COOKIE, SET_COOKIE};
use http::{Response, StatusCode};
use woad_tests::{Node, TestUser};

use crate::bottleneck::WaitCause;
use crate::harness::{BenchCluster, encode_form, fill_login_form, open_browser};
use crate::load::{RequestSpec, Workload, median};
use crate::measure::{self, RunDurations};
use crate::report::{Report, ResultRow, format_duration};

/// The node's argon2id parameters: 19 MiB, two passes, one lane.
const MEMORY_KIB: u32 = 19 * 1024;
const PASSES: u32 = 2;
const LANES: u32 = 1;
/// The number of hashes timed to find the median.
const HASH_SAMPLES: usize = 15;
/// The default number of threads in the pool.
const POOL_THREADS: usize = 2;
/// The duration of the warm-up and of each run.
const RUN_DURATIONS: RunDurations =
    RunDurations { warm_up: Duration::from_millis(300), run: Duration::from_millis(1200) };

/// Signs all users in repeatedly.
struct SignInWorkload<'a> {
    forms: &'a [Bytes],
    position: Cell<usize>,
    deadline: Instant,
}

impl Workload for SignInWorkload<'_> {
    fn next_request(&self, _: usize) -> Option<RequestSpec> {
        let position = self.position.get();
        self.position.set((position + 1) % self.forms.len());
        let form = self.forms.get(position).filter(|_| Instant::now() < self.deadline)?;
        Some(RequestSpec::post("/login", form.clone()))
    }

    fn accept(&self, _: usize, response: &Response<Bytes>) -> bool {
        let cookies = response.headers().get_all(SET_COOKIE);
        let has_session = cookies.iter().any(|cookie| cookie.as_bytes().starts_with(b"__Host-woad="));
        response.status() == StatusCode::SEE_OTHER && has_session
    }
}

/// Measures, in this process, how long a hash takes on one core.
pub(crate) fn measure_hash_time() -> anyhow::Result<Duration> {
    let params = Params::new(MEMORY_KIB, PASSES, LANES, None).map_err(|error| anyhow::anyhow!("{error}"))?;
    let argon2 = Argon2::new(Algorithm::Argon2id, Version::V0x13, params);
    let mut durations = Vec::new();
    for _ in 0..HASH_SAMPLES {
        let mut out = [0; 32];
        let start = Instant::now();
        argon2
            .hash_password_into(b"gentle winter 47 harbour", &[7; 16], &mut out)
            .map_err(|e| anyhow::anyhow!("{e}"))?;
        durations.push(start.elapsed());
    }
    median(durations, Duration::as_secs_f64)
}

/// Returns the cookies that are valid for all forms, and a filled-in login form for each user.
pub(crate) async fn fill_login_forms(
    cluster: &BenchCluster,
    node: &Node,
    users: &[TestUser],
) -> anyhow::Result<(String, Vec<Bytes>)> {
    let mut browser = open_browser(node, Ipv4Addr::LOCALHOST, &cluster.realm);
    let mut forms = Vec::new();
    for user in users {
        forms.push(Bytes::from(encode_form(&fill_login_form(&mut browser, user).await?.fields)));
    }
    Ok((browser.cookie_header(), forms))
}

/// Runs the benchmark and adds its row.
pub(crate) async fn run(
    cluster: &BenchCluster,
    users: &[TestUser],
    in_flight: usize,
    report: &mut Report,
) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let (cookies, forms) = fill_login_forms(cluster, follower, users).await?;
    let target = cluster.target(follower)?.with_header(COOKIE, &cookies)?.with_distinct_sources();
    let position = Cell::new(0);
    let build_workload = |duration| {
        // Use every user once before any user is used twice.
        let first = position.replace((position.get() + forms.len() / 2) % forms.len());
        SignInWorkload { forms: &forms, position: Cell::new(first), deadline: Instant::now() + duration }
    };
    let runs = measure::run_series(cluster, &target, in_flight, build_workload, RUN_DURATIONS).await?;
    let run = runs.median()?;
    let hash = measure_hash_time()?;
    let threads = POOL_THREADS.min(in_flight);
    let max_rate = f64::from(u32::try_from(threads).context("too many threads")?) / hash.as_secs_f64();
    let name = format!("sign-in, {in_flight} in flight, one follower, {POOL_THREADS} password threads");
    report.add(
        ResultRow::from_runs(name, &runs, WaitCause::PasswordPool)?
            .with_peer_rate(
                &format!("argon2id only ({} per hash, {threads} in parallel)", format_duration(hash)),
                max_rate,
                run.stats.per_second / max_rate,
            )
            .with_note(run.apply.to_string()),
    );
    Ok(())
}
