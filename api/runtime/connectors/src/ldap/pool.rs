//! Failover between a directory's servers, and the pool of open connections.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::Semaphore;
use tokio::time::timeout;
use woad_identity_sources::setting;

use super::connection::Connection;
use crate::fault::Fault;
use crate::remote::Remote;

/// How long a server may take to accept a connection before the next one is tried.
const FAILOVER: Duration = Duration::from_millis(1500);
/// The connection timeout for the last server.
const LAST_SERVER: Duration = Duration::from_secs(5);
/// The maximum number of concurrent user lookups.
const AT_ONCE: usize = 16;
/// The maximum number of idle connections kept open.
const IDLE: usize = 4;

/// The idle connections to a directory, and the server to try first.
pub(crate) struct Pool {
    idle: Mutex<Vec<Connection>>,
    /// The index, in the settings, of the server that responded last.
    preferred: AtomicUsize,
    pub(super) places: Semaphore,
}

impl Default for Pool {
    fn default() -> Self {
        Self { idle: Mutex::default(), preferred: AtomicUsize::new(0), places: Semaphore::new(AT_ONCE) }
    }
}

impl Pool {
    /// Returns a connection to the pool. No operation may be in progress on it.
    pub(super) fn keep(&self, connection: Connection) {
        let mut idle = self.idle.lock();
        idle.retain(|other| other.server == connection.server);
        if idle.len() < IDLE {
            idle.push(connection);
        }
    }
}

async fn to_server(remote: &Remote, server: &str) -> Result<Connection, Fault> {
    let kept = remote.pool.idle.lock().pop().filter(|kept| kept.server == server);
    if let Some(mut kept) = kept
        && kept.is_alive().await
    {
        return Ok(kept);
    }
    Connection::open(remote, server).await
}

/// Connects to the server that responded last or, if that fails, to the next one that responds.
pub(crate) async fn connect(remote: &Remote) -> Result<Connection, Fault> {
    let servers: Vec<(usize, &str)> = remote.source().words(setting::SERVERS).enumerate().collect();
    let (earlier, later) = servers.split_at(remote.pool.preferred.load(Ordering::Relaxed).min(servers.len()));
    let mut failure = Fault::Off;
    for (tried, (place, server)) in later.iter().chain(earlier).enumerate() {
        let is_last = tried + 1 == servers.len();
        match timeout(if is_last { LAST_SERVER } else { FAILOVER }, to_server(remote, server))
            .await
            .unwrap_or(Err(Fault::Timeout))
        {
            Ok(connection) => {
                remote.pool.preferred.store(*place, Ordering::Relaxed);
                return Ok(connection);
            }
            Err(fault) => failure = Fault::Server((*server).to_owned(), Box::new(fault)),
        }
        if !is_last {
            remote.failed("connection", &failure);
        }
    }
    Err(failure)
}
