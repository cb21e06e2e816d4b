//! Synchronises the directories and SAML metadata that are due, and counts the warnings of identity sources.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use raft_store_core::{AbortError, Freshness, StoreError, TxDecision, View};
use tokio::task::JoinSet;
use woad_connectors::{SourceConnector, SourceRequestContext, ldap_sync, saml_sp};
use woad_identity::realms::realm;
use woad_identity::{RealmId, SourceId};
use woad_identity_sources::saml_sp::store_idps;
use woad_identity_sources::sync_runs::{self, SyncPlan};
use woad_identity_sources::{SourceConfig, SourceKind, list_warnings};

use super::{Job, JobContext};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::directories";

/// The number of directories that are synchronised concurrently, so that a slow one delays no other.
const MAX_CONCURRENT_SYNCS: usize = 4;
/// The interval between counts of source warnings.
const WARNING_COUNT_INTERVAL: Duration = Duration::from_secs(5);

/// The job that synchronises identity sources.
#[derive(Default)]
pub(super) struct SourceSyncJob {
    /// The running synchronisations, which are aborted when this node loses leadership.
    runs: JoinSet<()>,
    progress: Arc<Mutex<SyncProgress>>,
    last_counted: Option<Instant>,
}

#[derive(Clone, Default)]
struct SyncProgress {
    running: BTreeSet<(RealmId, SourceId)>,
    /// When the last synchronisation of each source completed.
    finished_at: BTreeMap<(RealmId, SourceId), Instant>,
}

/// Marks a source as being synchronised until it is dropped.
struct SyncGuard(Arc<Mutex<SyncProgress>>, (RealmId, SourceId));

impl Drop for SyncGuard {
    fn drop(&mut self) {
        self.0.lock().running.remove(&self.1);
    }
}

fn list_sources(view: &View<'_>) -> Result<Vec<SourceConfig>, AbortError> {
    let mut sources = Vec::new();
    for realm in realm::list(view)? {
        sources.extend(SourceConfig::list(view, &realm.key)?);
    }
    Ok(sources)
}

async fn sync_source(ctx: JobContext, connector: Arc<SourceConnector>, plan: SyncPlan, running: SyncGuard) {
    if ctx.read_and_permit_send(|_| Ok(())).await.is_err() {
        return ctx.record_failure();
    }
    let source_ctx = SourceRequestContext { services: &ctx.services, request: ctx.request(), caller: ctx.caller() };
    let result = match connector.source().kind {
        SourceKind::Saml => saml_sp::load_metadata(&source_ctx, &connector, &plan, &ctx.data_dir).await,
        _ => ldap_sync::run(&source_ctx, &connector, &plan).await,
    };
    match result {
        Ok(_) => {
            running.0.lock().finished_at.insert(running.1.clone(), Instant::now());
            ctx.record_success();
        }
        Err(error) => {
            let realm = &connector.source().realm;
            let source_id = &connector.source().id;
            tracing::warn!(target: LOG_TARGET, %realm, manager = %source_id, %error, "the synchronisation of an identity source did not complete; will retry");
            ctx.record_failure();
        }
    }
}

/// Removes the SAML IdPs of metadata sources that no identity source refers to any more.
async fn remove_orphaned_idps(ctx: &JobContext) -> Result<(), StoreError> {
    while !ctx.is_cancelled() {
        let keys = ctx.store().view(&ctx.request(), Freshness::Local, store_idps::find_orphans).await?.value;
        if keys.is_empty() {
            break;
        }
        ctx.store()
            .transact(&ctx.request(), |tx| store_idps::remove_orphans(tx, &keys).map(TxDecision::Commit))
            .await?;
    }
    Ok(())
}

impl Job for SourceSyncJob {
    const NAME: &'static str = "directories";
    const INTERVAL: Duration = Duration::from_millis(500);

    async fn run_round(&mut self, ctx: &JobContext) {
        while self.runs.try_join_next().is_some() {}
        // Read before the view, so that a run that finishes in between does not appear to be due again.
        let SyncProgress { running, finished_at } = self.progress.lock().clone();
        let count_warnings = self.last_counted.is_none_or(|counted_at| counted_at.elapsed() >= WARNING_COUNT_INTERVAL);
        let scan = |view: &View<'_>| {
            let mut due_syncs = Vec::new();
            let mut warnings = 0;
            for source in list_sources(view)? {
                warnings += if count_warnings {
                    list_warnings(view, &source)?.iter().filter(|warning| warning.is_alerting()).count()
                } else {
                    0
                };
                let key = (source.realm.clone(), source.id.clone());
                let plan = sync_runs::find_due(view, &source)?.or(store_idps::find_due(
                    view,
                    &source,
                    finished_at.get(&key).map(Instant::elapsed),
                )?);
                if let Some(plan) = plan.filter(|_| !running.contains(&key)) {
                    due_syncs.extend(
                        SourceConnector::get(&ctx.services, view, &key.0, &key.1)?
                            .map(|connector| (key, connector, plan)),
                    );
                }
            }
            Ok((due_syncs, warnings))
        };
        let Ok(scanned) = ctx.store().view(&ctx.request(), Freshness::Local, scan).await else { return };
        let (due_syncs, warnings) = scanned.value;
        if count_warnings {
            self.last_counted = Some(Instant::now());
            ctx.metrics.source_warnings.set(i64::try_from(warnings).unwrap_or(i64::MAX));
            if remove_orphaned_idps(ctx).await.is_err() {
                ctx.record_failure();
            }
        }
        for (key, connector, plan) in due_syncs.into_iter().take(MAX_CONCURRENT_SYNCS.saturating_sub(running.len())) {
            self.progress.lock().running.insert(key.clone());
            self.runs.spawn(sync_source(ctx.clone(), connector, plan, SyncGuard(Arc::clone(&self.progress), key)));
        }
    }
}
