//! Answering connections: TLS, HTTP/1.1 and 2, limits, and an orderly end.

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

/// Gives the TLS configuration for the next connection, so that certificates can change under way. It must offer
/// `h2` and `http/1.1` by ALPN for both to be spoken.
pub type TlsProvider = Arc<dyn Fn() -> Arc<rustls::ServerConfig> + Send + Sync>;

/// How a listener behaves.
#[derive(Clone)]
pub struct Limits {
    /// Where connections get their places. Several listeners may share one.
    pub door: Arc<Door>,
    /// How long requests under way may still take after the end was asked for.
    pub drain: Duration,
    /// What counts requests under way and refuses them; `None`: nobody is refused.
    pub load: Option<Arc<Load>>,
    /// Whom to believe about the client's address.
    pub proxies: Option<Arc<Proxies>>,
    /// Whose connections begin with a header of the PROXY protocol.
    pub proxy_protocol: Option<Arc<ProxyProtocol>>,
}

/// How long to wait when the system can't give us another connection (file descriptors, memory).
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);
/// How often that is told at most.
const ACCEPT_LOG: Duration = Duration::from_secs(10);

/// Answers connections until `shutdown` resolves, then stops accepting, lets requests under way end for at most
/// [`Limits::drain`], and returns. Connections of a TLS listener speak HTTP/2 when they negotiate it; without TLS
/// only HTTP/1.1 is spoken.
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
                    tracing::warn!(%error, "connections can't be accepted");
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
        tracing::warn!("requests were still under way when their time to end was over");
    }
    server.tasks.shutdown().await;
}

/// What the connections of a listener share.
struct Server {
    tls: Option<TlsProvider>,
    router: Router,
    limits: Limits,
    stopping: watch::Receiver<()>,
    tasks: JoinSet<()>,
    crowd: Crowd,
}

impl Server {
    /// Answers a connection beside the others.
    fn take(&mut self, mut accepted: Accepted) {
        let peer = accepted.peer();
        let Limits { door, load, proxies, proxy_protocol, .. } = self.limits.clone();
        let place = match door.enter(peer.ip()) {
            Ok(place) => place,
            Err(refusal) => {
                // It is closed at once: there is nothing to be said before TLS.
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

    /// Takes the connections that the kernel holds ready, before the listener is closed.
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

/// Where the requests of a connection come from.
#[derive(Clone, Copy)]
struct Origin {
    peer: Peer,
    /// Who sends them, by the PROXY protocol. What is in the requests is this client's word, not the proxy's.
    client: Option<IpAddr>,
}

/// One request through the router, its peer noted. It is under way until the answer's last byte was taken.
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
