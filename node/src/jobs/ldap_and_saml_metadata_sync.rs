//! Synchronises the directories and SAML metadata that are due, and counts the warnings of identity sources.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use raft_store_core::{AbortError, StoreError, TxDecision, View};
use tokio::task::JoinSet;
use woad_connectors::{SourceConnector, SourceRequestContext, ldap_sync, saml_sp};
use woad_identity::{RealmId, SourceId};
use woad_identity_sources::saml_sp::store_idps;
use woad_identity_sources::sync_runs::{self, SyncPlan};
use woad_identity_sources::{SourceConfig, SourceKind, list_warnings};

use super::{JobContext, RealmJob};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::directories";

/// The number of a realm's sources that are synchronised concurrently, so that a slow one delays no other.
const MAX_CONCURRENT_SYNCS: usize = 4;
/// The interval between counts of source warnings.
const WARNING_COUNT_INTERVAL: Duration = Duration::from_secs(5);

/// The job that synchronises identity sources.
#[derive(Default)]
pub(super) struct SourceSyncJob {
    /// The running synchronisations, which are aborted when this node loses leadership or the realm is deleted.
    runs: JoinSet<()>,
    progress: Arc<Mutex<SyncProgress>>,
    last_counted: Option<Instant>,
}

#[derive(Clone, Default)]
struct SyncProgress {
    running: BTreeSet<SourceId>,
    /// When the last synchronisation of each source completed.
    finished_at: BTreeMap<SourceId, Instant>,
}

/// Marks a source as being synchronised until it is dropped.
struct SyncGuard(Arc<Mutex<SyncProgress>>, SourceId);

impl Drop for SyncGuard {
    fn drop(&mut self) {
        self.0.lock().running.remove(&self.1);
    }
}

/// Returns a source's connector and plan if a synchronisation is due and not running yet.
fn find_due_sync(
    ctx: &JobContext,
    view: &View<'_>,
    source: &SourceConfig,
    progress: &SyncProgress,
) -> Result<Option<(Arc<SourceConnector>, SyncPlan)>, AbortError> {
    if progress.running.contains(&source.id) {
        return Ok(None);
    }
    let elapsed = progress.finished_at.get(&source.id).map(Instant::elapsed);
    let plan = sync_runs::find_due(view, source)?.or(store_idps::find_due(view, source, elapsed)?);
    let Some(plan) = plan else { return Ok(None) };
    Ok(SourceConnector::get(&ctx.services, view, &source.realm, &source.id)?.map(|connector| (connector, plan)))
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
async fn remove_orphaned_idps(ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
    while !ctx.is_cancelled() {
        let keys = ctx.read(|view| store_idps::find_orphans(view, realm)).await?;
        if keys.is_empty() {
            break;
        }
        ctx.store()
            .transact(&ctx.request(), |tx| store_idps::remove_orphans(tx, &keys).map(TxDecision::Commit))
            .await?;
    }
    Ok(())
}

impl RealmJob for SourceSyncJob {
    const NAME: &'static str = "directories";
    const INTERVAL: Duration = Duration::from_millis(500);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        while self.runs.try_join_next().is_some() {}
        // Read before the view, so that a run that finishes in between does not appear to be due again.
        let progress = self.progress.lock().clone();
        let scan = ctx.read(|view| {
            let mut due_syncs = Vec::new();
            let mut unreadable = Vec::new();
            for source in SourceConfig::list(view, realm)? {
                match find_due_sync(ctx, view, &source, &progress) {
                    Ok(due_sync) => due_syncs.extend(due_sync),
                    Err(error) => unreadable.push((source.id.clone(), error.to_string())),
                }
            }
            Ok((due_syncs, unreadable))
        });
        let (due_syncs, unreadable) = scan.await?;
        let free_slots = MAX_CONCURRENT_SYNCS.saturating_sub(progress.running.len());
        for (connector, plan) in due_syncs.into_iter().take(free_slots) {
            let id = connector.source().id.clone();
            self.progress.lock().running.insert(id.clone());
            self.runs.spawn(sync_source(ctx.clone(), connector, plan, SyncGuard(Arc::clone(&self.progress), id)));
        }
        if self.last_counted.is_some_and(|counted_at| counted_at.elapsed() < WARNING_COUNT_INTERVAL) {
            return Ok(());
        }
        self.last_counted = Some(Instant::now());
        for (id, error) in unreadable {
            tracing::warn!(target: LOG_TARGET, %realm, manager = %id, %error, "an identity source could not be read; will retry");
            ctx.record_failure();
        }
        let warnings = ctx.read(|view| count_warnings(view, realm)).await?;
        ctx.metrics.source_warnings.set(realm, warnings);
        remove_orphaned_idps(ctx, realm).await
    }
}

fn count_warnings(view: &View<'_>, realm: &RealmId) -> Result<usize, AbortError> {
    let mut count = 0;
    for source in SourceConfig::list(view, realm)? {
        count += list_warnings(view, &source)?.iter().filter(|warning| warning.is_alerting()).count();
    }
    Ok(count)
}
