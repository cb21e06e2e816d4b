//! Deletes dynamically registered clients that are not used. The expiry of other unused clients is in
//! `account_lifecycle.rs`.

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_identity::clients::client::registration;

use super::{Job, JobContext};

/// The maximum number of steps in one round. The next round continues.
const MAX_STEPS_PER_ROUND: usize = 64;

/// The job that deletes unused dynamically registered clients.
#[derive(Default)]
pub(super) struct UnusedClientsJob;

impl Job for UnusedClientsJob {
    const NAME: &'static str = "unused_clients";
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext) {
        for _ in 0..MAX_STEPS_PER_ROUND {
            if ctx.is_cancelled() {
                return;
            }
            match delete_batch(ctx).await {
                Ok(0) => return,
                Ok(deleted) => {
                    tracing::info!(deleted, "deleted unused dynamically registered clients");
                    ctx.record_success();
                }
                Err(error) => {
                    tracing::warn!(%error, "failed to delete unused clients; will retry");
                    return ctx.record_failure();
                }
            }
        }
    }
}

/// Deletes one batch of clients, and returns their number.
async fn delete_batch(ctx: &JobContext) -> Result<usize, StoreError> {
    let request = ctx.request();
    let expired_clients = ctx.store().view(&request, Freshness::Local, registration::list_expired).await?.value;
    if expired_clients.is_empty() {
        return Ok(0);
    }
    let caller = ctx.caller();
    Ok(ctx.store().transact(&request, |tx| registration::expire(tx, &expired_clients, &caller)).await?.value)
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Timestamp, TxDecision};
    use woad_identity::clients::client::registration::{ClientRegistration, Registrations};
    use woad_identity::clients::client::{Client, Clients};
    use woad_identity::{ClientId, RealmId};

    use super::*;

    /// More clients than one step deletes.
    const UNUSED: u8 = 30;

    #[tokio::test]
    async fn unused_clients_are_deleted_in_steps_and_others_are_kept() {
        let memory = MemoryStore::new(Timestamp(1_000), woad_identity::tables());
        let realm = RealmId::parse("vo").unwrap();
        for number in 0..UNUSED + 2 {
            // Of the last two clients, one never expires and the other expires later.
            let expires_ms = if number < UNUSED { 1_000 } else { 2_000 * u64::from(number - UNUSED) };
            let client_key = (realm.clone(), ClientId::from_random([number; 16]));
            let created = memory.run(|tx| {
                tx.put::<Clients>(client_key.clone(), Client::default())?.unwrap();
                tx.put::<Registrations>(
                    client_key.clone(),
                    ClientRegistration { expires_at_ms: expires_ms, ..ClientRegistration::default() },
                )?
                .unwrap();
                Ok(TxDecision::Commit(()))
            });
            created.unwrap();
        }
        let ctx = JobContext::for_test(&memory, UnusedClientsJob::NAME);
        UnusedClientsJob.run_round(&ctx).await;
        let final_state = memory.with_view(|view| {
            Ok((view.count(<Clients as raft_store_core::Table>::ID)?, registration::list_expired(view)?))
        });
        assert_eq!(final_state.unwrap(), (2, vec![]));
        assert_eq!(ctx.metrics.steps(UnusedClientsJob::NAME, "done"), 3);
    }
}
