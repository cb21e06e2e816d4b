//! Maintains the audit chains: signs their heads, indexes their events, and prunes those that are archived or past
//! their retention period.

use std::time::Duration;

use raft_store_core::{AuditChain, Freshness, StoreError};
use woad_http::WorkPacer;
use woad_identity::RealmId;
use woad_identity::events::audit::{self, CheckpointAction, CheckpointTask};

use super::{Job, JobContext, RealmJob};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::checkpoints";
const NAME: &str = "audit_checkpoints";
const INTERVAL: Duration = Duration::from_secs(2);

/// The job that maintains an audit chain: as a [`Job`] the cluster's, and as a [`RealmJob`] each realm's.
#[derive(Default)]
pub(super) struct AuditCheckpointJob;

impl Job for AuditCheckpointJob {
    const NAME: &'static str = NAME;
    const INTERVAL: Duration = INTERVAL;

    async fn run_round(&mut self, ctx: &JobContext) {
        maintain(ctx, &AuditChain::Cluster).await;
    }
}

impl RealmJob for AuditCheckpointJob {
    const NAME: &'static str = NAME;
    const INTERVAL: Duration = INTERVAL;

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        maintain(ctx, &AuditChain::Realm(realm.to_string())).await;
        Ok(())
    }
}

/// Takes turns between checkpoints and the index, so that indexing a long chain does not delay its checkpoints.
async fn maintain(ctx: &JobContext, chain: &AuditChain) {
    let mut pacer = WorkPacer::default();
    while !ctx.is_cancelled() {
        let results = [("sign", run_step(ctx, chain).await), ("index", run_index_step(ctx, chain).await)];
        for (action, result) in &results {
            match result {
                Ok(true) => ctx.record_success(),
                Ok(false) => {}
                Err(error) => {
                    tracing::warn!(target: LOG_TARGET, %error, chain = chain.name(), "failed to {action} an audit chain; will retry");
                    ctx.record_failure();
                }
            }
        }
        if results.iter().any(|(_, result)| result.is_err()) || results.iter().all(|(_, result)| *result == Ok(false)) {
            return;
        }
        pacer.pause().await;
    }
}

/// Runs one step of the index. Returns whether it did any work, in which case there may be more.
async fn run_index_step(ctx: &JobContext, chain: &AuditChain) -> Result<bool, StoreError> {
    if !ctx.read(|view| audit::is_index_step_due(view, chain)).await? {
        return Ok(false);
    }
    match ctx.store().transact(&ctx.request(), |tx| audit::run_index_step(tx, chain)).await {
        // Searches work without the index, and the full disk has its own alarm.
        Err(StoreError::Full) => Ok(false),
        result => Ok(result?.value),
    }
}

/// A checkpoint, signed outside the transaction that writes it.
enum PreparedCheckpoint {
    NotDue,
    KeyMissing,
    Signed(CheckpointTask, String),
}

/// Runs one step. Returns whether it did any work, in which case there may be more.
async fn run_step(ctx: &JobContext, chain: &AuditChain) -> Result<bool, StoreError> {
    let request = ctx.request();
    let prepared = ctx.store().view(&request, Freshness::Local, |view| {
        let Some(checkpoint_task) = audit::next_task(view, chain)? else { return Ok(PreparedCheckpoint::NotDue) };
        Ok(match audit::sign_head(view, &checkpoint_task)? {
            None => PreparedCheckpoint::KeyMissing,
            Some(Ok(jws)) => PreparedCheckpoint::Signed(checkpoint_task, jws),
            Some(Err(error)) => {
                tracing::error!(target: LOG_TARGET, %error, "a checkpoint could not be signed");
                PreparedCheckpoint::NotDue
            }
        })
    });
    match prepared.await?.value {
        PreparedCheckpoint::NotDue => Ok(false),
        PreparedCheckpoint::KeyMissing => create_signing_key(ctx).await,
        PreparedCheckpoint::Signed(due, jws) => {
            ctx.store().transact(&request, |tx| audit::apply_task(tx, &due, &jws)).await?;
            if due.action != CheckpointAction::Checkpoint {
                tracing::info!(target: LOG_TARGET, chain = chain.name(), through = due.head.count, "old audit events were pruned");
            }
            Ok(true)
        }
    }
}

async fn create_signing_key(ctx: &JobContext) -> Result<bool, StoreError> {
    let mut random = [0; 8];
    if ctx.services.random.fill(&mut random).is_err() {
        return Ok(false);
    }
    let Ok(key) = audit::generate_key(&random) else { return Ok(false) };
    ctx.store().transact(&ctx.request(), |tx| audit::store_key(tx, &key)).await?;
    Ok(true)
}
