//! Deletes dynamically registered clients that are not used. The expiry of other unused clients is in
//! `account_lifecycle.rs`.

use std::time::Duration;

use raft_store_core::StoreError;
use woad_identity::RealmId;
use woad_identity::clients::client::registration;

use super::store_errors::is_store_failure;
use super::{JobContext, RealmJob};

/// The maximum number of steps in one round. The next round continues.
const MAX_STEPS_PER_ROUND: usize = 64;
/// The number of clients that one step deletes.
const BATCH_SIZE: usize = 10;

/// The job that deletes unused dynamically registered clients.
#[derive(Default)]
pub(super) struct UnusedClientsJob;

impl RealmJob for UnusedClientsJob {
    const NAME: &'static str = "unused_clients";
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        let caller = ctx.caller();
        let mut failed = Vec::new();
        let mut batch_size = BATCH_SIZE;
        for _ in 0..MAX_STEPS_PER_ROUND {
            let limit = failed.len() + batch_size;
            let mut batch = ctx.read(|view| registration::list_expired(view, realm, limit)).await?;
            batch.retain(|key| !failed.contains(key));
            batch.truncate(batch_size);
            if batch.is_empty() || ctx.is_cancelled() {
                break;
            }
            let result = ctx.store().transact(&ctx.request(), |tx| registration::expire(tx, &batch, &caller)).await;
            match result.map(|response| response.value) {
                Ok(0) => {}
                Ok(deleted) => {
                    tracing::info!(%realm, deleted, "deleted unused dynamically registered clients");
                    ctx.record_success();
                }
                Err(error) if is_store_failure(&error) => return Err(error),
                // Continue with single clients until the one that fails is found.
                Err(_) if batch.len() > 1 => batch_size = 1,
                Err(error) => {
                    tracing::warn!(%error, %realm, "failed to delete unused clients; will retry");
                    ctx.record_failure();
                    failed.extend(batch);
                    batch_size = BATCH_SIZE;
                }
            }
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Timestamp, TxDecision};
    use woad_identity::ClientId;
    use woad_identity::clients::client::registration::{ClientRegistration, Registrations};
    use woad_identity::clients::client::{Client, Clients};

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
        UnusedClientsJob.run_round(&ctx, &RealmId::parse("vo-2").unwrap()).await.unwrap();
        assert_eq!(ctx.metrics.steps(UnusedClientsJob::NAME, "done"), 0, "another realm's task finds no work");
        UnusedClientsJob.run_round(&ctx, &realm).await.unwrap();
        let final_state = memory.with_view(|view| {
            Ok((view.count(<Clients as raft_store_core::Table>::ID)?, registration::list_expired(view, &realm, 9)?))
        });
        assert_eq!(final_state.unwrap(), (2, vec![]));
        assert_eq!(ctx.metrics.steps(UnusedClientsJob::NAME, "done"), 3);
    }
}
