//! Signs the heads of audit chains, and prunes events that are past their retention period.

use std::time::Duration;

use raft_store_core::{Abort, Chain, Freshness, StoreError, View};
use woad_identity::audit::{self, Due, Step};
use woad_identity::realm;

use super::{Job, Work};

/// The maximum number of steps for one chain before the next chain's turn.
const STEPS_AT_ONCE: usize = 16;

/// The job that signs and prunes audit chains.
#[derive(Default)]
pub(super) struct Checkpoints;

impl Job for Checkpoints {
    const NAME: &'static str = "audit_checkpoints";
    const EVERY: Duration = Duration::from_secs(2);

    async fn round(&mut self, work: &Work) {
        let found = work.store().view(&work.request(), Freshness::Local, chains).await;
        let Ok(found) = found else { return work.failed() };
        for chain in found.answer {
            for _ in 0..STEPS_AT_ONCE {
                if work.is_over() {
                    return;
                }
                match step(work, &chain).await {
                    Ok(true) => work.done(),
                    Ok(false) => break,
                    Err(error) => {
                        tracing::warn!(%error, chain = chain.name(), "failed to sign an audit chain; will retry");
                        return work.failed();
                    }
                }
            }
        }
    }
}

fn chains(view: &View<'_>) -> Result<Vec<Chain>, Abort> {
    let realms = realm::list(view)?.into_iter().map(|realm| Chain::Realm(realm.key.to_string()));
    Ok(std::iter::once(Chain::Cluster).chain(realms).collect())
}

/// A checkpoint, signed outside the transaction that writes it.
enum Prepared {
    Nothing,
    NoKey,
    Signed(Due, String),
}

/// Runs one step. Returns whether it did any work, in which case there may be more.
async fn step(work: &Work, chain: &Chain) -> Result<bool, StoreError> {
    let request = work.request();
    let prepared = work.store().view(&request, Freshness::Local, |view| {
        let Some(due) = audit::due(view, chain)? else { return Ok(Prepared::Nothing) };
        Ok(match audit::sign(view, &due)? {
            None => Prepared::NoKey,
            Some(Ok(jws)) => Prepared::Signed(due, jws),
            Some(Err(error)) => {
                tracing::error!(%error, "a checkpoint could not be signed");
                Prepared::Nothing
            }
        })
    });
    match prepared.await?.answer {
        Prepared::Nothing => Ok(false),
        Prepared::NoKey => make_key(work).await,
        Prepared::Signed(due, jws) => {
            work.store().transact(&request, |tx| audit::write(tx, &due, &jws)).await?;
            if due.step != Step::Checkpoint {
                tracing::info!(chain = chain.name(), through = due.head.count, "old audit events were pruned");
            }
            Ok(true)
        }
    }
}

async fn make_key(work: &Work) -> Result<bool, StoreError> {
    let mut random = [0; 8];
    if work.services.random.fill(&mut random).is_err() {
        return Ok(false);
    }
    let Ok(key) = audit::new_key(&random) else { return Ok(false) };
    work.store().transact(&work.request(), |tx| audit::store_key(tx, &key)).await?;
    Ok(true)
}
