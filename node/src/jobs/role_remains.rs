//! Removes the remaining records of deleted roles, policy sets and subscriptions: see [`woad_authorization::sweep`].

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_authorization::sweep::Sweep;
use woad_http::Pace;
use woad_identity::realm;

use super::{Job, Work};

/// The job that removes these leftover records. It skips its first round, because a new leader has more urgent work and
/// the records are harmless.
#[derive(Default)]
pub(super) struct RoleRemains {
    has_waited: bool,
}

impl Job for RoleRemains {
    const NAME: &'static str = "role-remains";
    const EVERY: Duration = Duration::from_secs(3600);

    async fn round(&mut self, work: &Work) {
        if std::mem::replace(&mut self.has_waited, true)
            && let Err(error) = all(work).await
        {
            tracing::warn!(%error, "failed to remove the remaining records of deleted roles; will retry");
            work.failed();
        }
    }
}

async fn all(work: &Work) -> Result<(), StoreError> {
    let mut pace = Pace::default();
    for realm in work.store().view(&work.request(), Freshness::Local, |view| realm::list(view)).await?.answer {
        let mut next = Some(Sweep::default());
        while let Some(sweep) = next.filter(|_| !work.is_over()) {
            next = work.store().transact(&work.request(), |tx| sweep.step(tx, &realm.key)).await?.answer;
            pace.rest().await;
        }
        work.done();
    }
    Ok(())
}
