//! Binds the group names that release 0.3 stored to ids, and logs the references that do not resolve.

use std::collections::BTreeSet;
use std::time::Duration;

use raft_store_core::{Freshness, Read as _, StoreError, View};
use woad_http::Pace;
use woad_identity::policy_set::BINDINGS_SINCE;
use woad_identity::{RealmId, domain, realm, references};

use super::{Job, Work};

/// Migrates each realm once per term of leadership, after the upgrade is finalised.
#[derive(Default)]
pub(super) struct ReferenceMigration {
    migrated: BTreeSet<RealmId>,
}

impl Job for ReferenceMigration {
    const NAME: &'static str = "references";
    const EVERY: Duration = Duration::from_secs(5);

    async fn round(&mut self, work: &Work) {
        let list = |view: &View<'_>| if view.level() < BINDINGS_SINCE { Ok(Vec::new()) } else { realm::list(view) };
        let Ok(realms) = work.store().view(&work.request(), Freshness::Local, list).await else { return work.failed() };
        for realm in realms.answer.into_iter().map(|realm| realm.key) {
            if self.migrated.contains(&realm) {
                continue;
            }
            match migrate(work, &realm).await {
                Ok(()) => drop(self.migrated.insert(realm)),
                Err(error) => {
                    tracing::warn!(%error, %realm, "failed to bind group names to IDs; will retry");
                    work.failed();
                }
            }
        }
    }
}

async fn migrate(work: &Work, realm: &RealmId) -> Result<(), StoreError> {
    let mut pace = Pace::default();
    while !work.is_over()
        && work.store().transact(&work.request(), |tx| references::migrate_step(tx, realm)).await?.answer
    {
        work.done();
        pace.rest().await;
    }
    let find = |view: &View<'_>| domain::references::unresolved(view, realm);
    let count = work.store().view(&work.request(), Freshness::Local, find).await?.answer.len();
    if count != 0 {
        tracing::warn!(%realm, count, "settings or policies refer to objects that do not exist; `woadctl report weak` lists them");
    }
    Ok(())
}
