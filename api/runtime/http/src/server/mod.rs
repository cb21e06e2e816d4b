//! The HTTP server: TLS, HTTP/1.1 and HTTP/2, connection limits, and graceful shutdown.

mod connection;
mod crowd;
mod frames;
mod held;
mod paced;
#[cfg(test)]
mod proxied_test;
mod proxy_protocol;
#[cfg(test)]
mod serve_test;
mod socket;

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
use woad_admission::{Door, RequestUnderWay};

pub use proxy_protocol::{Announced, ProxyHeaderFault, ProxyProtocol, announced};
pub use socket::Socket;

use crate::certificates::ClientChain;
use crate::context::{Behind, Peer};
use crate::forwarded::Proxies;
use crate::limits::LAST_ACCEPTS;
use crate::load::{Admitted, Load};
use connection::Connection;
use crowd::Crowd;
use held::Held;
use socket::Accepted;

/// Returns the TLS configuration for the next connection, so that certificates can change at runtime. It must offer
/// `h2` and `http/1.1` through ALPN for both versions to be available.
pub type TlsProvider = Arc<dyn Fn() -> Arc<rustls::ServerConfig> + Send + Sync>;

/// The settings of a listener.
#[derive(Clone)]
pub struct Limits {
    /// Allocates connection slots. Several listeners may share one limiter.
    pub door: Arc<Door>,
    /// How long requests in flight may continue after shutdown is requested.
    pub drain: Duration,
    /// Counts requests in flight and rejects the excess. With `None`, no request is shed.
    pub load: Option<Arc<Load>>,
    /// The proxies that are trusted to report the client's IP address.
    pub proxies: Option<Arc<Proxies>>,
    /// The proxies whose connections begin with a PROXY protocol header.
    pub proxy_protocol: Option<Arc<ProxyProtocol>>,
}

/// How long to wait when the system cannot accept another connection (file descriptors, memory).
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);
/// Minimum interval between log lines about accept failures.
const ACCEPT_LOG: Duration = Duration::from_secs(10);

/// Serves connections until `shutdown` resolves, then stops accepting, waits at most [`Limits::drain`] for requests in
/// flight, and returns. Connections on a TLS listener use HTTP/2 if they negotiate it. Without TLS, only HTTP/1.1 is
/// supported.
pub async fn serve(
    mut socket: Socket,
    tls: Option<TlsProvider>,
    router: Router,
    shutdown: impl Future<Output = ()> + Send,
    limits: Limits,
) {
    let (stop, stopping) = watch::channel(());
    let crowd = Crowd::default();
    let mut server = Server { tls, router, limits, stopping, tasks: JoinSet::new(), crowd };
    let mut told: Option<Instant> = None;
    tokio::pin!(shutdown);
    loop {
        let accepted = tokio::select! {
            biased;
            () = &mut shutdown => break,
            accepted = server.limits.door.accept(socket.accept()) => accepted,
            Some(_) = server.tasks.join_next(), if !server.tasks.is_empty() => continue,
        };
        match accepted {
            Ok(accepted) => server.take(accepted),
            Err(error) => {
                server.limits.door.metrics().system_refused();
                if told.is_none_or(|told| told.elapsed() >= ACCEPT_LOG) {
                    tracing::warn!(%error, "cannot accept connections");
                    told = Some(Instant::now());
                }
                tokio::time::sleep(ACCEPT_PAUSE).await;
            }
        }
    }
    server.take_queued(&mut socket).await;
    drop((socket, stop));
    let ended = async { while server.tasks.join_next().await.is_some() {} };
    if tokio::time::timeout(server.limits.drain, ended).await.is_err() {
        tracing::warn!("requests were still in flight when the drain timeout expired");
    }
    server.tasks.shutdown().await;
}

/// The state shared by all connections of a listener.
struct Server {
    tls: Option<TlsProvider>,
    router: Router,
    limits: Limits,
    stopping: watch::Receiver<()>,
    tasks: JoinSet<()>,
    crowd: Crowd,
}

impl Server {
    /// Serves a connection in its own task.
    fn take(&mut self, mut accepted: Accepted) {
        let peer = accepted.peer();
        let Limits { door, load, proxies, proxy_protocol, .. } = self.limits.clone();
        let place = match door.enter(peer.ip()) {
            Ok(place) => place,
            Err(refusal) => {
                // Close immediately: no response is possible before the TLS handshake.
                self.crowd.tell(refusal);
                return;
            }
        };
        let (tls, router, stopping, crowd) =
            (self.tls.clone(), self.router.clone(), self.stopping.clone(), self.crowd.clone());
        self.tasks.spawn(async move {
            let admitted = match proxy_protocol {
                Some(protocol) => protocol.admit(&mut accepted, place).await,
                None => Some((place, None)),
            };
            let Some((place, client)) = admitted else { return };
            let (place, metrics) = (Arc::new(place), door.metrics().clone());
            let connection = Connection { place, metrics, peer, client, load, proxies, router, stopping, crowd };
            connection.answer(accepted, tls).await;
        });
    }

    /// Accepts the connections in the kernel's queue before the listener is closed.
    async fn take_queued(&mut self, socket: &mut Socket) {
        const NEXT: Duration = Duration::from_millis(5);
        let end = Instant::now() + LAST_ACCEPTS;
        while let Ok(Ok(accepted)) = tokio::time::timeout(NEXT, socket.accept()).await {
            self.take(accepted);
            if Instant::now() >= end {
                return;
            }
        }
    }
}

/// The origin of a connection's requests.
#[derive(Clone, Copy)]
struct Origin {
    peer: Peer,
    /// The sender according to the PROXY protocol. Request headers then come from this client, not from the proxy.
    client: Option<IpAddr>,
}

/// Attaches the peer to a request and passes it through the router. The request is in flight until the last byte of its
/// response has been sent.
async fn answer(
    router: Router,
    from: Origin,
    mut chain: ClientChain,
    load: Option<Arc<Load>>,
    proxies: Option<Arc<Proxies>>,
    under_way: RequestUnderWay,
    mut request: hyper::Request<Incoming>,
) -> Result<Response, Infallible> {
    request.extensions_mut().insert(from.peer);
    if let (Some(proxies), Some(address)) = (proxies, from.client.or_else(|| from.peer.ip())) {
        let client = proxies.client(address, request.headers());
        request.extensions_mut().insert(Behind(client));
        chain = proxies.certificate(address, request.headers()).unwrap_or(chain);
    }
    if chain.is_some() {
        request.extensions_mut().insert(chain);
    }
    if let Some(load) = load {
        request.extensions_mut().insert(load);
    }
    let mut response = router.oneshot(request.map(Body::new)).await?;
    let admitted = response.extensions_mut().remove::<Arc<Admitted>>();
    Ok(response.map(|body| Body::new(Held::new(body, (under_way, admitted), |(request, _)| request.goes_on()))))
}

impl Accepted {
    const fn peer(&self) -> Peer {
        match self {
            Self::Tcp(_, address) => Peer::Tcp(*address),
            Self::Unix(_, uid) => Peer::Unix { uid: *uid },
        }
    }
}
