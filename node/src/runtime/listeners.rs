//! The listeners of a node and the routes that they serve.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::extract::Request;
use axum::http::StatusCode;
use axum::middleware::{Next, from_fn};
use axum::response::{IntoResponse as _, Response};
use rustls::ServerConfig;
use tokio::net::{TcpListener, TcpSocket, UnixListener};
use tokio::sync::Notify;
use tokio::task::{AbortHandle, JoinSet};
use tokio_util::sync::CancellationToken;
use woad_admin::{Admin, OperatorToken};
use woad_admission::{Caps, Door, Network};
use woad_http::limits::SEND_BUFFER_BYTES;
use woad_http::server::{Limits, ProxyProtocol, Socket, TlsProvider, serve};
use woad_http::{Load, Peer, Proxies};

use super::{Lifecycle, RunError};
use crate::config::{self, Config, TrustedProxy, read_bounded};
use crate::jobs::Post;
use crate::metrics::Metrics;
use crate::operations::probes::{self, Probes};
use crate::operations::socket;
use crate::phase::DRAIN;
use crate::protocols;
use crate::resources::Plan;
use crate::status::Status;
use crate::tls::{self, CertificateFiles, Reloader};
use crate::voms::Authorities;

/// The drain time of the operations listener, which closes last. It is enough to finish a scrape.
pub const OPERATIONS_DRAIN: Duration = Duration::from_millis(100);
/// The maximum number of connections per operations listener: enough for a few monitors and operators.
pub const OPERATIONS_CONNECTIONS: usize = 64;

/// The number of connections that the kernel queues for a listener. They are accepted immediately.
const BACKLOG: u32 = 1024;

/// The dependencies that all listeners share.
pub(super) struct Shared {
    pub(super) status: Arc<Status>,
    pub(super) lifecycle: Arc<Lifecycle>,
    pub(super) http: woad_http::Metrics,
    pub(super) metrics: Arc<Metrics>,
    pub(super) plan: Plan,
    pub(super) load: Arc<Load>,
    /// The CAs that are trusted for client certificates.
    pub(super) authorities: Arc<Authorities>,
    /// The dispatcher for outbox messages.
    pub(super) post: Arc<Post>,
}

impl Shared {
    fn probes(&self) -> Probes {
        Probes { status: Arc::clone(&self.status), metrics: Arc::clone(&self.metrics) }
    }
}

/// The tasks that serve a set of listeners.
pub(super) struct Listeners {
    tasks: JoinSet<()>,
    socket: Option<socket::Socket>,
}

impl Listeners {
    /// Returns when all listeners have finished.
    pub(super) async fn finished(mut self) {
        while self.tasks.join_next().await.is_some() {}
        drop(self.socket);
    }
}

/// The HTTPS listeners.
pub(super) struct Https {
    listeners: Listeners,
    stop: CancellationToken,
    watches: Vec<AbortHandle>,
    /// The limiter that all user connections share.
    pub(super) door: Arc<Door>,
    /// The served certificate, or `None` if the listeners serve plain HTTP.
    pub(super) certificate: Option<Arc<Reloader>>,
}

impl Https {
    /// Stops accepting connections, and returns when requests have finished or timed out.
    pub(super) async fn drain(self) {
        self.stop.cancel();
        self.watches.iter().for_each(AbortHandle::abort);
        self.listeners.finished().await;
    }
}

/// Opens the operations listeners.
pub(super) fn operations(config: &Config, shared: &Shared, stop: &CancellationToken) -> Result<Listeners, RunError> {
    let lifecycle: Arc<dyn woad_admin::Lifecycle> = Arc::clone(&shared.lifecycle) as _;
    let admin = Admin { lifecycle, token: operator_token(config)? };
    let router = woad_admin::router(admin, shared.http.clone()).merge(probes::detailed(shared.probes()));
    let all = OPERATIONS_CONNECTIONS;
    let door = || Door::new(Caps { total: all, per_source: all, fresh: all }, [], shared.metrics.operations.clone());

    let path = config.socket();
    if let Some(folder) = path.parent().filter(|folder| *folder == config.node.data_dir) {
        private_folder(folder).map_err(|source| RunError::Listen { key: "node.data_dir", source })?;
    }
    let (listener, socket) = socket::bind(&path)?;
    let failed = |source| RunError::Listen { key: "operations.socket", source };
    let listener = UnixListener::from_std(listener).map_err(failed)?;
    let mut tasks = JoinSet::new();
    let limits = || Limits { door: door(), drain: OPERATIONS_DRAIN, load: None, proxies: None, proxy_protocol: None };
    tasks.spawn(serve(Socket::Unix(listener), None, router.clone(), stop.clone().cancelled_owned(), limits()));
    if let Some(address) = config.operations.listen {
        let listener = bind("operations.listen", address)?;
        // It has its own limiter, so that other local users cannot exhaust the socket's connection slots.
        tasks.spawn(serve(Socket::Tcp(listener), None, router, stop.clone().cancelled_owned(), limits()));
    }
    tracing::info!(socket = %path.display(), "operations listener open");
    Ok(Listeners { tasks, socket: Some(socket) })
}

/// Opens the HTTPS listeners.
pub(super) fn https(config: &Config, shared: &Shared, reload: &Arc<Notify>) -> Result<Https, RunError> {
    let certificate = certificate(config, shared, reload)?;
    let provide = |server: Arc<ServerConfig>| Arc::new(move || Arc::clone(&server)) as TlsProvider;
    let tls = certificate.as_ref().map(tls::server_config).transpose()?.map(provide);
    let asking = certificate.as_ref().map(tls::asking_server_config).transpose()?.map(provide);
    let mut sockets = Vec::new();
    for address in &config.https.listen {
        sockets.push((*address, bind("https.listen", *address)?, tls.clone()));
    }
    // The configuration was validated, so there is a certificate.
    for address in config.certificates.listen.iter().filter(|_| asking.is_some()) {
        sockets.push((*address, bind("certificates.listen", *address)?, asking.clone()));
    }
    let services = shared.lifecycle.services();
    let protocols = services.map_or_else(Router::new, |services| protocols::https(services.clone()));
    let router = protocols.merge(probes::bare(shared.probes()));
    let trusted: Vec<Network> = config.https.trusted_proxies.iter().map(|proxy| proxy.0).collect();
    let proxies = Proxies::new(trusted.clone(), config.https.forwarded_header.into());
    let proxies = (!trusted.is_empty()).then_some(proxies);
    let proxy_protocol = config.https.proxy_protocol.then(|| Arc::new(ProxyProtocol::new(trusted.clone())));
    let door = https_door(&shared.plan, trusted, shared);
    let limits = Limits {
        door: Arc::clone(&door),
        drain: DRAIN,
        load: Some(Arc::clone(&shared.load)),
        proxies: proxies.clone().map(Arc::new),
        proxy_protocol,
    };
    // On listeners that request client certificates themselves, a certificate is accepted only from the handshake.
    let forwarding = proxies.map(|proxies| Arc::new(proxies.with_certificates(config.certificates.forwarded)));
    let stop = CancellationToken::new();
    let mut tasks = JoinSet::new();
    for (address, listener, tls) in sockets {
        let mut router = router.clone();
        if config.https.plain && !address.ip().is_loopback() {
            router = only_from(router, config.https.trusted_proxies.clone());
        }
        let encrypted = tls.is_some();
        let mut limits = limits.clone();
        if config.https.listen.contains(&address) {
            limits.proxies.clone_from(&forwarding);
        }
        tasks.spawn(serve(Socket::Tcp(listener), tls, router, stop.clone().cancelled_owned(), limits));
        tracing::info!(%address, tls = encrypted, "https listener open");
    }
    let mut watches = Vec::from_iter(certificate.clone().map(|reloader| tokio::spawn(reloader.watch()).abort_handle()));
    // VOMS is served only if there is a certificate to serve it with.
    let serves_voms = certificate.is_some() || config.voms.certificate.is_some();
    if serves_voms || config.certificates.sign_people_in() {
        watches.push(tokio::spawn(Arc::clone(&shared.authorities).watch()).abort_handle());
    }
    Ok(Https { listeners: Listeners { tasks, socket: None }, stop, watches, door, certificate })
}

/// Creates the connection limiter that all HTTPS listeners share.
fn https_door(plan: &Plan, exempt: Vec<Network>, shared: &Shared) -> Arc<Door> {
    let caps = Caps { total: plan.connections, per_source: plan.connections_per_source, fresh: plan.connections };
    Door::new(caps, exempt, shared.metrics.https.clone())
}

fn certificate(config: &Config, shared: &Shared, reload: &Arc<Notify>) -> Result<Option<Arc<Reloader>>, RunError> {
    let (Some(certificate), Some(key), false) = (&config.https.certificate, &config.https.key, config.https.plain)
    else {
        return Ok(None);
    };
    let files = CertificateFiles { certificate: certificate.clone(), key: key.clone() };
    Ok(Some(Reloader::open(files, shared.metrics.tls.clone(), Arc::clone(reload))?))
}

/// Rejects requests that do not come from a TLS-terminating proxy, because they crossed the network unencrypted.
fn only_from(router: Router, proxies: Vec<TrustedProxy>) -> Router {
    let proxies: Arc<[TrustedProxy]> = proxies.into();
    router.layer(from_fn(move |request: Request, next: Next| {
        let peer = request.extensions().get::<Peer>().and_then(|peer| peer.ip());
        let trusted = peer.is_some_and(|peer| proxies.iter().any(|proxy| proxy.contains(peer)));
        async move { if trusted { next.run(request).await } else { refused() } }
    }))
}

fn refused() -> Response {
    StatusCode::FORBIDDEN.into_response()
}

fn operator_token(config: &Config) -> Result<Option<OperatorToken>, RunError> {
    let Some(path) = &config.operations.token_file else { return Ok(None) };
    let failed = |why: String| RunError::File { key: "operations.token_file", why };
    let bytes = read_bounded(path).map_err(|error| failed(error.to_string()))?;
    let token = config::operator_token(&bytes).map_err(|why| failed(why.to_owned()))?;
    OperatorToken::new(token).map(Some).map_err(|error| failed(error.to_string()))
}

fn bind(key: &'static str, address: SocketAddr) -> Result<TcpListener, RunError> {
    let listen = || {
        let socket = if address.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
        socket.set_reuseaddr(true)?;
        // Accepted connections inherit this setting.
        socket.set_send_buffer_size(u32::try_from(SEND_BUFFER_BYTES).unwrap_or(u32::MAX))?;
        socket.bind(address)?;
        socket.listen(BACKLOG)
    };
    let failed = |source: std::io::Error| {
        let source = std::io::Error::new(source.kind(), format!("{address}: {source}"));
        RunError::Listen { key, source }
    };
    listen().map_err(failed)
}

/// Creates the data directory if it is missing, accessible only to the current user.
fn private_folder(path: &std::path::Path) -> std::io::Result<()> {
    use std::os::unix::fs::DirBuilderExt as _;
    match std::fs::DirBuilder::new().mode(0o700).create(path) {
        Err(error) if error.kind() == std::io::ErrorKind::AlreadyExists => Ok(()),
        made => made,
    }
}
