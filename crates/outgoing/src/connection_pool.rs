//! Reusable connections to one URL, with limits that no other server shares.

use std::io;
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use http::{HeaderMap, Method};
use http_body_util::Full;
use hyper::client::conn::http1::{SendRequest, handshake};
use hyper_util::rt::TokioIo;
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout};
use url::Url;

use crate::client::OutgoingClient;
use crate::concurrency_limits::Requester;
use crate::error::FetchError;
use crate::round_trip::{BodyMode, OutgoingResponse, PreparedRequest, send_on};
use crate::tls::TlsOverrides;

/// The age until which a connection is reused. A changed DNS record takes effect after this time.
const MAX_CONNECTION_AGE: Duration = Duration::from_secs(60);

struct PooledConnection {
    sender: SendRequest<Full<Bytes>>,
    opened: Instant,
}

/// The connections to one HTTPS URL. A server that does not respond uses up only its own pool.
pub struct ConnectionPool {
    url: String,
    admitted: Semaphore,
    slots: Semaphore,
    idle: Mutex<Vec<PooledConnection>>,
}

impl ConnectionPool {
    /// Maximum number of connections.
    pub const MAX_CONNECTIONS: usize = 32;
    /// Maximum number of requests, including those that wait for a connection.
    pub const MAX_REQUESTS: usize = 128;

    /// Creates a pool without connections.
    #[must_use]
    pub fn new(url: &str) -> Self {
        Self {
            url: url.to_owned(),
            admitted: Semaphore::new(Self::MAX_REQUESTS),
            slots: Semaphore::new(Self::MAX_CONNECTIONS),
            idle: Mutex::default(),
        }
    }

    /// Posts a body and returns the response, whatever its status. If the server closes a reused connection instead of
    /// responding, the request is sent once more, on a new connection.
    ///
    /// # Errors
    /// See [`FetchError`].
    pub async fn post(
        &self,
        client: &OutgoingClient,
        requester: Requester<'_>,
        headers: HeaderMap,
        body: Bytes,
        max_response_bytes: usize,
    ) -> Result<OutgoingResponse, FetchError> {
        let _admitted = self.admitted.try_acquire().map_err(|_| FetchError::Busy)?;
        let prepared = PreparedRequest {
            method: Method::POST,
            url: &Url::parse(&self.url).map_err(|_| FetchError::InvalidUrl)?,
            headers,
            body,
            body_mode: BodyMode::Collect(max_response_bytes),
            is_success: |_| true,
            tls_overrides: TlsOverrides::default(),
        };
        let limit = requester.purpose.timeout();
        let response = timeout(limit, self.exchange(client, requester, &prepared)).await;
        response.unwrap_or_else(|_| Err(FetchError::TimedOut(limit.as_secs())))
    }

    async fn exchange(
        &self,
        client: &OutgoingClient,
        requester: Requester<'_>,
        prepared: &PreparedRequest<'_>,
    ) -> Result<OutgoingResponse, FetchError> {
        let _slot = self.slots.acquire().await.map_err(io::Error::other)?;
        if let Some(connection) = self.take_idle() {
            match self.send(connection, prepared).await {
                Err(FetchError::Http(_)) => {}
                response => return response,
            }
        }
        let (sender, connection) = handshake(TokioIo::new(client.connect_tls(requester, prepared.url).await?)).await?;
        // The task also ends when the sender is dropped, as after a timeout.
        tokio::spawn(timeout(MAX_CONNECTION_AGE + requester.purpose.timeout(), connection));
        self.send(PooledConnection { sender, opened: Instant::now() }, prepared).await
    }

    fn take_idle(&self) -> Option<PooledConnection> {
        let mut idle = self.idle.lock().unwrap_or_else(PoisonError::into_inner);
        idle.retain(|connection| !connection.sender.is_closed() && connection.opened.elapsed() < MAX_CONNECTION_AGE);
        idle.pop()
    }

    async fn send(
        &self,
        mut connection: PooledConnection,
        prepared: &PreparedRequest<'_>,
    ) -> Result<OutgoingResponse, FetchError> {
        connection.sender.ready().await?;
        let response = send_on(&mut connection.sender, prepared).await?;
        self.idle.lock().unwrap_or_else(PoisonError::into_inner).push(connection);
        Ok(response)
    }
}
