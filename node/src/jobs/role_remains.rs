//! Removes what is left of deleted roles, policy sets and receivers: see [`woad_authorization::sweep`].

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_authorization::sweep::Sweep;
use woad_http::Pace;
use woad_identity::realm;

use super::{Job, Work};

/// See the module. It leaves out its first round: a new leader has other things to do, and these records harm nobody.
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
            tracing::warn!(%error, "what is left of deleted roles was not removed; it is tried again");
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
