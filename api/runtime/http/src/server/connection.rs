//! Serves a single connection.

use std::net::IpAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::Router;
use hyper::service::service_fn;
use hyper_util::rt::{TokioExecutor, TokioIo, TokioTimer};
use hyper_util::server::conn::auto::Builder;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::sync::watch;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;
use woad_admission::{ConnectionMetrics, ConnectionSlot};
use woad_grid_certificates::handshake_rejection;

use super::close_log::{CloseLog, CloseReason};
use super::frame_limiter::FrameLimiter;
use super::socket::AcceptedStream;
use super::stall_timeout::{MinThroughput, StallTimeoutStream};
use super::{RequestOrigin, TlsProvider, serve_request};
use crate::certificates::ClientCertChain;
use crate::context::Peer;
use crate::forwarded::TrustedProxies;
use crate::limits::{
    HANDSHAKE_TIMEOUT, HEAD_TIMEOUT, IDLE_TIMEOUT, MAX_CONNECTION_WINDOW, MAX_ERROR_RESETS, MAX_HEADER_BYTES,
    MAX_HEADERS, MAX_PENDING_RESETS, MAX_SEND_BUFFER, MAX_STREAM_WINDOW, MAX_STREAMS, MIN_RESPONSE_BYTES,
    NEW_CONNECTION_AGE, PING_INTERVAL, PING_TIMEOUT, READ_BUFFER_BYTES, RESPONSE_TIMEOUT, RESPONSE_WINDOW,
    SHUTDOWN_GRACE, TIMEOUT_CHECK_INTERVAL,
};
use crate::load_shedding::LoadShedder;

/// The ALPN identifier of HTTP/2.
const H2: &[u8] = b"h2";

const MIN_THROUGHPUT: MinThroughput =
    MinThroughput { idle_timeout: IDLE_TIMEOUT, bytes: MIN_RESPONSE_BYTES, window: RESPONSE_WINDOW };

#[derive(Clone, Copy, PartialEq, Eq)]
enum HttpVersion {
    Http1,
    Http2,
}

/// An accepted connection that holds a connection slot.
pub(super) struct Connection {
    pub(super) slot: Arc<ConnectionSlot>,
    pub(super) metrics: ConnectionMetrics,
    pub(super) peer: Peer,
    /// The sender according to the PROXY protocol, or `None` if the peer itself is the client.
    pub(super) client_ip: Option<IpAddr>,
    pub(super) load_shedder: Option<Arc<LoadShedder>>,
    pub(super) proxies: Option<Arc<TrustedProxies>>,
    pub(super) router: Router,
    /// Closed when the node stops.
    pub(super) stopping: watch::Receiver<()>,
    pub(super) close_log: CloseLog,
}

impl Connection {
    /// Serves requests until the peer closes the connection, its slot is needed for another one, or it is too slow.
    pub(super) async fn serve(self, accepted: AcceptedStream, tls: Option<TlsProvider>) {
        let slot = Arc::clone(&self.slot);
        let close_log = self.close_log.clone();
        tokio::select! {
            () = slot.wait_for_eviction() => close_log.log(CloseReason::Evicted),
            () = self.negotiate(accepted, tls) => {}
        }
    }

    async fn negotiate(self, accepted: AcceptedStream, tls: Option<TlsProvider>) {
        let empty_chain = ClientCertChain::default;
        match (accepted, tls) {
            (AcceptedStream::Tcp(stream, _), Some(tls)) => {
                let handshake = TlsAcceptor::from(tls()).accept(StallTimeoutStream::new(stream, MIN_THROUGHPUT));
                match timeout(HANDSHAKE_TIMEOUT, handshake).await {
                    Ok(Ok(stream)) => {
                        let session = stream.get_ref().1;
                        let chain = ClientCertChain::from_handshake(session.peer_certificates());
                        let h2 = session.alpn_protocol() == Some(H2);
                        if h2 {
                            let stream = FrameLimiter::new(stream, self.metrics.clone());
                            self.serve_http(stream, HttpVersion::Http2, chain).await;
                        } else {
                            self.serve_http(stream, HttpVersion::Http1, chain).await;
                        }
                    }
                    Ok(Err(error)) => {
                        let rejection = error.get_ref().and_then(|error| error.downcast_ref());
                        if let Some(rejection) = rejection.and_then(handshake_rejection) {
                            tracing::info!(target: "woad::refused", "client certificate rejected: {rejection}");
                        } else {
                            tracing::debug!(%error, "TLS handshake failed");
                        }
                    }
                    Err(_) => {
                        self.metrics.record_handshake_timeout();
                        self.close_log.log(CloseReason::HandshakeTimeout);
                    }
                }
            }
            (AcceptedStream::Tcp(stream, _), None) => {
                self.serve_http(StallTimeoutStream::new(stream, MIN_THROUGHPUT), HttpVersion::Http1, empty_chain())
                    .await;
            }
            (AcceptedStream::Unix(stream, _), _) => {
                self.serve_http(StallTimeoutStream::new(stream, MIN_THROUGHPUT), HttpVersion::Http1, empty_chain())
                    .await;
            }
        }
    }

    async fn serve_http<I>(self, io: I, version: HttpVersion, chain: ClientCertChain)
    where
        I: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        let Self { slot, metrics, peer, client_ip, load_shedder, proxies, router, stopping, .. } = self;
        let origin = RequestOrigin { peer, client_ip };
        let request_slot = Arc::clone(&slot);
        let service = service_fn(move |request| {
            serve_request(
                router.clone(),
                origin,
                chain.clone(),
                load_shedder.clone(),
                proxies.clone(),
                request_slot.begin_request(),
                request,
            )
        });
        let builder = connection_builder(version);
        let mut connection = pin!(builder.serve_connection(TokioIo::new(io), service));
        let serve_connection = async {
            tokio::select! {
                result = connection.as_mut() => return result,
                () = wait_for_shutdown(&slot, stopping) => connection.as_mut().graceful_shutdown(),
            }
            connection.await
        };
        tokio::select! {
            result = serve_connection => if let Err(error) = result {
                if is_timeout(error.as_ref()) {
                    metrics.record_timeout();
                }
                tracing::debug!(error, "connection closed");
            },
            () = wait_for_timeout(&slot) => {
                metrics.record_timeout();
                tracing::debug!("closing a connection that sends requests or reads responses too slowly");
            }
        }
    }
}

/// Returns when the node is stopping and no further request is expected on this connection. A new connection gets a
/// short grace period, because the client may already have sent a request that would otherwise be lost.
async fn wait_for_shutdown(slot: &ConnectionSlot, mut stopping: watch::Receiver<()>) {
    const POLL_INTERVAL: Duration = Duration::from_millis(10);
    // Fails when the sender is dropped, which is the shutdown signal.
    while stopping.changed().await.is_ok() {}
    let end = Instant::now() + SHUTDOWN_GRACE;
    while slot.is_silent_for(Duration::ZERO) && !slot.is_silent_for(NEW_CONNECTION_AGE) && Instant::now() < end {
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Returns when the peer holds the connection without sending a request, or does not read a response.
async fn wait_for_timeout(slot: &ConnectionSlot) {
    loop {
        tokio::time::sleep(TIMEOUT_CHECK_INTERVAL).await;
        if slot.is_silent_for(HEAD_TIMEOUT + HANDSHAKE_TIMEOUT) || slot.has_request_stalled_for(RESPONSE_TIMEOUT) {
            return;
        }
    }
}

/// Returns whether a connection failed because it stalled, or its request head did not arrive in time.
fn is_timeout(error: &(dyn std::error::Error + 'static)) -> bool {
    let mut cause = Some(error);
    while let Some(error) = cause {
        let io = error.downcast_ref::<std::io::Error>().map(std::io::Error::kind);
        let head = error.downcast_ref::<hyper::Error>().is_some_and(hyper::Error::is_timeout);
        if head || io == Some(std::io::ErrorKind::TimedOut) {
            return true;
        }
        cause = error.source();
    }
    false
}

fn connection_builder(version: HttpVersion) -> Builder<TokioExecutor> {
    let mut builder = Builder::new(TokioExecutor::new());
    builder
        .http1()
        .timer(TokioTimer::new())
        .header_read_timeout(HEAD_TIMEOUT)
        .max_headers(MAX_HEADERS)
        .max_buf_size(READ_BUFFER_BYTES)
        .half_close(false);
    builder
        .http2()
        .timer(TokioTimer::new())
        .max_concurrent_streams(MAX_STREAMS)
        .max_pending_accept_reset_streams(MAX_PENDING_RESETS)
        .max_local_error_reset_streams(MAX_ERROR_RESETS)
        .max_header_list_size(u32::try_from(MAX_HEADER_BYTES).unwrap_or(u32::MAX))
        .initial_connection_window_size(MAX_CONNECTION_WINDOW)
        .initial_stream_window_size(MAX_STREAM_WINDOW)
        .max_send_buf_size(MAX_SEND_BUFFER)
        .keep_alive_interval(PING_INTERVAL)
        .keep_alive_timeout(PING_TIMEOUT);
    match version {
        HttpVersion::Http1 => builder.http1_only(),
        HttpVersion::Http2 => builder.http2_only(),
    }
}
