//! Runs against a single process, which may have a dedicated CPU, and measures its CPU usage.

use std::time::Duration;

use crate::load::{self, Call, Rate, Rates, Work, median};
use crate::machine::cpu_time;
use crate::measure::{READERS, TIMES};
use crate::report::Share;

/// The result of one run, with the CPU usage of the server and of the load generator.
#[derive(Clone)]
pub(crate) struct Run {
    rate: Rate,
    pub(crate) server: Share,
    pub(crate) load: Share,
}

impl Run {
    pub(crate) fn rates(runs: &[Self]) -> Rates {
        runs.iter().map(|run| run.rate.clone()).collect()
    }

    pub(crate) fn middle(runs: Vec<Self>) -> anyhow::Result<Self> {
        median(runs, |run| run.rate.per_second)
    }
}

/// Performs one run against the process with this ID, after a shorter warm-up run that is not counted.
pub(crate) async fn measure<W: Work>(call: &Call, server: u32, work: impl Fn(Duration) -> W) -> anyhow::Result<Run> {
    let (warm_up, long) = TIMES;
    load::run(call, READERS, &work(warm_up)).await?;
    let (server_before, own_before) = (cpu_time(server), cpu_time(std::process::id()));
    let rate = load::run(call, READERS, &work(long)).await?;
    let share = |now: Duration, before: Duration| Share::new(now.saturating_sub(before), &rate);
    let server = share(cpu_time(server), server_before);
    let load = share(cpu_time(std::process::id()), own_before);
    Ok(Run { rate, server, load })
}
