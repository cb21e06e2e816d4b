//! The HTTP server: TLS, HTTP/1.1 and HTTP/2, connection limits, and graceful shutdown.

mod close_log;
mod connection;
mod frame_limiter;
mod guarded_body;
mod proxy_protocol;
#[cfg(test)]
mod proxy_protocol_test;
#[cfg(test)]
mod serve_test;
mod socket;
mod stall_timeout;

use std::convert::Infallible;
use std::future::Future;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use axum::Router;
use axum::body::Body;
use axum::response::Response;
use hyper::body::Incoming;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tower::ServiceExt;
use woad_admission::{ConnectionLimiter, InFlightRequest};

pub use proxy_protocol::{ParsedProxyHeader, ProxyHeaderError, ProxyProtocol, parse_proxy_header};
pub use socket::ListenSocket;

use crate::certificates::ClientCertChain;
use crate::context::{ForwardedClientIp, Peer};
use crate::forwarded::TrustedProxies;
use crate::limits::SHUTDOWN_ACCEPT_WINDOW;
use crate::load_shedding::{LoadShedder, RequestPermit};
use close_log::CloseLog;
use connection::Connection;
use guarded_body::GuardedBody;
use socket::AcceptedStream;

/// Returns the TLS configuration for the next connection, so that certificates can change at runtime. It must offer
/// `h2` and `http/1.1` through ALPN for both versions to be available.
pub type TlsProvider = Arc<dyn Fn() -> Arc<rustls::ServerConfig> + Send + Sync>;

/// The settings of a listener.
#[derive(Clone)]
pub struct ListenerConfig {
    /// Allocates connection slots. Several listeners may share one limiter.
    pub connection_limiter: Arc<ConnectionLimiter>,
    /// How long requests in flight may continue after shutdown is requested.
    pub drain_timeout: Duration,
    /// Counts requests in flight and rejects the excess. With `None`, no request is shed.
    pub load_shedder: Option<Arc<LoadShedder>>,
    /// The proxies that are trusted to report the client's IP address.
    pub proxies: Option<Arc<TrustedProxies>>,
    /// The proxies whose connections begin with a PROXY protocol header.
    pub proxy_protocol: Option<Arc<ProxyProtocol>>,
}

/// How long to wait when the system cannot accept another connection (file descriptors, memory).
const ACCEPT_BACKOFF: Duration = Duration::from_millis(50);
/// Minimum interval between log lines about accept failures.
const ACCEPT_LOG_INTERVAL: Duration = Duration::from_secs(10);

/// Serves connections until `shutdown` resolves, then stops accepting, waits at most [`ListenerConfig::drain_timeout`]
/// for requests in flight, and returns. Connections on a TLS listener use HTTP/2 if they negotiate it. Without TLS,
/// only HTTP/1.1 is supported.
pub async fn serve(
    mut socket: ListenSocket,
    tls: Option<TlsProvider>,
    router: Router,
    shutdown: impl Future<Output = ()> + Send,
    limits: ListenerConfig,
) {
    let (stop, stopping) = watch::channel(());
    let close_log = CloseLog::default();
    let mut server = Server { tls, router, config: limits, stopping, tasks: JoinSet::new(), close_log };
    let mut last_logged: Option<Instant> = None;
    tokio::pin!(shutdown);
    loop {
        let accepted = tokio::select! {
            biased;
            () = &mut shutdown => break,
            accepted = server.config.connection_limiter.accept(socket.accept()) => accepted,
            Some(_) = server.tasks.join_next(), if !server.tasks.is_empty() => continue,
        };
        match accepted {
            Ok(accepted) => server.spawn_connection(accepted),
            Err(error) => {
                server.config.connection_limiter.metrics().record_system_rejection();
                if last_logged.is_none_or(|last_logged| last_logged.elapsed() >= ACCEPT_LOG_INTERVAL) {
                    tracing::warn!(%error, "cannot accept connections");
                    last_logged = Some(Instant::now());
                }
                tokio::time::sleep(ACCEPT_BACKOFF).await;
            }
        }
    }
    server.accept_queued(&mut socket).await;
    drop((socket, stop));
    let drained = async { while server.tasks.join_next().await.is_some() {} };
    if tokio::time::timeout(server.config.drain_timeout, drained).await.is_err() {
        tracing::warn!("requests were still in flight when the drain timeout expired");
    }
    server.tasks.shutdown().await;
}

/// The state shared by all connections of a listener.
struct Server {
    tls: Option<TlsProvider>,
    router: Router,
    config: ListenerConfig,
    stopping: watch::Receiver<()>,
    tasks: JoinSet<()>,
    close_log: CloseLog,
}

impl Server {
    /// Serves a connection in its own task.
    fn spawn_connection(&mut self, mut accepted: AcceptedStream) {
        let peer = accepted.peer();
        let ListenerConfig { connection_limiter: limiter, load_shedder, proxies, proxy_protocol, .. } =
            self.config.clone();
        let slot = match limiter.acquire(peer.ip()) {
            Ok(slot) => slot,
            Err(reason) => {
                // Close immediately: no response is possible before the TLS handshake.
                self.close_log.log(reason);
                return;
            }
        };
        let tls = self.tls.clone();
        let router = self.router.clone();
        let stopping = self.stopping.clone();
        let close_log = self.close_log.clone();
        self.tasks.spawn(async move {
            let admitted = match proxy_protocol {
                Some(protocol) => protocol.admit(&mut accepted, slot).await,
                None => Some((slot, None)),
            };
            let Some((slot, client_ip)) = admitted else { return };
            let slot = Arc::new(slot);
            let metrics = limiter.metrics().clone();
            let connection =
                Connection { slot, metrics, peer, client_ip, load_shedder, proxies, router, stopping, close_log };
            connection.serve(accepted, tls).await;
        });
    }

    /// Accepts the connections in the kernel's queue before the listener is closed.
    async fn accept_queued(&mut self, socket: &mut ListenSocket) {
        const ACCEPT_TIMEOUT: Duration = Duration::from_millis(5);
        let end = Instant::now() + SHUTDOWN_ACCEPT_WINDOW;
        while let Ok(Ok(accepted)) = tokio::time::timeout(ACCEPT_TIMEOUT, socket.accept()).await {
            self.spawn_connection(accepted);
            if Instant::now() >= end {
                return;
            }
        }
    }
}

/// The origin of a connection's requests.
#[derive(Clone, Copy)]
struct RequestOrigin {
    peer: Peer,
    /// The sender according to the PROXY protocol. Request headers then come from this client, not from the proxy.
    client_ip: Option<IpAddr>,
}

/// Attaches the peer to a request and passes it through the router. The request is in flight until the last byte of its
/// response has been sent.
async fn serve_request(
    router: Router,
    origin: RequestOrigin,
    mut chain: ClientCertChain,
    load: Option<Arc<LoadShedder>>,
    proxies: Option<Arc<TrustedProxies>>,
    in_flight: InFlightRequest,
    mut request: hyper::Request<Incoming>,
) -> Result<Response, Infallible> {
    request.extensions_mut().insert(origin.peer);
    if let (Some(proxies), Some(addr)) = (proxies, origin.client_ip.or_else(|| origin.peer.ip())) {
        let client_ip = proxies.client_ip(addr, request.headers());
        request.extensions_mut().insert(ForwardedClientIp(client_ip));
        chain = proxies.client_certificate(addr, request.headers()).unwrap_or(chain);
    }
    if chain.is_present() {
        request.extensions_mut().insert(chain);
    }
    if let Some(load) = load {
        request.extensions_mut().insert(load);
    }
    let mut response = router.oneshot(request.map(Body::new)).await?;
    let admitted = response.extensions_mut().remove::<Arc<RequestPermit>>();
    Ok(response
        .map(|body| Body::new(GuardedBody::new(body, (in_flight, admitted), |(request, _)| request.record_progress()))))
}

impl AcceptedStream {
    const fn peer(&self) -> Peer {
        match self {
            Self::Tcp(_, addr) => Peer::Tcp(*addr),
            Self::Unix(_, uid) => Peer::Unix { uid: *uid },
        }
    }
}
