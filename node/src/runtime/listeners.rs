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
use woad_admin::{AdminState, OperatorToken};
use woad_admission::{ConnectionCaps, ConnectionLimiter, IpNetwork};
use woad_http::limits::SEND_BUFFER_BYTES;
use woad_http::server::{ListenSocket, ListenerConfig, ProxyProtocol, TlsProvider, serve};
use woad_http::{LoadShedder, Peer, TrustedProxies};

use super::{RunError, StoreLifecycle};
use crate::config::{self, Config, TrustedProxy, read_bounded};
use crate::jobs::MessageDispatcher;
use crate::metrics::NodeMetrics;
use crate::operations::probes::{self, ProbeState};
use crate::operations::socket;
use crate::phase::DRAIN_TIMEOUT;
use crate::protocols;
use crate::resources::ResourcePlan;
use crate::status::ProcessStatus;
use crate::tls::{self, CertificateFiles, CertificateReloader};
use crate::voms::CaDirectory;

/// The drain time of the operations listener, which closes last. It is enough to finish a scrape.
pub const OPERATIONS_DRAIN_TIMEOUT: Duration = Duration::from_millis(100);
/// The maximum number of connections per operations listener: enough for a few monitors and operators.
pub const OPERATIONS_CONNECTIONS: usize = 64;

/// The number of connections that the kernel queues for a listener. They are accepted immediately.
const BACKLOG: u32 = 1024;

/// The dependencies that all listeners share.
pub(super) struct ListenerDependencies {
    pub(super) status: Arc<ProcessStatus>,
    pub(super) lifecycle: Arc<StoreLifecycle>,
    pub(super) http_metrics: woad_http::Metrics,
    pub(super) metrics: Arc<NodeMetrics>,
    pub(super) resource_plan: ResourcePlan,
    pub(super) load_shedder: Arc<LoadShedder>,
    /// The CAs that are trusted for client certificates.
    pub(super) ca_directory: Arc<CaDirectory>,
    /// The dispatcher for outbox messages.
    pub(super) dispatcher: Arc<MessageDispatcher>,
}

impl ListenerDependencies {
    fn probes(&self) -> ProbeState {
        ProbeState { status: Arc::clone(&self.status), metrics: Arc::clone(&self.metrics) }
    }
}

/// The tasks that serve a set of listeners.
pub(super) struct ListenerTasks {
    tasks: JoinSet<()>,
    socket: Option<socket::SocketGuard>,
}

impl ListenerTasks {
    /// Returns when all listeners have finished.
    pub(super) async fn join(mut self) {
        while self.tasks.join_next().await.is_some() {}
        drop(self.socket);
    }
}

pub(super) struct HttpsListeners {
    listeners: ListenerTasks,
    stop: CancellationToken,
    watchers: Vec<AbortHandle>,
    /// The limiter that all user connections share.
    pub(super) limiter: Arc<ConnectionLimiter>,
    /// The served certificate, or `None` if the listeners serve plain HTTP.
    pub(super) certificate: Option<Arc<CertificateReloader>>,
}

impl HttpsListeners {
    /// Stops accepting connections, and returns when requests have finished or timed out.
    pub(super) async fn drain(self) {
        self.stop.cancel();
        self.watchers.iter().for_each(AbortHandle::abort);
        self.listeners.join().await;
    }
}

/// Opens the operations listeners.
pub(super) fn open_operations(
    config: &Config,
    shared: &ListenerDependencies,
    stop: &CancellationToken,
) -> Result<ListenerTasks, RunError> {
    let lifecycle: Arc<dyn woad_admin::NodeLifecycle> = Arc::clone(&shared.lifecycle) as _;
    let admin = AdminState { lifecycle, operator_token: load_operator_token(config)? };
    let router = woad_admin::router(admin, shared.http_metrics.clone()).merge(probes::detailed_router(shared.probes()));
    let max = OPERATIONS_CONNECTIONS;
    let new_limiter = || {
        ConnectionLimiter::new(
            ConnectionCaps { total: max, per_source: max, fresh_per_source: max },
            [],
            shared.metrics.operations.clone(),
        )
    };

    let path = config.socket_path();
    if let Some(dir) = path.parent().filter(|dir| *dir == config.node.data_dir) {
        create_private_dir(dir).map_err(|source| RunError::Listen { key: "node.data_dir", source })?;
    }
    let (listener, socket) = socket::bind(&path)?;
    let to_error = |source| RunError::Listen { key: "operations.socket", source };
    let listener = UnixListener::from_std(listener).map_err(to_error)?;
    let mut tasks = JoinSet::new();
    let listener_config = || ListenerConfig {
        connection_limiter: new_limiter(),
        drain_timeout: OPERATIONS_DRAIN_TIMEOUT,
        load_shedder: None,
        proxies: None,
        proxy_protocol: None,
    };
    tasks.spawn(serve(
        ListenSocket::Unix(listener),
        None,
        router.clone(),
        stop.clone().cancelled_owned(),
        listener_config(),
    ));
    if let Some(address) = config.operations.listen {
        let listener = bind("operations.listen", address)?;
        // It has its own limiter, so that other local users cannot exhaust the socket's connection slots.
        tasks.spawn(serve(
            ListenSocket::Tcp(listener),
            None,
            router,
            stop.clone().cancelled_owned(),
            listener_config(),
        ));
    }
    tracing::info!(socket = %path.display(), "operations listener open");
    Ok(ListenerTasks { tasks, socket: Some(socket) })
}

/// Opens the HTTPS listeners.
pub(super) fn open_https(
    config: &Config,
    shared: &ListenerDependencies,
    reload: &Arc<Notify>,
) -> Result<HttpsListeners, RunError> {
    let certificate = load_certificate(config, shared, reload)?;
    let to_provider = |server: Arc<ServerConfig>| Arc::new(move || Arc::clone(&server)) as TlsProvider;
    let tls = certificate.as_ref().map(tls::server_config).transpose()?.map(to_provider);
    let client_auth_tls = certificate.as_ref().map(tls::client_auth_server_config).transpose()?.map(to_provider);
    let mut sockets = Vec::new();
    for address in &config.https.listen {
        sockets.push((*address, bind("https.listen", *address)?, tls.clone()));
    }
    // The configuration was validated, so there is a certificate.
    for address in config.certificates.listen.iter().filter(|_| client_auth_tls.is_some()) {
        sockets.push((*address, bind("certificates.listen", *address)?, client_auth_tls.clone()));
    }
    let services = shared.lifecycle.services();
    let protocols = services.map_or_else(Router::new, |services| protocols::https_router(services.clone()));
    let router = protocols.merge(probes::status_only_router(shared.probes()));
    let trusted: Vec<IpNetwork> = config.https.trusted_proxies.iter().map(|proxy| proxy.0).collect();
    let proxies = TrustedProxies::new(trusted.clone(), config.https.forwarded_header.into());
    let proxies = (!trusted.is_empty()).then_some(proxies);
    let proxy_protocol = config.https.proxy_protocol.then(|| Arc::new(ProxyProtocol::new(trusted.clone())));
    let limiter = https_limiter(&shared.resource_plan, trusted, shared);
    let limits = ListenerConfig {
        connection_limiter: Arc::clone(&limiter),
        drain_timeout: DRAIN_TIMEOUT,
        load_shedder: Some(Arc::clone(&shared.load_shedder)),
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
            router = restrict_to_proxies(router, config.https.trusted_proxies.clone());
        }
        let encrypted = tls.is_some();
        let mut limits = limits.clone();
        if config.https.listen.contains(&address) {
            limits.proxies.clone_from(&forwarding);
        }
        tasks.spawn(serve(ListenSocket::Tcp(listener), tls, router, stop.clone().cancelled_owned(), limits));
        tracing::info!(%address, tls = encrypted, "https listener open");
    }
    let mut watchers =
        Vec::from_iter(certificate.clone().map(|reloader| tokio::spawn(reloader.watch()).abort_handle()));
    // VOMS is served only if there is a certificate to serve it with.
    let serves_voms = certificate.is_some() || config.voms.certificate.is_some();
    // The CAs are loaded in any case, because a realm can turn on proxy certificates at any time.
    let requires_cas = serves_voms || config.certificates.is_login_enabled();
    watchers.push(tokio::spawn(Arc::clone(&shared.ca_directory).watch(requires_cas)).abort_handle());
    Ok(HttpsListeners { listeners: ListenerTasks { tasks, socket: None }, stop, watchers, limiter, certificate })
}

/// Creates the connection limiter that all HTTPS listeners share.
fn https_limiter(plan: &ResourcePlan, exempt: Vec<IpNetwork>, shared: &ListenerDependencies) -> Arc<ConnectionLimiter> {
    let caps = ConnectionCaps {
        total: plan.connections,
        per_source: plan.connections_per_source,
        fresh_per_source: plan.connections,
    };
    ConnectionLimiter::new(caps, exempt, shared.metrics.https.clone())
}

fn load_certificate(
    config: &Config,
    shared: &ListenerDependencies,
    reload: &Arc<Notify>,
) -> Result<Option<Arc<CertificateReloader>>, RunError> {
    let (Some(certificate), Some(key), false) = (&config.https.certificate, &config.https.key, config.https.plain)
    else {
        return Ok(None);
    };
    let files = CertificateFiles { certificate: certificate.clone(), key: key.clone() };
    Ok(Some(CertificateReloader::open(files, shared.metrics.tls.clone(), Arc::clone(reload))?))
}

/// Rejects requests that do not come from a TLS-terminating proxy, because they crossed the network unencrypted.
fn restrict_to_proxies(router: Router, proxies: Vec<TrustedProxy>) -> Router {
    let proxies: Arc<[TrustedProxy]> = proxies.into();
    router.layer(from_fn(move |request: Request, next: Next| {
        let peer = request.extensions().get::<Peer>().and_then(|peer| peer.ip());
        let trusted = peer.is_some_and(|peer| proxies.iter().any(|proxy| proxy.contains(peer)));
        async move { if trusted { next.run(request).await } else { forbidden() } }
    }))
}

fn forbidden() -> Response {
    StatusCode::FORBIDDEN.into_response()
}

fn load_operator_token(config: &Config) -> Result<Option<OperatorToken>, RunError> {
    let Some(path) = &config.operations.token_file else { return Ok(None) };
    let to_error = |reason: String| RunError::File { key: "operations.token_file", reason };
    let bytes = read_bounded(path).map_err(|error| to_error(error.to_string()))?;
    let token = config::parse_operator_token(&bytes).map_err(|reason| to_error(reason.to_owned()))?;
    OperatorToken::new(token).map(Some).map_err(|error| to_error(error.to_string()))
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
    let to_error = |source: std::io::Error| {
        let source = std::io::Error::new(source.kind(), format!("{address}: {source}"));
        RunError::Listen { key, source }
    };
    listen().map_err(to_error)
}

/// Creates the data directory if it is missing, accessible only to the current user.
fn create_private_dir(path: &std::path::Path) -> std::io::Result<()> {
    use std::os::unix::fs::DirBuilderExt as _;
    match std::fs::DirBuilder::new().mode(0o700).create(path) {
        Err(error) if error.kind() == std::io::ErrorKind::AlreadyExists => Ok(()),
        result => result,
    }
}
