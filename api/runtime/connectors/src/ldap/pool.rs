//! Failover between a directory's servers, and the pool of open connections.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::Semaphore;
use tokio::time::timeout;
use woad_identity_sources::source_setting;

use super::connection::LdapConnection;
use crate::connector::SourceConnector;
use crate::error::ConnectorError;

/// How long a server may take to accept a connection before the next one is tried.
const FAILOVER_TIMEOUT: Duration = Duration::from_millis(1500);
/// The connection timeout for the last server.
const LAST_SERVER_TIMEOUT: Duration = Duration::from_secs(5);
/// The maximum number of concurrent user lookups.
const MAX_CONCURRENT_LOOKUPS: usize = 16;
/// The maximum number of idle connections kept open.
const MAX_IDLE_CONNECTIONS: usize = 4;

/// The idle connections to a directory, and the server to try first.
pub(crate) struct ConnectionPool {
    idle: Mutex<Vec<LdapConnection>>,
    /// The index, in the settings, of the server that responded last.
    preferred_server: AtomicUsize,
    pub(super) permits: Semaphore,
}

impl Default for ConnectionPool {
    fn default() -> Self {
        Self {
            idle: Mutex::default(),
            preferred_server: AtomicUsize::new(0),
            permits: Semaphore::new(MAX_CONCURRENT_LOOKUPS),
        }
    }
}

impl ConnectionPool {
    /// Returns a connection to the pool. No operation may be in progress on it.
    pub(super) fn release(&self, connection: LdapConnection) {
        let mut idle = self.idle.lock();
        idle.retain(|other| other.server == connection.server);
        if idle.len() < MAX_IDLE_CONNECTIONS {
            idle.push(connection);
        }
    }
}

async fn connect_to_server(connector: &SourceConnector, server: &str) -> Result<LdapConnection, ConnectorError> {
    let pooled = connector.pool.idle.lock().pop().filter(|pooled| pooled.server == server);
    if let Some(mut pooled) = pooled
        && pooled.is_alive().await
    {
        return Ok(pooled);
    }
    LdapConnection::open(connector, server).await
}

/// Connects to the server that responded last or, if that fails, to the next one that responds.
pub(crate) async fn connect(connector: &SourceConnector) -> Result<LdapConnection, ConnectorError> {
    let servers: Vec<(usize, &str)> = connector.source().items(source_setting::SERVERS).enumerate().collect();
    let (earlier, later) = servers.split_at(connector.pool.preferred_server.load(Ordering::Relaxed).min(servers.len()));
    let mut failure = ConnectorError::OutgoingDisabled;
    for (attempt, (index, server)) in later.iter().chain(earlier).enumerate() {
        let is_last = attempt + 1 == servers.len();
        match timeout(
            if is_last { LAST_SERVER_TIMEOUT } else { FAILOVER_TIMEOUT },
            connect_to_server(connector, server),
        )
        .await
        .unwrap_or(Err(ConnectorError::Timeout))
        {
            Ok(connection) => {
                connector.pool.preferred_server.store(*index, Ordering::Relaxed);
                return Ok(connection);
            }
            Err(error) => failure = ConnectorError::Server((*server).to_owned(), Box::new(error)),
        }
        if !is_last {
            connector.record_failure("connection", &failure);
        }
    }
    Err(failure)
}
