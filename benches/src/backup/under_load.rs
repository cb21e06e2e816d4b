//! Token issuance at a quarter of the peak rate, with and without a running backup.

use std::cell::Cell;
use std::time::Duration;

use bytes::Bytes;
use http::Response;
use woad_tests::Node;

use super::RUNS;
use super::place::Place;
use crate::load::{self, Ask, Call, Rate, Repeat, Work, median};
use crate::measure::READERS;
use crate::report::{Report, Row, micros};
use crate::world::{Cluster, ask_token};

/// The duration of the run that finds the peak rate, and of each run without a backup.
const RUN: Duration = Duration::from_secs(2);
/// A string that every token response contains.
const TOKEN: &str = "access_token";
/// The fraction of the peak rate to apply.
const PART: f64 = 0.25;

/// Repeats one request until another task has finished.
struct Beside<'a> {
    tokens: Repeat<'a>,
    ended: &'a Cell<bool>,
}

impl Work for Beside<'_> {
    fn next(&self, worker: usize) -> Option<Ask> {
        self.tokens.next(worker).filter(|_| !self.ended.get())
    }

    fn accept(&self, worker: usize, answer: &Response<Bytes>) -> bool {
        self.tokens.accept(worker, answer)
    }
}

/// Requests tokens for as long as a backup takes.
async fn during(node: &Node, place: &Place, call: &Call, asks: &[Ask]) -> anyhow::Result<Rate> {
    /// A backup that takes longer than this has failed.
    const LONGEST: Duration = Duration::from_secs(1800);
    let mut backup = tokio::process::Command::from(place.command(node)?);
    let mut backup = backup.stdout(std::process::Stdio::null()).kill_on_drop(true).spawn()?;
    let ended = Cell::new(false);
    let work = Beside { tokens: Repeat::new(asks, LONGEST, TOKEN), ended: &ended };
    let made = async {
        let status = backup.wait().await;
        ended.set(true);
        status
    };
    let (rate, status) = tokio::join!(load::run(call, READERS, &work), made);
    anyhow::ensure!(status?.success(), "the backup failed");
    rate
}

/// Runs the benchmark and adds its row.
pub(super) async fn run(cluster: &Cluster, place: &Place, report: &mut Report) -> anyhow::Result<()> {
    let node = cluster.leader()?;
    let (call, asks) = (cluster.call(node)?, [ask_token()]);
    load::run(&call, READERS, &Repeat::new(&asks, RUN, TOKEN)).await?;
    let most = load::run(&call, READERS, &Repeat::new(&asks, RUN, TOKEN)).await?;
    let readers = f64::from(u32::try_from(READERS)?);
    let call = call.thinking(Duration::from_secs_f64(readers / (most.per_second * PART)));
    let mut runs = Vec::new();
    for _ in 0..RUNS {
        let without = load::run(&call, READERS, &Repeat::new(&asks, RUN, TOKEN)).await?;
        let with = during(node, place, &call, &asks).await?;
        runs.push((with.p99.as_secs_f64() / without.p99.as_secs_f64(), with, without));
    }
    let (ratio, with, without) = median(runs, |(ratio, ..)| *ratio)?;
    let name = "tokens at a quarter of the highest rate, during a backup";
    let beside = format!("p99 without a backup {}, ratio {ratio:.2}", micros(without.p99));
    report.add(Row::new(name, with.per_second, "/s").percentiles(&with).beside_text(&beside));
    Ok(())
}
