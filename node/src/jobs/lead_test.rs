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
struct Silent;

impl Job for Silent {
    const NAME: &'static str = "silent";
    const EVERY: Duration = Duration::from_secs(1);

    async fn round(&mut self, work: &Work) {
        work.done();
        std::future::pending::<()>().await;
    }
}

/// A job that counts its rounds, and panics in its third round after each start.
#[derive(Default)]
struct Quick(u32);

impl Job for Quick {
    const NAME: &'static str = "quick";
    const EVERY: Duration = Duration::from_secs(1);

    async fn round(&mut self, work: &Work) {
        self.0 += 1;
        assert_ne!(self.0, 3, "a bug");
        work.done();
    }
}

const BOTH: [Declared; 2] = [declare::<Silent>(), declare::<Quick>()];

fn work() -> Work {
    Work::on(&MemoryStore::new(Timestamp(1), woad_identity::tables()), "")
}

fn steps(work: &Work) -> [u64; 3] {
    [(Silent::NAME, "done"), (Quick::NAME, "done"), (Quick::NAME, "failed")]
        .map(|(job, how)| work.metrics.steps(job, how))
}

/// Waits until the fast job has completed the given number of steps.
async fn quick(work: &Work, wanted: u64) {
    let taken = async {
        while steps(work)[1] < wanted {
            sleep(Duration::from_millis(10)).await;
        }
    };
    timeout(FOREVER, taken).await.expect("it is held up");
}

#[tokio::test(start_paused = true)]
async fn a_job_whose_server_never_answers_delays_no_other_job_and_no_stop() {
    let work = work();
    let told = async {
        quick(&work, 2).await;
        assert_eq!(steps(&work), [1, 2, 0], "the silent one is at its first step still");
        work.stop.cancel();
        Instant::now()
    };
    let ((), told) = tokio::join!(follow(&BOTH, || true, &work), told);
    assert!(told.elapsed() <= GRACE + Duration::from_millis(10), "{:?}", told.elapsed());
}

#[tokio::test(start_paused = true)]
async fn a_job_that_fails_by_a_bug_begins_anew() {
    let work = work();
    let told = async {
        quick(&work, 5).await;
        work.stop.cancel();
    };
    tokio::join!(follow(&BOTH, || true, &work), told);
    assert_eq!(steps(&work), [1, 5, 2]);
}

#[tokio::test(start_paused = true)]
async fn jobs_move_with_the_lead() {
    let (one, other, leader) = (work(), work(), Cell::new(1));
    let moves = async {
        quick(&one, 1).await;
        assert_eq!(steps(&other), [0, 0, 0]);
        leader.set(2);
        quick(&other, 2).await;
        // By now the first node has abandoned its hanging job.
        let before = steps(&one);
        quick(&other, 4).await;
        assert_eq!(steps(&one), before);
        leader.set(1);
        quick(&one, before[1] + 1).await;
        assert_eq!(steps(&one)[0], 2, "it asks once more");
        one.stop.cancel();
        other.stop.cancel();
    };
    tokio::join!(follow(&BOTH, || leader.get() == 1, &one), follow(&BOTH, || leader.get() == 2, &other), moves);
}
