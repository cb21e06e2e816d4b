//! Tests of concurrent jobs, on a paused clock that advances when all tasks are idle.

use std::cell::Cell;

use raft_store_core::Timestamp;
use raft_store_core::memory::MemoryStore;
use tokio::time::Instant;

use super::*;

/// Longer than any test should have to wait.
const FOREVER: Duration = Duration::from_secs(3600);

/// A job that waits for a server that never responds.
#[derive(Default)]
struct HangingJob;

impl Job for HangingJob {
    const NAME: &'static str = "silent";
    const INTERVAL: Duration = Duration::from_secs(1);

    async fn run_round(&mut self, ctx: &JobContext) {
        ctx.record_success();
        std::future::pending::<()>().await;
    }
}

/// A job that counts its rounds, and panics in its third round after each start.
#[derive(Default)]
struct FastJob(u32);

impl Job for FastJob {
    const NAME: &'static str = "quick";
    const INTERVAL: Duration = Duration::from_secs(1);

    async fn run_round(&mut self, ctx: &JobContext) {
        self.0 += 1;
        assert_ne!(self.0, 3, "a bug");
        ctx.record_success();
    }
}

const TEST_JOBS: [JobDefinition; 2] = [declare::<HangingJob>(), declare::<FastJob>()];

fn test_context() -> JobContext {
    JobContext::for_test(&MemoryStore::new(Timestamp(1), woad_identity::tables()), "")
}

fn step_counts(ctx: &JobContext) -> [u64; 3] {
    [(HangingJob::NAME, "done"), (FastJob::NAME, "done"), (FastJob::NAME, "failed")]
        .map(|(job, outcome)| ctx.metrics.steps(job, outcome))
}

/// Waits until the fast job has completed the given number of steps.
async fn wait_for_fast_steps(ctx: &JobContext, count: u64) {
    let reached = async {
        while step_counts(ctx)[1] < count {
            sleep(Duration::from_millis(10)).await;
        }
    };
    timeout(FOREVER, reached).await.expect("the fast job should keep running");
}

#[tokio::test(start_paused = true)]
async fn hanging_job_delays_neither_other_jobs_nor_shutdown() {
    let ctx = test_context();
    let driver = async {
        wait_for_fast_steps(&ctx, 2).await;
        assert_eq!(step_counts(&ctx), [1, 2, 0], "the hanging job is still in its first step");
        ctx.stop.cancel();
        Instant::now()
    };
    let ((), driver) = tokio::join!(run_while_leader(&TEST_JOBS, || true, &ctx), driver);
    assert!(driver.elapsed() <= STOP_GRACE_PERIOD + Duration::from_millis(10), "{:?}", driver.elapsed());
}

#[tokio::test(start_paused = true)]
async fn panicking_job_is_restarted() {
    let ctx = test_context();
    let driver = async {
        wait_for_fast_steps(&ctx, 5).await;
        ctx.stop.cancel();
    };
    tokio::join!(run_while_leader(&TEST_JOBS, || true, &ctx), driver);
    assert_eq!(step_counts(&ctx), [1, 5, 2]);
}

#[tokio::test(start_paused = true)]
async fn jobs_move_to_the_new_leader() {
    let first = test_context();
    let second = test_context();
    let leader = Cell::new(1);
    let moves = async {
        wait_for_fast_steps(&first, 1).await;
        assert_eq!(step_counts(&second), [0, 0, 0]);
        leader.set(2);
        wait_for_fast_steps(&second, 2).await;
        // By now the first node has abandoned its hanging job.
        let before = step_counts(&first);
        wait_for_fast_steps(&second, 4).await;
        assert_eq!(step_counts(&first), before);
        leader.set(1);
        wait_for_fast_steps(&first, before[1] + 1).await;
        assert_eq!(step_counts(&first)[0], 2, "the hanging job starts again on the first node");
        first.stop.cancel();
        second.stop.cancel();
    };
    tokio::join!(
        run_while_leader(&TEST_JOBS, || leader.get() == 1, &first),
        run_while_leader(&TEST_JOBS, || leader.get() == 2, &second),
        moves
    );
}
