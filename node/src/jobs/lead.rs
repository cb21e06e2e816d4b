//! Runs the jobs while this node is the leader.

use std::panic::AssertUnwindSafe;
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::Job;
use super::work::Work;

/// The interval between leadership checks.
const LOOK: Duration = Duration::from_millis(250);
/// The time that a job has to finish its current step when this node stops or loses leadership. An unresponsive server
/// is not waited for any longer.
pub(super) const GRACE: Duration = Duration::from_millis(500);

/// An entry in the list of jobs.
pub(super) struct Declared {
    pub(super) name: &'static str,
    rounds: fn(Work) -> BoxFuture<'static, ()>,
}

/// Creates the list entry for a job type.
pub(super) const fn declare<J: Job>() -> Declared {
    Declared { name: J::NAME, rounds: |work| rounds::<J>(work).boxed() }
}

/// Runs the jobs whenever this node is the leader, until the node stops.
pub(super) async fn follow(jobs: &[Declared], leads: impl Fn() -> bool, work: &Work) {
    let stops = || timeout(LOOK, work.stop.cancelled()).map(|stopped| stopped.is_ok());
    while !work.stop.is_cancelled() {
        if leads() {
            let over = work.stop.child_token();
            let mut tasks = JoinSet::new();
            for job in jobs {
                tasks.spawn(run(job.rounds, work.of(job.name, &over)));
            }
            while leads() && !stops().await {}
            over.cancel();
            while tasks.join_next().await.is_some() {}
            work.metrics.leads_no_more();
        } else {
            stops().await;
        }
    }
}

/// Runs one job until it is cancelled.
async fn run(rounds: fn(Work) -> BoxFuture<'static, ()>, work: Work) {
    let over = work.stop.clone();
    tokio::select! {
        () = rounds(work) => {}
        () = over.cancelled().then(|()| sleep(GRACE)) => {}
    }
}

async fn rounds<J: Job>(work: Work) {
    let mut job = J::default();
    loop {
        // The job's state is discarded after a panic.
        if AssertUnwindSafe(job.round(&work)).catch_unwind().await.is_err() {
            tracing::error!(job = J::NAME, "a job panicked and was restarted; please report this bug");
            work.failed();
            job = J::default();
        }
        if timeout(J::EVERY, work.stop.cancelled()).await.is_ok() {
            return;
        }
    }
}

#[cfg(test)]
#[path = "lead_test.rs"]
mod tests;
