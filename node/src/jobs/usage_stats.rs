//! Records, on every node, the number of sign-ins and issued tokens: see [`woad_identity::events::stats`].

use std::time::Duration;

use raft_store_core::{Freshness, Read as _, StoreError, StoreRequest, Timestamp};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use woad_http::Services;
use woad_identity::events::stats;

use super::realm_batches;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::figures";

/// The delay before retrying an unresponsive store.
const RETRY_DELAY: Duration = Duration::from_secs(5);
/// The number of realms per transaction. Each takes a few of the 1024 mutations that a transaction may hold.
const BATCH_SIZE: usize = 100;

/// The interval at which the token counts per client are written.
const CLIENT_FLUSH_INTERVAL: Duration = Duration::from_secs(3600);
/// The time that a stopping node spends on writing its counts.
const FINAL_FLUSH_TIMEOUT: Duration = Duration::from_millis(300);

/// Runs until `stop` is cancelled.
pub(super) async fn run(services: Services, node: u64, stop: CancellationToken) {
    let mut last_flush = Instant::now();
    loop {
        let started = cluster_time(&services).await;
        let pause = started.as_ref().map_or(RETRY_DELAY, |now| stats::flush_delay(*now));
        if tokio::time::timeout(pause, stop.cancelled()).await.is_ok() {
            if let Ok(started) = started {
                let day = stats::day_number(started);
                let flush =
                    async { tokio::join!(flush_counts(&services, node, day), flush_client_counts(&services, day)) };
                let _ = tokio::time::timeout(FINAL_FLUSH_TIMEOUT, flush).await;
            }
            return;
        }
        let Ok(day) = started.map(stats::day_number) else { continue };
        if let Err(error) = flush_counts(&services, node, day).await {
            tracing::debug!(target: LOG_TARGET, %error, "failed to record sign-in and token counts");
        }
        let day_changed = cluster_time(&services).await.is_ok_and(|now| stats::day_number(now) != day);
        if day_changed || last_flush.elapsed() >= CLIENT_FLUSH_INTERVAL {
            flush_client_counts(&services, day).await;
            last_flush = Instant::now();
        }
    }
}

async fn cluster_time(services: &Services) -> Result<Timestamp, StoreError> {
    let request = StoreRequest::new("figures");
    Ok(services.store.view(&request, Freshness::Local, |view| Ok(view.now())).await?.value)
}

/// Writes each client's token count since the last flush.
async fn flush_client_counts(services: &Services, day: u32) {
    let request = StoreRequest::new("figures");
    let counts = services.tokens_by_client.drain();
    let failed = realm_batches::write(
        &services.store,
        &request,
        &counts,
        BATCH_SIZE,
        |count| &count.0,
        |tx, batch| stats::write_client_counts(tx, day, batch),
    );
    for (batch, error) in failed.await {
        if is_unwritten(&error) {
            for (realm, client, tokens) in batch {
                services.tokens_by_client.record(realm, client, *tokens);
            }
        }
    }
}

/// Writes the counts since the last flush.
async fn flush_counts(services: &Services, node: u64, day: u32) -> Result<(), StoreError> {
    let request = StoreRequest::new("figures");
    let counts = services.stats.drain();
    let failed = realm_batches::write(
        &services.store,
        &request,
        &counts,
        BATCH_SIZE,
        |count| &count.0,
        |tx, batch| stats::write_counts(tx, node, day, batch),
    );
    let mut outcome = Ok(());
    for (batch, error) in failed.await {
        if is_unwritten(&error) {
            services.stats.put_back(batch);
        }
        outcome = Err(error);
    }
    outcome
}

/// Returns whether a failed write certainly had no effect. Otherwise its counts are dropped, because undercounting is
/// better than counting twice.
const fn is_unwritten(error: &StoreError) -> bool {
    !matches!(error, StoreError::OutcomeUnknown { .. })
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{DAY_MS, Store, TxDecision};
    use woad_identity::RealmId;
    use woad_identity::events::stats::DailyStats;
    use woad_identity::realms::realm::{Realm, Realms};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn token_counts_are_flushed_every_few_minutes_to_their_own_day() {
        const MIDNIGHT: Timestamp = Timestamp(20_000 * DAY_MS);
        let memory = MemoryStore::new(Timestamp(MIDNIGHT.0 - 60_000), woad_identity::tables());
        let metrics = woad_http::Metrics::register(&prometheus::Registry::new()).unwrap();
        let services = Services::new(Store::new(Arc::<MemoryStore>::clone(&memory)), metrics);
        let realm = RealmId::parse("vo").unwrap();
        memory.run(|tx| tx.put::<Realms>(realm.clone(), Realm::default()).map(TxDecision::Commit)).unwrap().unwrap();
        let stop = CancellationToken::new();
        let task = tokio::spawn(run(services.clone(), 7, stop.clone()));
        let record_tokens = || (0..1_000).for_each(|_| services.stats.record_token(&realm));
        let sleep_seconds = async |seconds| tokio::time::sleep(Duration::from_secs(seconds)).await;
        record_tokens();
        sleep_seconds(30).await;
        memory.set_now(MIDNIGHT);
        sleep_seconds(31).await;
        record_tokens();
        sleep_seconds(301).await;
        assert_eq!(services.stats.pending(&realm).tokens, 0);
        // A stopping node writes what it has counted since.
        record_tokens();
        stop.cancel();
        task.await.unwrap();
        let records = memory.with_view(|view| view.scan::<DailyStats>(&realm, None, 9)).unwrap();
        let days: Vec<_> = records.iter().map(|stored| (stored.key.1, stored.key.2, stored.row.tokens)).collect();
        assert_eq!(days, [(19_999, 7, 1_000), (20_000, 7, 2_000)]);
    }
}
