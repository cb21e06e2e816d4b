//! Deletes dynamically registered clients that are not used.

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_identity::client::registration;

use super::{Job, Work};

/// The maximum number of steps in one round. The next round continues.
const STEPS_AT_ONCE: usize = 64;

/// The job that deletes unused dynamically registered clients.
#[derive(Default)]
pub(super) struct UnusedClients;

impl Job for UnusedClients {
    const NAME: &'static str = "unused_clients";
    const EVERY: Duration = Duration::from_secs(2);

    async fn round(&mut self, work: &Work) {
        for _ in 0..STEPS_AT_ONCE {
            if work.is_over() {
                return;
            }
            match step(work).await {
                Ok(0) => return,
                Ok(deleted) => {
                    tracing::info!(deleted, "deleted unused dynamically registered clients");
                    work.done();
                }
                Err(error) => {
                    tracing::warn!(%error, "failed to delete unused clients; will retry");
                    return work.failed();
                }
            }
        }
    }
}

/// Deletes one batch of clients, and returns their number.
async fn step(work: &Work) -> Result<usize, StoreError> {
    let request = work.request();
    let due = work.store().view(&request, Freshness::Local, registration::due).await?.answer;
    if due.is_empty() {
        return Ok(0);
    }
    let by = work.caller();
    Ok(work.store().transact(&request, |tx| registration::expire(tx, &due, &by)).await?.answer)
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Timestamp, TxDecision};
    use woad_identity::client::registration::{Registration, Registrations};
    use woad_identity::client::{Client, Clients};
    use woad_identity::{ClientId, RealmId};

    use super::*;

    /// More clients than one step deletes.
    const UNUSED: u8 = 30;

    #[tokio::test]
    async fn unused_clients_go_in_steps_and_others_stay() {
        let memory = MemoryStore::new(Timestamp(1_000), woad_identity::tables());
        let realm = RealmId::parse("vo").unwrap();
        for number in 0..UNUSED + 2 {
            // Of the last two clients, one never expires and the other expires later.
            let ends_ms = if number < UNUSED { 1_000 } else { 2_000 * u64::from(number - UNUSED) };
            let at = (realm.clone(), ClientId::from_random([number; 16]));
            let made = memory.run(|tx| {
                tx.put::<Clients>(at.clone(), Client::default())?.unwrap();
                tx.put::<Registrations>(at.clone(), Registration { ends_ms, ..Registration::default() })?.unwrap();
                Ok(TxDecision::Commit(()))
            });
            made.unwrap();
        }
        let work = Work::on(&memory, UnusedClients::NAME);
        UnusedClients.round(&work).await;
        let left =
            memory.look(|view| Ok((view.count(<Clients as raft_store_core::Table>::ID)?, registration::due(view)?)));
        assert_eq!(left.unwrap(), (2, vec![]));
        assert_eq!(work.metrics.steps(UnusedClients::NAME, "done"), 3);
    }
}
