//! Empties this node's query cache at intervals. An outdated result is never served, but it may hold the data of an
//! erased user or the keys of a purged realm, which must not stay in memory indefinitely.

use std::time::Duration;

use tokio_util::sync::CancellationToken;
use woad_http::Services;

const CLEAR_INTERVAL: Duration = Duration::from_mins(5);

pub(super) async fn run(services: Services, stop: CancellationToken) {
    while stop.run_until_cancelled(tokio::time::sleep(CLEAR_INTERVAL)).await.is_some() {
        services.query_cache.clear();
    }
}
