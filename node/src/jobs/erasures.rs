//! Removes every trace of users who are being erased.

use std::time::Duration;

use raft_store_core::{Freshness, Read as _, StoreError, TxDecision, View};
use woad_http::idempotency::Records;
use woad_identity::erasure::{self, ErasedPeople, Erasing, Look, Taken};
use woad_identity::{RealmId, UserId};

use super::{Job, Work};

/// The number of idempotency keys that one scan reads.
const KEYS_READ: usize = 1_000;

/// The job that carries out erasures.
#[derive(Default)]
pub(super) struct Erasures;

impl Job for Erasures {
    const NAME: &'static str = "erasures";
    // The requester of an erasure is waiting for the report.
    const EVERY: Duration = Duration::from_secs(1);

    async fn round(&mut self, work: &Work) {
        let found = work.store().view(&work.request(), Freshness::Local, erasure::under_way).await;
        let Ok(found) = found else { return work.failed() };
        for at in found.answer {
            if work.is_over() {
                return;
            }
            if let Err(error) = erase(work, &at).await {
                tracing::warn!(%error, realm = %at.0, person = %at.1, "an erasure was interrupted; will retry");
                return work.failed();
            }
        }
    }
}

/// Removes one user's traces until none is left or this node loses leadership. The next leader then starts over.
async fn erase(work: &Work, at: &(RealmId, UserId)) -> Result<(), StoreError> {
    forget_keys(work, at).await?;
    let (request, caller) = (work.request(), work.caller());
    let mut erasing = Erasing::new(at.clone());
    while !work.is_over() {
        let looked = work.store().view(&request, Freshness::Local, |view| erasing.look(view)).await?;
        let step = match looked.answer {
            Look::Found(step) => step,
            Look::Further => {
                tokio::task::yield_now().await;
                continue;
            }
            Look::End => return Ok(()),
        };
        loop {
            let taken = work.store().transact(&request, |tx| erasure::take(tx, at, &step, &caller)).await?;
            work.done();
            if taken.answer == Taken::Next || work.is_over() {
                break;
            }
        }
    }
    Ok(())
}

/// Deletes the idempotency key of the request that created the account, which holds the user's ID for a day. The domain
/// layer does not know about these keys.
async fn forget_keys(work: &Work, at: &(RealmId, UserId)) -> Result<(), StoreError> {
    let (store, request, realm) = (work.store(), work.request(), at.0.to_string());
    let erased = store.view(&request, Freshness::Local, |view| view.get::<ErasedPeople>(at)).await?.answer;
    let traces = erased.and_then(|erased| erased.row.traces);
    let Some(id) = traces.and_then(|traces| traces.id.try_into().ok()).map(UserId) else { return Ok(()) };
    let (made, mut after) = (id.to_string(), None);
    loop {
        let look = |view: &View<'_>| view.scan::<Records>(&realm, after.as_ref(), KEYS_READ);
        let keys = store.view(&request, Freshness::Local, look).await?.answer;
        for key in keys.iter().filter(|key| key.row.made == made) {
            store.transact(&request, |tx| tx.delete::<Records>(&key.key).map(TxDecision::Commit)).await?;
        }
        match keys.last().filter(|_| keys.len() == KEYS_READ) {
            Some(last) => after = Some(last.key.clone()),
            None => return Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use raft_store_core::Timestamp;
    use raft_store_core::memory::MemoryStore;
    use woad_http::idempotency::Record;
    use woad_identity::erasure::{ErasedPerson, Traces};
    use woad_identity::user::{User, Users};

    use super::*;

    #[tokio::test]
    async fn who_is_erased_is_gone_after_a_round_and_two_nodes_may_do_it_at_once() {
        let memory = MemoryStore::new(Timestamp(1_000), woad_http::tables());
        let realm = RealmId::parse("vo").unwrap();
        let (gone, called) = (UserId([1; 16]), UserId([2; 16]));
        memory
            .run(|tx| {
                // Status 3: being deleted.
                tx.put::<Users>((realm.clone(), gone), User { status: 3, ..User::default() })?.unwrap();
                let traces = Some(Traces { id: gone.0.to_vec(), ..Traces::default() });
                tx.put::<ErasedPeople>((realm.clone(), called), ErasedPerson { traces, ..ErasedPerson::default() })?
                    .unwrap();
                for (key, made) in [(1, gone), (2, called)] {
                    let record = Record { made: made.to_string(), expires_ms: u64::MAX, ..Record::default() };
                    tx.put::<Records>((realm.to_string(), [key; 32]), record)?.unwrap();
                }
                Ok(TxDecision::Commit(()))
            })
            .unwrap();
        let (work, other) = (Work::on(&memory, Erasures::NAME), Work::on(&memory, Erasures::NAME));
        let (mut one, mut two) = (Erasures, Erasures);
        tokio::join!(one.round(&work), two.round(&other));
        let left = memory.look(|view| {
            let erased = view.get::<ErasedPeople>(&(realm.clone(), called))?.unwrap().row;
            let keys = view.scan::<Records>(&realm.to_string(), None, 9)?.len();
            Ok((view.get::<Users>(&(realm.clone(), gone))?.is_some(), erased.traces.is_some(), erased.done_ms, keys))
        });
        assert_eq!(left.unwrap(), (false, false, 1_000, 1));
        assert_eq!(work.metrics.steps(Erasures::NAME, "failed"), 0);
    }
}
