//! Records, on every node, the number of sign-ins and issued tokens: see [`woad_identity::figures`].

use std::time::Duration;

use raft_store_core::{Freshness, Read as _, Request, StoreError, Timestamp};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use woad_http::Services;
use woad_identity::figures;

/// The delay before retrying an unresponsive store.
const AGAIN: Duration = Duration::from_secs(5);
/// The number of realms per transaction. Each takes a few of the 1024 mutations that a transaction may hold.
const STEP: usize = 100;

/// The interval at which the token counts per client are written.
const BY_CLIENT_EVERY: Duration = Duration::from_secs(3600);
/// The time that a stopping node spends on writing the token counts per client.
const LAST_WRITE: Duration = Duration::from_millis(300);

/// Runs until `stop` is cancelled.
pub(super) async fn run(services: Services, node: u64, stop: CancellationToken) {
    let mut written = Instant::now();
    loop {
        let began = now(&services).await;
        let pause = began.as_ref().map_or(AGAIN, |now| figures::pause(*now));
        if tokio::time::timeout(pause, stop.cancelled()).await.is_ok() {
            if let Ok(began) = began {
                let _ = tokio::time::timeout(LAST_WRITE, write_by_client(&services, figures::day(began))).await;
            }
            return;
        }
        let Ok(day) = began.map(figures::day) else { continue };
        if let Err(error) = write(&services, node, day).await {
            tracing::debug!(%error, "failed to record sign-in and token counts");
        }
        let is_over = now(&services).await.is_ok_and(|now| figures::day(now) != day);
        if is_over || written.elapsed() >= BY_CLIENT_EVERY {
            write_by_client(&services, day).await;
            written = Instant::now();
        }
    }
}

async fn now(services: &Services) -> Result<Timestamp, StoreError> {
    let request = Request::new("figures");
    Ok(services.store.view(&request, Freshness::Local, |view| Ok(view.now())).await?.answer)
}

/// Writes each client's token count since the last flush.
async fn write_by_client(services: &Services, day: u32) {
    for some in services.tokens_by_client.take().chunks(STEP) {
        match services.store.transact(&Request::new("figures"), |tx| figures::write_by_client(tx, day, some)).await {
            // The write may have succeeded. Undercounting is better than counting twice.
            Ok(_) | Err(StoreError::Unknown { .. }) => {}
            Err(_) => {
                for (realm, client, tokens) in some {
                    services.tokens_by_client.add(realm, client, *tokens);
                }
            }
        }
    }
}

/// Writes the counts since the last flush.
async fn write(services: &Services, node: u64, day: u32) -> Result<(), StoreError> {
    let (request, mut outcome) = (Request::new("figures"), Ok(()));
    for some in services.figures.take().chunks(STEP) {
        match services.store.transact(&request, |tx| figures::write(tx, node, day, some)).await {
            Ok(_) => {}
            // The write may have succeeded. Undercounting is better than counting twice.
            Err(error @ StoreError::Unknown { .. }) => outcome = Err(error),
            Err(error) => {
                services.figures.put_back(some);
                outcome = Err(error);
            }
        }
    }
    outcome
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use raft_store_core::Store;
    use raft_store_core::memory::MemoryStore;
    use woad_identity::RealmId;
    use woad_identity::figures::DailyFigures;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn tokens_are_written_down_every_few_minutes_and_on_their_day() {
        const MIDNIGHT: Timestamp = Timestamp(20_000 * 86_400_000);
        let memory = MemoryStore::new(Timestamp(MIDNIGHT.0 - 60_000), woad_identity::tables());
        let metrics = woad_http::Metrics::register(&prometheus::Registry::new()).unwrap();
        let services = Services::new(Store::new(Arc::<MemoryStore>::clone(&memory)), metrics);
        let (realm, stop) = (RealmId::parse("vo").unwrap(), CancellationToken::new());
        let task = tokio::spawn(run(services.clone(), 7, stop.clone()));
        let count = || (0..1_000).for_each(|_| services.figures.token(&realm));
        let pass = async |seconds| tokio::time::sleep(Duration::from_secs(seconds)).await;
        count();
        pass(30).await;
        memory.set_now(MIDNIGHT);
        pass(31).await;
        count();
        pass(301).await;
        stop.cancel();
        task.await.unwrap();
        let all = memory.look(|view| view.scan::<DailyFigures>(&realm, None, 9)).unwrap();
        let days: Vec<_> = all.iter().map(|stored| (stored.key.1, stored.key.2, stored.row.tokens)).collect();
        assert_eq!(days, [(19_999, 7, 1_000), (20_000, 7, 1_000)]);
    }
}
