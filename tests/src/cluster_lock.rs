//! A lock that allows one cluster at a time per process: three nodes already saturate a small machine, and `cargo test`
//! runs tests as threads. (Under nextest, tests are processes, and `.config/nextest.toml` controls which run
//! concurrently.)

use std::sync::Arc;

use anyhow::Result;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};

static CLUSTER_LOCK: std::sync::LazyLock<Arc<Semaphore>> = std::sync::LazyLock::new(|| Arc::new(Semaphore::new(1)));

/// Waits until no other test in this process has a cluster.
pub(crate) async fn acquire() -> Result<OwnedSemaphorePermit> {
    Ok(Arc::clone(&CLUSTER_LOCK).acquire_owned().await?)
}
