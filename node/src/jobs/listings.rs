//! Keeps each node's user and group lists up to date with the state, so that list requests are fast.

use std::time::Duration;

use tokio_util::sync::CancellationToken;
use woad_http::Services;

/// The interval between checks for changes. A list request therefore has to catch up on at most one second of changes.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// Runs until `stop` is cancelled.
pub(super) async fn run(services: Services, stop: CancellationToken) {
    while !stop.is_cancelled() {
        // A store that cannot be read now may be readable later. Requests report the error in the meantime.
        if services.listings.refresh(&services.store).await.unwrap_or(true) {
            drop(tokio::time::timeout(POLL_INTERVAL, stop.cancelled()).await);
        } else {
            tokio::task::yield_now().await;
        }
    }
}
