//! Which of a directory's servers is asked, and the connections that are kept open to it.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::Semaphore;
use tokio::time::timeout;
use woad_identity_sources::setting;

use super::connection::Connection;
use crate::fault::Fault;
use crate::remote::Remote;

/// How long a server may take to accept us before the next one is tried.
const FAILOVER: Duration = Duration::from_millis(1500);
/// The same for the last one.
const LAST_SERVER: Duration = Duration::from_secs(5);
/// People who are looked up at once.
const AT_ONCE: usize = 16;
/// Connections that stay open while nobody needs them.
const IDLE: usize = 4;

/// See the module's documentation.
pub(crate) struct Pool {
    idle: Mutex<Vec<Connection>>,
    /// The place in the settings of the server that answered last.
    preferred: AtomicUsize,
    pub(super) places: Semaphore,
}

impl Default for Pool {
    fn default() -> Self {
        Self { idle: Mutex::default(), preferred: AtomicUsize::new(0), places: Semaphore::new(AT_ONCE) }
    }
}

impl Pool {
    /// Keeps a connection on which nothing is under way.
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

/// A connection to the server that answered last or, if it does not now, to the next one that does.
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
