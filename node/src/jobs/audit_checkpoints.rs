//! Signs the heads of audit chains, and prunes events that are past their retention period.

use std::time::Duration;

use raft_store_core::{AbortError, AuditChain, Freshness, StoreError, View};
use woad_identity::events::audit::{self, CheckpointAction, CheckpointTask};
use woad_identity::realms::realm;

use super::{Job, JobContext};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::checkpoints";

/// The maximum number of steps for one chain before the next chain's turn.
const MAX_STEPS_PER_TURN: usize = 16;

/// The job that signs and prunes audit chains.
#[derive(Default)]
pub(super) struct AuditCheckpointJob;

impl Job for AuditCheckpointJob {
    const NAME: &'static str = "audit_checkpoints";
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext) {
        let chains = ctx.store().view(&ctx.request(), Freshness::Local, list_chains).await;
        let Ok(chains) = chains else { return ctx.record_failure() };
        for chain in chains.value {
            for _ in 0..MAX_STEPS_PER_TURN {
                if ctx.is_cancelled() {
                    return;
                }
                match run_step(ctx, &chain).await {
                    Ok(true) => ctx.record_success(),
                    Ok(false) => break,
                    Err(error) => {
                        tracing::warn!(target: LOG_TARGET, %error, chain = chain.name(), "failed to sign an audit chain; will retry");
                        return ctx.record_failure();
                    }
                }
            }
        }
    }
}

fn list_chains(view: &View<'_>) -> Result<Vec<AuditChain>, AbortError> {
    let realms = realm::list(view)?.into_iter().map(|realm| AuditChain::Realm(realm.key.to_string()));
    Ok(std::iter::once(AuditChain::Cluster).chain(realms).collect())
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
