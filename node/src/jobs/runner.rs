//! Runs the jobs while this node is the leader.

use std::panic::AssertUnwindSafe;
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::BoxFuture;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::context::JobContext;
use super::{Job, RealmJob, realm_runner};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::lead";

/// The interval between leadership checks.
const LEADER_POLL_INTERVAL: Duration = Duration::from_millis(250);
/// The time that a job has to finish its current step when this node stops or loses leadership. An unresponsive server
/// is not waited for any longer.
pub(super) const STOP_GRACE_PERIOD: Duration = Duration::from_millis(500);

/// An entry in the list of jobs.
pub(super) struct JobDefinition {
    pub(super) name: &'static str,
    start: fn(JobContext) -> BoxFuture<'static, ()>,
}

/// Creates the list entry for a job type.
pub(super) const fn declare<J: Job>() -> JobDefinition {
    JobDefinition { name: J::NAME, start: |ctx| run_rounds::<J>(ctx).boxed() }
}

/// Creates the list entry for a job type that runs separately for each realm.
pub(super) const fn declare_per_realm<J: RealmJob>() -> JobDefinition {
    JobDefinition { name: J::NAME, start: |ctx| realm_runner::run::<J>(ctx).boxed() }
}

/// Runs the jobs whenever this node is the leader, until the node stops.
pub(super) async fn run_while_leader(jobs: &[JobDefinition], is_leader: impl Fn() -> bool, ctx: &JobContext) {
    let wait_for_stop = || timeout(LEADER_POLL_INTERVAL, ctx.stop.cancelled()).map(|stopped| stopped.is_ok());
    while !ctx.stop.is_cancelled() {
        if is_leader() {
            let cancel = ctx.stop.child_token();
            let mut tasks = JoinSet::new();
            for job in jobs {
                tasks.spawn(run_job(job.start, ctx.for_job(job.name, &cancel)));
            }
            while is_leader() && !wait_for_stop().await {}
            cancel.cancel();
            while tasks.join_next().await.is_some() {}
            ctx.metrics.reset_leader_gauges();
        } else {
            wait_for_stop().await;
        }
    }
}

/// Runs one job until it is cancelled.
async fn run_job(start: fn(JobContext) -> BoxFuture<'static, ()>, ctx: JobContext) {
    let cancel = ctx.stop.clone();
    tokio::select! {
        () = start(ctx) => {}
        () = cancel.cancelled().then(|()| sleep(STOP_GRACE_PERIOD)) => {}
    }
}

async fn run_rounds<J: Job>(ctx: JobContext) {
    let mut job = J::default();
    loop {
        // The job's state is discarded after a panic.
        if AssertUnwindSafe(job.run_round(&ctx)).catch_unwind().await.is_err() {
            tracing::error!(target: LOG_TARGET, job = J::NAME, "a job panicked and was restarted; please report this bug");
            ctx.record_failure();
            job = J::default();
        }
        if timeout(J::INTERVAL, ctx.stop.cancelled()).await.is_ok() {
            return;
        }
    }
}

#[cfg(test)]
#[path = "runner_test.rs"]
mod tests;
