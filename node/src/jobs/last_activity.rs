//! Records, on every node, which users and clients were active: see [`woad_identity::lifecycle::activity`].

use std::time::Duration;

use raft_store_core::{Freshness, StoreRequest};
use tokio_util::sync::CancellationToken;
use woad_http::Services;
use woad_identity::clients::client::{PendingSecretUse, write_secret_uses};
use woad_identity::lifecycle::activity::{self, ActiveSubject};

use super::realm_batches;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::uses";

/// The interval between writes. A crash loses at most this much activity, which the next use records again.
const FLUSH_INTERVAL: Duration = Duration::from_secs(60);
/// The use of a client's only secret is written once an hour.
const FLUSHES_PER_HOUR: u64 = 60;

/// The number of users and clients that are looked up together, to keep request latency low.
const LOOKUP_BATCH_SIZE: usize = 1000;
/// The number of users and clients per transaction. Each takes up to a dozen of the 1024 mutations that a transaction
/// may hold.
const WRITE_BATCH_SIZE: usize = 50;
/// The number of client secrets per transaction. Client records can be large.
const SECRET_BATCH_SIZE: usize = 10;

/// Runs until `stop` is cancelled.
pub(super) async fn run(services: Services, stop: CancellationToken) {
    let mut flush_count = 0_u64;
    while tokio::time::timeout(FLUSH_INTERVAL, stop.cancelled()).await.is_err() {
        flush_count += 1;
        let tracker = &services.secret_uses;
        let uses =
            if flush_count.is_multiple_of(FLUSHES_PER_HOUR) { tracker.drain() } else { tracker.drain_rotating() };
        flush_secret_uses(&services, uses).await;
        flush(&services).await;
    }
}

/// Records the last uses of client secrets. Those that cannot be written are kept for a later flush.
async fn flush_secret_uses(services: &Services, mut uses: Vec<PendingSecretUse>) {
    uses.sort_by(|left, right| left.0.cmp(&right.0));
    let request = StoreRequest::new("uses");
    let store = &services.store;
    let failed = realm_batches::write(store, &request, &uses, SECRET_BATCH_SIZE, |used| &used.0, write_secret_uses);
    for (batch, error) in failed.await {
        tracing::debug!(target: LOG_TARGET, %error, "failed to record the last use of client secrets");
        for (realm, client, secret_use) in batch {
            services.secret_uses.record(realm, client.as_str(), *secret_use);
        }
    }
}

/// Records the users and clients that were active since the last flush.
async fn flush(services: &Services) {
    let request = StoreRequest::new("uses");
    let store = &services.store;
    let active = services.activity.drain();
    let lookups: Vec<&[ActiveSubject]> = active
        .chunk_by(|left, right| left.0 == right.0)
        .flat_map(|subjects| subjects.chunks(LOOKUP_BATCH_SIZE))
        .collect();
    let mut due: Vec<ActiveSubject> = Vec::new();
    for subjects in lookups {
        match store.view(&request, Freshness::Local, |view| activity::filter_due(view, subjects)).await {
            Ok(response) => due.extend(response.value),
            Err(error) => {
                tracing::debug!(target: LOG_TARGET, %error, "failed to read the last activity of users and clients");
            }
        }
    }
    let failed = realm_batches::write(store, &request, &due, WRITE_BATCH_SIZE, |subject| &subject.0, activity::write);
    for (_, error) in failed.await {
        tracing::debug!(target: LOG_TARGET, %error, "failed to record the last activity of users and clients");
    }
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Read as _, Store, Timestamp, TxDecision};
    use woad_identity::lifecycle::expiry::LifecycleSubject;
    use woad_identity::lifecycle::last_use::{self, TimestampKey};
    use woad_identity::realms::realm::{Realm, Realms};
    use woad_identity::users::user::{User, Users};
    use woad_identity::{RealmId, UserId};

    use super::*;

    #[tokio::test]
    async fn activity_is_recorded_once_a_day() {
        let memory = MemoryStore::new(Timestamp(1_800_000_000_000), woad_identity::tables());
        let metrics = woad_http::Metrics::register(&prometheus::Registry::new()).unwrap();
        let services = Services::new(Store::new(std::sync::Arc::<MemoryStore>::clone(&memory)), metrics);
        let realm = RealmId::parse("vo").unwrap();
        let mira = UserId([1; 16]);
        let unknown_user = UserId([2; 16]);
        let row = User { user_name: "mira".into(), status: 1, ..User::default() };
        let put = memory.run(|tx| {
            tx.put::<Realms>(realm.clone(), Realm::default())?.unwrap();
            tx.put::<Users>((realm.clone(), mira), row.clone())?.unwrap();
            Ok(TxDecision::Commit(()))
        });
        put.unwrap();
        let last_used_at =
            |subject| memory.with_view(|view| last_use::get(view, &realm, TimestampKey::Used(subject))).unwrap();
        let revision = || memory.with_view(|view| Ok(view.revision())).unwrap();
        for hours in [0, 23, 1] {
            let now = memory.with_view(|view| Ok(view.now())).unwrap().plus_ms(hours * 3_600_000);
            memory.set_now(now);
            let before = revision();
            for _ in 0..1_000 {
                services.activity.record(&realm, LifecycleSubject::User(mira));
            }
            services.activity.record(&realm, LifecycleSubject::User(unknown_user));
            flush(&services).await;
            assert_eq!(revision() != before, hours != 23);
            assert_eq!(last_used_at(mira) == Some(now), hours != 23);
        }
        assert_eq!(last_used_at(unknown_user), None, "no activity is recorded for an unknown user");
    }
}
