//! Keeps each node's in-memory lists up to date with the state, and loads its index of keys by revision.

use std::time::Duration;

use raft_store_core::{Freshness, StoreRequest, recent_writes};
use tokio_util::sync::CancellationToken;
use woad_http::Services;

/// The interval between checks for changes. A list request therefore has to catch up on at most one second of changes.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Runs until `stop` is cancelled.
pub(super) async fn run(services: Services, stop: CancellationToken) {
    while !stop.is_cancelled() {
        // A store that cannot be read now may be readable later. Requests report the error in the meantime.
        let are_lists_complete = services.listings.refresh(&services.store).await.unwrap_or(true);
        let request = StoreRequest::new("listings");
        let loaded = services.store.view(&request, Freshness::Local, recent_writes::load_step).await;
        if are_lists_complete && loaded.map_or(true, |loaded| loaded.value) {
            drop(tokio::time::timeout(POLL_INTERVAL, stop.cancelled()).await);
        } else {
            tokio::task::yield_now().await;
        }
    }
}
