//! The effect of a burst of sign-ins on other requests: light, steady introspection at a follower, both alone and while
//! 200 users submit their passwords there at once.

use std::cell::Cell;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{anyhow, ensure};
use bytes::Bytes;
use futures::future::try_join_all;
use http::StatusCode;
use http::header::{COOKIE, RETRY_AFTER};
use woad_tests::Person;

use crate::introspection::token_of_client;
use crate::limit::{Meter, Waits};
use crate::load::{self, Ask, Call, Work};
use crate::report::{Report, Row, micros};
use crate::sign_in::login_forms;
use crate::world::{Cluster, send_token};

/// The number of users who sign in at once.
const CROWD: usize = 200;
/// The number of introspection clients, and the pause between two requests of each: far below the node's capacity.
pub(crate) const CLIENTS: usize = 8;
pub(crate) const THINKS: Duration = Duration::from_millis(10);
/// The duration of the run without sign-ins.
const ALONE: Duration = Duration::from_secs(3);

/// Repeats one request until a condition is met.
pub(crate) struct Until<'a> {
    ask: &'a Ask,
    over: &'a dyn Fn() -> bool,
}

impl<'a> Until<'a> {
    pub(crate) fn new(ask: &'a Ask, over: &'a dyn Fn() -> bool) -> Self {
        Self { ask, over }
    }
}

impl Work for Until<'_> {
    fn next(&self, _: usize) -> Option<Ask> {
        (!(self.over)()).then(|| self.ask.clone())
    }

    fn accept(&self, _: usize, answer: &http::Response<Bytes>) -> bool {
        answer.status() == StatusCode::OK
    }
}

/// Signs one user in. While the node reports that it is overloaded, retries after the delay that it specifies.
async fn sign_in(call: &Call, number: usize, ask: &Ask, refused: &Cell<usize>) -> anyhow::Result<()> {
    loop {
        let answer = call.answer(number, ask).await?;
        if answer.status() == StatusCode::SEE_OTHER {
            return Ok(());
        }
        let text = || String::from_utf8_lossy(answer.body());
        ensure!(answer.status() == StatusCode::SERVICE_UNAVAILABLE, "/login: {} {}", answer.status(), text());
        refused.set(refused.get() + 1);
        let after = answer.headers().get(RETRY_AFTER).and_then(|after| after.to_str().ok()?.parse().ok());
        tokio::time::sleep(Duration::from_secs(after.unwrap_or(1))).await;
    }
}

/// Signs all users in, and returns the elapsed time and the number of rejected attempts. Runs on its own thread,
/// because these browsers would not share a machine with the introspection clients.
fn sign_all_in(crowd: Call, logins: Vec<Ask>) -> thread::JoinHandle<anyhow::Result<(Duration, usize)>> {
    thread::spawn(move || {
        tokio::runtime::Builder::new_current_thread().enable_all().build()?.block_on(async {
            let (refused, start) = (Cell::new(0), Instant::now());
            try_join_all(logins.iter().enumerate().map(|(number, ask)| sign_in(&crowd, number, ask, &refused))).await?;
            Ok((start.elapsed(), refused.get()))
        })
    })
}

/// Runs the benchmark and adds its row.
pub(crate) async fn run(cluster: &Cluster, people: &[Person], report: &mut Report) -> anyhow::Result<()> {
    let [follower, _] = cluster.followers()?;
    let ask = send_token("/introspect", &token_of_client(cluster).await?);
    let calm = cluster.call(follower)?.thinking(THINKS);
    let (start, meter) = (Instant::now(), Meter::start());
    let alone = Until { ask: &ask, over: &|| start.elapsed() > ALONE };
    let alone = load::run(&calm, CLIENTS, &alone).await?;
    let quiet = meter.stop();

    let (cookies, forms) = login_forms(cluster, follower, people).await?;
    let crowd = cluster.call(follower)?.with(COOKIE, &cookies)?.apart();
    let logins: Vec<Ask> = forms.into_iter().cycle().take(CROWD).map(|form| Ask::post("/login", form)).collect();
    let meter = Meter::start();
    let signing_in = sign_all_in(crowd, logins);
    let beside = load::run(&calm, CLIENTS, &Until { ask: &ask, over: &|| signing_in.is_finished() }).await?;
    let used = meter.stop();
    let (took, refused) = signing_in.join().map_err(|_| anyhow!("the sign-in thread panicked"))??;

    let name =
        format!("introspection, {CLIENTS} clients with pauses, while {CROWD} people sign in, the same follower: p99");
    let row = Row::new(name, beside.p99.as_secs_f64() * 1e3, "ms").percentiles(&beside).limit(used.limit(Waits::Pool));
    report.add(
        row.beside_text(&format!("without them p50 {} p99 {}", micros(alone.p50), micros(alone.p99))).note(format!(
            "{:.0} /s during the sign-ins, {:.0} /s without ({}); all users signed in within {:.1} s, with {} retries",
            beside.per_second,
            alone.per_second,
            quiet.limit(Waits::Turn),
            took.as_secs_f64(),
            refused,
        )),
    );
    Ok(())
}
