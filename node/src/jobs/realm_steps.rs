//! Runs a round of a job that queues emails realm by realm. A realm whose queue is full, or whose step fails, delays no
//! other realm.

use std::collections::BTreeSet;

use raft_store_core::{Freshness, StoreError};
use woad_identity::{RealmId, realm};

use super::Work;

/// The maximum number of steps for one realm before the next realm's turn.
const STEPS_AT_ONCE: usize = 64;

/// The result of one step for one realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Progress {
    /// Nothing is due.
    Idle,
    /// Work was done, and there may be more.
    Advanced,
    /// Work is due, but the realm's outbox queue has no room for it.
    Held,
}

impl Progress {
    /// Converts the result of a transaction that returns whether the outbox accepted its emails.
    pub(super) const fn from_accepted(accepted: bool) -> Self {
        if accepted { Self::Advanced } else { Self::Held }
    }
}

/// Runs steps for each realm, and reports the realms for which the job is held back.
pub(super) async fn run<Step: Future<Output = Result<Progress, StoreError>>>(
    work: &Work,
    step: impl Fn(RealmId) -> Step,
) {
    let Ok(realms) = work.store().view(&work.request(), Freshness::Local, |view| realm::list(view)).await else {
        return work.failed();
    };
    let mut held = BTreeSet::new();
    for realm in realms.answer.into_iter().map(|realm| realm.key) {
        for _ in 0..STEPS_AT_ONCE {
            if work.is_over() {
                return;
            }
            match step(realm.clone()).await {
                Ok(Progress::Advanced) => {
                    work.done();
                    continue;
                }
                Ok(Progress::Idle) => {}
                Ok(Progress::Held) => drop(held.insert(realm.clone())),
                Err(error) => {
                    tracing::warn!(%error, %realm, job = work.job, "a job failed to queue its emails; will retry");
                    work.failed();
                }
            }
            break;
        }
    }
    work.report_held(held);
}
