//! Runs a job in a separate task for each realm, so that one realm's backlog, slow server or error never delays
//! another realm.

use std::collections::BTreeMap;
use std::panic::AssertUnwindSafe;
use std::time::Duration;

use futures::FutureExt as _;
use raft_store_core::{Freshness, Revision, StoreError, View};
use tokio::time::timeout;
use tokio_util::task::AbortOnDropHandle;
use woad_identity::RealmId;
use woad_identity::realms::realm::{self, AllRealms};

use super::{JobContext, RealmJob};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::lead";
/// The interval between checks for realms that were created, deleted or recovered.
const REALM_POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The longest delay before a failed round is retried.
const MAX_RETRY_DELAY: Duration = Duration::from_secs(30);

/// Keeps one task running for each realm, until the job is cancelled.
pub(super) async fn run<J: RealmJob>(ctx: JobContext) {
    let mut tasks: BTreeMap<RealmId, AbortOnDropHandle<()>> = BTreeMap::new();
    let mut known_epoch = None;
    loop {
        match list_realms_if_changed(&ctx, known_epoch).await {
            Ok(Some((epoch, realms))) => {
                known_epoch = epoch;
                let mut previous = std::mem::take(&mut tasks);
                for realm in realms {
                    let start = || AbortOnDropHandle::new(tokio::spawn(run_rounds::<J>(ctx.clone(), realm.clone())));
                    let task = previous.remove(&realm).unwrap_or_else(start);
                    tasks.insert(realm, task);
                }
                for (realm, task) in previous {
                    task.abort();
                    drop(task.await);
                    ctx.metrics.forget_realm(&realm);
                }
            }
            Ok(None) => {}
            Err(_) => ctx.record_failure(),
        }
        if timeout(REALM_POLL_INTERVAL, ctx.stop.cancelled()).await.is_ok() {
            futures::future::join_all(tasks.into_values()).await;
            return;
        }
    }
}

async fn list_realms_if_changed(
    ctx: &JobContext,
    known_epoch: Option<Revision>,
) -> Result<Option<(Option<Revision>, Vec<RealmId>)>, StoreError> {
    let list = |view: &View<'_>| {
        let epoch = view.epoch::<AllRealms>(&())?;
        if epoch == known_epoch {
            return Ok(None);
        }
        Ok(Some((epoch, realm::list(view)?.into_iter().map(|realm| realm.key).collect())))
    };
    Ok(ctx.store().view(&ctx.request(), Freshness::Local, list).await?.value)
}

async fn run_rounds<J: RealmJob>(ctx: JobContext, realm: RealmId) {
    let mut job = J::default();
    loop {
        let delay = match AssertUnwindSafe(job.run_round(&ctx, &realm)).catch_unwind().await {
            Ok(Ok(())) => J::INTERVAL,
            Ok(Err(error)) => {
                tracing::warn!(target: LOG_TARGET, %error, %realm, job = J::NAME, "a job failed in a realm; will retry");
                ctx.record_failure();
                J::INTERVAL.min(MAX_RETRY_DELAY)
            }
            Err(_) => {
                tracing::error!(target: LOG_TARGET, %realm, job = J::NAME, "a job panicked and was restarted; please report this bug");
                ctx.record_failure();
                job = J::default();
                J::INTERVAL
            }
        };
        if timeout(delay, ctx.stop.cancelled()).await.is_ok() {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Timestamp, TxDecision};
    use tokio::time::sleep;
    use woad_identity::realms::realm::{Realm, Realms};

    use super::*;

    /// A job that hangs, fails, panics or succeeds, depending on the realm.
    #[derive(Default)]
    struct UnevenJob;

    impl RealmJob for UnevenJob {
        const NAME: &'static str = "uneven";
        const INTERVAL: Duration = Duration::from_secs(10);

        async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
            match realm.as_str() {
                "a-hangs" => std::future::pending().await,
                "b-fails" => Err(StoreError::Contended),
                "c-panics" => panic!("a bug"),
                _ => {
                    ctx.record_success();
                    ctx.metrics.reviews_held.set(realm, 3);
                    Ok(())
                }
            }
        }
    }

    fn add_realm(memory: &MemoryStore, id: &str) {
        let row = Realm { issuer: id.to_owned(), ..Realm::default() };
        let realm = RealmId::parse(id).unwrap();
        memory.run(|tx| tx.put::<Realms>(realm.clone(), row.clone()).map(TxDecision::Commit)).unwrap().unwrap();
    }

    #[tokio::test(start_paused = true)]
    async fn realm_whose_job_hangs_fails_or_panics_does_not_delay_another() {
        let memory = MemoryStore::new(Timestamp(1), woad_identity::tables());
        for id in ["a-hangs", "b-fails", "c-panics", "d-works"] {
            add_realm(&memory, id);
        }
        let ctx = JobContext::for_test(&memory, UnevenJob::NAME);
        let _job = AbortOnDropHandle::new(tokio::spawn(run::<UnevenJob>(ctx.clone())));
        let steps = |outcome| ctx.metrics.steps(UnevenJob::NAME, outcome);
        sleep(Duration::from_secs(25)).await;
        assert_eq!((steps("done"), steps("failed")), (3, 6));

        add_realm(&memory, "e-new");
        sleep(Duration::from_secs(1)).await;
        assert_eq!((steps("done"), ctx.metrics.reviews_held.get()), (4, 6), "the new realm has its own task");

        for id in ["d-works", "e-new"] {
            memory.run(|tx| tx.delete::<Realms>(&RealmId::parse(id).unwrap()).map(TxDecision::Commit)).unwrap();
        }
        sleep(Duration::from_secs(60)).await;
        assert_eq!((steps("done"), ctx.metrics.reviews_held.get()), (4, 0), "the tasks of removed realms have stopped");
    }
}
