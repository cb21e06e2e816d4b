//! Binds the group names that release 0.3 stored to IDs, and logs the references that do not resolve.

use std::collections::BTreeSet;
use std::time::Duration;

use raft_store_core::{Freshness, Read as _, StoreError, View};
use woad_http::WorkPacer;
use woad_identity::clients::cedar_policies::BINDINGS_SINCE;
use woad_identity::realms::realm;
use woad_identity::{RealmId, references, unchecked};

use super::{Job, JobContext};

/// The log target, which matches the job's name.
const LOG_TARGET: &str = "woad::jobs::references";

/// Migrates each realm once per term of leadership, after the upgrade is finalised.
#[derive(Default)]
pub(super) struct ReferenceMigrationJob {
    migrated: BTreeSet<RealmId>,
}

impl Job for ReferenceMigrationJob {
    const NAME: &'static str = "references";
    const INTERVAL: Duration = Duration::from_secs(5);

    async fn run_round(&mut self, ctx: &JobContext) {
        let list_realms =
            |view: &View<'_>| if view.level() < BINDINGS_SINCE { Ok(Vec::new()) } else { realm::list(view) };
        let Ok(realms) = ctx.store().view(&ctx.request(), Freshness::Local, list_realms).await else {
            return ctx.record_failure();
        };
        for realm in realms.value.into_iter().map(|realm| realm.key) {
            if self.migrated.contains(&realm) {
                continue;
            }
            match migrate(ctx, &realm).await {
                Ok(()) => drop(self.migrated.insert(realm)),
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, %realm, "failed to bind group names to IDs; will retry");
                    ctx.record_failure();
                }
            }
        }
    }
}

async fn migrate(ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
    let mut pace = WorkPacer::default();
    while !ctx.is_cancelled()
        && ctx.store().transact(&ctx.request(), |tx| references::migrate_step(tx, realm)).await?.value
    {
        ctx.record_success();
        pace.pause().await;
    }
    let find = |view: &View<'_>| unchecked::references::list_unresolved(view, realm);
    let count = ctx.store().view(&ctx.request(), Freshness::Local, find).await?.value.len();
    if count != 0 {
        tracing::warn!(target: LOG_TARGET, %realm, count, "settings or policies refer to objects that do not exist; `woadctl report weak` lists them");
    }
    Ok(())
}
