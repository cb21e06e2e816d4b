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
use woad_admission::{DoorMetrics, Place};
use woad_grid_certificates::refused_handshake;

use super::crowd::{Closed, Crowd};
use super::frames::Frames;
use super::paced::{Pace, Paced};
use super::socket::Accepted;
use super::{Origin, TlsProvider, answer as answer_request};
use crate::certificates::ClientChain;
use crate::context::Peer;
use crate::forwarded::Proxies;
use crate::limits::{
    ANSWER_BYTES, ANSWER_TIMEOUT, ANSWER_WINDOW, HANDSHAKE_TIMEOUT, HEAD_TIMEOUT, IDLE_TIMEOUT, LAST_CALL,
    MAX_CONNECTION_WINDOW, MAX_ERROR_RESETS, MAX_HEADER_BYTES, MAX_HEADERS, MAX_PENDING_RESETS, MAX_SEND_BUFFER,
    MAX_STREAM_WINDOW, MAX_STREAMS, PATROL, PING_INTERVAL, PING_TIMEOUT, READ_BUFFER_BYTES, YOUNG,
};
use crate::load::Load;

/// The ALPN identifier of HTTP/2.
const H2: &[u8] = b"h2";

const PACE: Pace = Pace { silence: IDLE_TIMEOUT, bytes: ANSWER_BYTES, within: ANSWER_WINDOW };

#[derive(Clone, Copy, PartialEq, Eq)]
enum Version {
    Http1,
    Http2,
}

/// An accepted connection that holds a connection slot.
pub(super) struct Connection {
    pub(super) place: Arc<Place>,
    pub(super) metrics: DoorMetrics,
    pub(super) peer: Peer,
    /// The sender according to the PROXY protocol, or `None` if the peer itself is the client.
    pub(super) client: Option<IpAddr>,
    pub(super) load: Option<Arc<Load>>,
    pub(super) proxies: Option<Arc<Proxies>>,
    pub(super) router: Router,
    /// Closed when the node stops.
    pub(super) stopping: watch::Receiver<()>,
    pub(super) crowd: Crowd,
}

impl Connection {
    /// Serves requests until the peer closes the connection, its slot is needed for another one, or it is too slow.
    pub(super) async fn answer(self, accepted: Accepted, tls: Option<TlsProvider>) {
        let (place, crowd) = (Arc::clone(&self.place), self.crowd.clone());
        tokio::select! {
            () = place.must_go() => crowd.tell(Closed::Replaced),
            () = self.shake(accepted, tls) => {}
        }
    }

    async fn shake(self, accepted: Accepted, tls: Option<TlsProvider>) {
        let none = ClientChain::default;
        match (accepted, tls) {
            (Accepted::Tcp(stream, _), Some(tls)) => {
                let handshake = TlsAcceptor::from(tls()).accept(Paced::new(stream, PACE));
                match timeout(HANDSHAKE_TIMEOUT, handshake).await {
                    Ok(Ok(stream)) => {
                        let session = stream.get_ref().1;
                        let chain = ClientChain::of_handshake(session.peer_certificates());
                        let h2 = session.alpn_protocol() == Some(H2);
                        if h2 {
                            let stream = Frames::new(stream, self.metrics.clone());
                            self.speak(stream, Version::Http2, chain).await;
                        } else {
                            self.speak(stream, Version::Http1, chain).await;
                        }
                    }
                    Ok(Err(error)) => {
                        let refused = error.get_ref().and_then(|error| error.downcast_ref());
                        if let Some(refused) = refused.and_then(refused_handshake) {
                            tracing::info!(target: "woad::refused", "client certificate rejected: {refused}");
                        } else {
                            tracing::debug!(%error, "TLS handshake failed");
                        }
                    }
                    Err(_) => {
                        self.metrics.slow_handshake();
                        self.crowd.tell(Closed::Handshake);
                    }
                }
            }
            (Accepted::Tcp(stream, _), None) => self.speak(Paced::new(stream, PACE), Version::Http1, none()).await,
            (Accepted::Unix(stream, _), _) => self.speak(Paced::new(stream, PACE), Version::Http1, none()).await,
        }
    }

    async fn speak<I>(self, io: I, version: Version, chain: ClientChain)
    where
        I: AsyncRead + AsyncWrite + Unpin + Send + 'static,
    {
        let Self { place, metrics, peer, client, load, proxies, router, stopping, .. } = self;
        let from = Origin { peer, client };
        let asked = Arc::clone(&place);
        let service = service_fn(move |request| {
            answer_request(router.clone(), from, chain.clone(), load.clone(), proxies.clone(), asked.request(), request)
        });
        let builder = builder(version);
        let mut connection = pin!(builder.serve_connection(TokioIo::new(io), service));
        let served = async {
            tokio::select! {
                ended = connection.as_mut() => return ended,
                () = last_call(&place, stopping) => connection.as_mut().graceful_shutdown(),
            }
            connection.await
        };
        tokio::select! {
            ended = served => if let Err(error) = ended {
                if timed_out(error.as_ref()) {
                    metrics.slow();
                }
                tracing::debug!(error, "connection ended");
            },
            () = patrol(&place) => {
                metrics.slow();
                tracing::debug!("closing a connection that sends requests or reads responses too slowly");
            }
        }
    }
}

/// Returns when the node is stopping and no further request is expected on this connection. A new connection gets a
/// short grace period, because the client may already have sent a request that would otherwise be lost.
async fn last_call(place: &Place, mut stopping: watch::Receiver<()>) {
    const LOOK: Duration = Duration::from_millis(10);
    // Fails when the sender is dropped, which is the shutdown signal.
    while stopping.changed().await.is_ok() {}
    let end = Instant::now() + LAST_CALL;
    while place.silent_for(Duration::ZERO) && !place.silent_for(YOUNG) && Instant::now() < end {
        tokio::time::sleep(LOOK).await;
    }
}

/// Returns when the peer holds the connection without sending a request, or does not read a response.
async fn patrol(place: &Place) {
    loop {
        tokio::time::sleep(PATROL).await;
        if place.silent_for(HEAD_TIMEOUT + HANDSHAKE_TIMEOUT) || place.answered_for(ANSWER_TIMEOUT) {
            return;
        }
    }
}

/// Returns whether a connection failed because it stalled, or its request head did not arrive in time.
fn timed_out(error: &(dyn std::error::Error + 'static)) -> bool {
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

fn builder(version: Version) -> Builder<TokioExecutor> {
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
        Version::Http1 => builder.http1_only(),
        Version::Http2 => builder.http2_only(),
    }
}
