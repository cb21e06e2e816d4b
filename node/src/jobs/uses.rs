//! Records, on every node, which users and clients were active: see [`woad_identity::uses`].

use std::time::Duration;

use raft_store_core::{Freshness, Request, StoreError};
use tokio_util::sync::CancellationToken;
use woad_http::Services;
use woad_identity::uses;

/// The interval between writes. A crash loses at most this much activity, which the next use records again.
const EVERY: Duration = Duration::from_secs(60);
/// The number of users and clients that are looked up together, to keep request latency low.
const LOOKED_UP: usize = 1000;
/// The number of users and clients per transaction. Each takes a few of the 1024 mutations that a transaction may hold.
const STEP: usize = 100;

/// Runs until `stop` is cancelled.
pub(super) async fn run(services: Services, stop: CancellationToken) {
    while tokio::time::timeout(EVERY, stop.cancelled()).await.is_err() {
        if let Err(error) = write(&services).await {
            tracing::debug!(%error, "failed to record the last activity of users and clients");
        }
    }
}

/// Records the users and clients that were active since the last flush.
async fn write(services: &Services) -> Result<(), StoreError> {
    let request = Request::new("uses");
    for seen in services.uses.take().chunks(LOOKED_UP) {
        let due = services.store.view(&request, Freshness::Local, |view| uses::due(view, seen)).await?.answer;
        for some in due.chunks(STEP) {
            services.store.transact(&request, |tx| uses::write(tx, some)).await?;
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Read as _, Store, Timestamp, TxDecision};
    use woad_identity::ending::Whose;
    use woad_identity::last_use::{self, Moment};
    use woad_identity::user::{User, Users};
    use woad_identity::{RealmId, UserId};

    use super::*;

    #[tokio::test]
    async fn a_use_is_written_down_once_a_day() {
        let memory = MemoryStore::new(Timestamp(1_800_000_000_000), woad_identity::tables());
        let metrics = woad_http::Metrics::register(&prometheus::Registry::new()).unwrap();
        let services = Services::new(Store::new(std::sync::Arc::<MemoryStore>::clone(&memory)), metrics);
        let (realm, mira, nobody) = (RealmId::parse("vo").unwrap(), UserId([1; 16]), UserId([2; 16]));
        let row = User { user_name: "mira".into(), status: 1, ..User::default() };
        let put = memory.run(|tx| {
            tx.put::<Users>((realm.clone(), mira), row.clone())?.unwrap();
            Ok(TxDecision::Commit(()))
        });
        put.unwrap();
        let last = |who| memory.look(|view| last_use::at(view, &realm, Moment::Used(who))).unwrap();
        let revision = || memory.look(|view| Ok(view.revision())).unwrap();
        for hours in [0, 23, 1] {
            let now = memory.look(|view| Ok(view.now())).unwrap().plus_ms(hours * 3_600_000);
            memory.set_now(now);
            let before = revision();
            for _ in 0..1_000 {
                services.uses.note(&realm, Whose::Person(mira));
            }
            services.uses.note(&realm, Whose::Person(nobody));
            write(&services).await.unwrap();
            assert_eq!(revision() != before, hours != 23);
            assert_eq!(last(mira) == Some(now), hours != 23);
        }
        assert_eq!(last(nobody), None, "who is gone leaves nothing");
    }
}
