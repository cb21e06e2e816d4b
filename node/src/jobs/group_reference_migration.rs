//! Binds the group names that release 0.3 stored to IDs, and logs the references that do not resolve.

use std::time::Duration;

use raft_store_core::{Read as _, StoreError};
use woad_http::WorkPacer;
use woad_identity::clients::cedar_policies::BINDINGS_SINCE;
use woad_identity::{RealmId, references, unchecked};

use super::{JobContext, RealmJob};

/// The log target, which matches the job's name.
const LOG_TARGET: &str = "woad::jobs::references";

/// Migrates a realm once per term of leadership, after the upgrade is finalised.
#[derive(Default)]
pub(super) struct ReferenceMigrationJob {
    is_migrated: bool,
}

impl RealmJob for ReferenceMigrationJob {
    const NAME: &'static str = "references";
    const INTERVAL: Duration = Duration::from_secs(5);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        if !self.is_migrated && ctx.read(|view| Ok(view.level() >= BINDINGS_SINCE)).await? {
            migrate(ctx, realm).await?;
            self.is_migrated = true;
        }
        Ok(())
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
    let count = ctx.scan_step(|view| unchecked::references::list_unresolved(view, realm)).await?.len();
    if count != 0 {
        tracing::warn!(target: LOG_TARGET, %realm, count, "settings or policies refer to objects that do not exist; `woadctl report weak` lists them");
    }
    Ok(())
}
