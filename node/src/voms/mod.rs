//! Listeners for VOMS clients: one for each VO of the cluster, opened and closed as VOs are created, changed and
//! deleted.

mod ca_directory;
mod listener;

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use raft_store_core::{Freshness, StoreRequest, View};
use rustls::ServerConfig;
use rustls::server::NoServerSessionStorage;
use rustls::version::{TLS12, TLS13};
use tokio::net::TcpListener;
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use woad_admission::ConnectionLimiter;
use woad_grid_certificates::{KeyPossessionVerifier, crypto_provider};
use woad_http::Services;
use woad_http::server::TlsProvider;
use woad_identity::VoName;
use woad_identity::protocols::voms;
use woad_identity::realms::realm;
use woad_voms::{AttributeAuthority, VomsMetrics};

use crate::config;
use crate::tls::CertificateReloader;
pub use ca_directory::CaDirectory;
use listener::VoListener;

/// The interval between checks of the list of VOs, which is read from this node's local state.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The delay before a port is tried again after a failure.
const BIND_RETRY_DELAY: Duration = Duration::from_secs(5);

/// The dependencies of the listeners.
pub struct VomsDependencies {
    /// The services, including the replicated store.
    pub services: Services,
    /// The `[voms]` configuration.
    pub config: config::VomsConfig,
    /// The server's certificate.
    pub certificate: Arc<CertificateReloader>,
    /// The CAs that are trusted for client certificates.
    pub ca_directory: Arc<CaDirectory>,
    /// The connection limiter.
    pub limiter: Arc<ConnectionLimiter>,
    /// The VOMS metrics.
    pub metrics: VomsMetrics,
}

/// The VOMS listeners of this node.
pub struct VomsListeners {
    stop: CancellationToken,
    task: JoinHandle<()>,
}

struct OpenListener {
    address: SocketAddr,
    stop: CancellationToken,
}

impl VomsListeners {
    /// Opens a listener for each VO, and keeps the listeners in line with the list of VOs.
    ///
    /// # Errors
    /// When TLS cannot be set up.
    pub fn start(dependencies: VomsDependencies) -> Result<Self, rustls::Error> {
        let tls = server_config(&dependencies.certificate)?;
        let stop = CancellationToken::new();
        let task = tokio::spawn(reconcile_listeners(dependencies, Arc::new(move || Arc::clone(&tls)), stop.clone()));
        Ok(Self { stop, task })
    }

    /// Stops accepting connections, and returns when requests have finished or timed out.
    pub async fn drain(self) {
        self.stop.cancel();
        if self.task.await.is_err() {
            tracing::error!("the VOMS listener task panicked");
        }
    }
}

/// Builds a TLS configuration that requests a client certificate. It admits any client that proves possession of its
/// certificate's key or presents no certificate, so that the response can explain what is wrong.
fn server_config(certificate: &Arc<CertificateReloader>) -> Result<Arc<ServerConfig>, rustls::Error> {
    let provider = Arc::new(crypto_provider());
    let verifier = KeyPossessionVerifier::optional(&provider);
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&TLS13, &TLS12])?
        .with_client_cert_verifier(verifier)
        .with_cert_resolver(Arc::clone(certificate) as _);
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    // Each client makes a single connection, so sessions would never be resumed.
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    Ok(Arc::new(config))
}

/// Reconciles the open listeners with the list of VOs, until `stop` is cancelled.
async fn reconcile_listeners(dependencies: VomsDependencies, tls: TlsProvider, stop: CancellationToken) {
    let ca_directory = Arc::clone(&dependencies.ca_directory);
    let authority = AttributeAuthority::new(
        dependencies.services.clone(),
        Arc::new(move || ca_directory.current()),
        dependencies.metrics.clone(),
    );
    let authority = Arc::new(authority);
    let mut open: BTreeMap<VoName, OpenListener> = BTreeMap::new();
    let mut tasks = JoinSet::new();
    loop {
        let mut pause = POLL_INTERVAL;
        match desired_addresses(&dependencies).await {
            Ok(desired) => {
                open.retain(|vo, open| {
                    let is_current = desired.get(vo) == Some(&open.address);
                    if !is_current {
                        open.stop.cancel();
                        tracing::info!(%vo, address = %open.address, "VOMS listener closed");
                    }
                    is_current
                });
                for (vo, address) in desired {
                    if open.contains_key(&vo) {
                        continue;
                    }
                    match TcpListener::bind(address).await {
                        Ok(socket) => {
                            let stop = CancellationToken::new();
                            let tls = Arc::clone(&tls);
                            let limiter = Arc::clone(&dependencies.limiter);
                            let listener = VoListener { vo: vo.clone(), socket, tls, limiter };
                            tasks.spawn(listener.serve(Arc::clone(&authority), stop.clone()));
                            tracing::info!(%vo, %address, "VOMS listener open");
                            open.insert(vo, OpenListener { address, stop });
                        }
                        Err(error) => {
                            tracing::error!(%vo, %address, %error, "cannot open a VOMS listener; will retry");
                            pause = BIND_RETRY_DELAY;
                        }
                    }
                }
            }
            Err(error) => tracing::warn!(%error, "cannot read the list of VOs"),
        }
        tokio::select! {
            () = stop.cancelled() => break,
            () = sleep(pause) => {}
            Some(_) = tasks.join_next(), if !tasks.is_empty() => {}
        }
    }
    for open in open.values() {
        open.stop.cancel();
    }
    while tasks.join_next().await.is_some() {}
}

/// Returns the address at which this node should serve each VO. The VOs of deleted realms are not served.
async fn desired_addresses(dependencies: &VomsDependencies) -> io::Result<BTreeMap<VoName, SocketAddr>> {
    let request = StoreRequest::new("voms-listeners");
    let list_served = |view: &View<'_>| {
        let mut served = Vec::new();
        for vo in voms::list(view)? {
            if realm::get(view, &vo.key.0)?.is_some() {
                served.push(vo);
            }
        }
        Ok(served)
    };
    let vos = dependencies.services.store.view(&request, Freshness::Local, list_served).await;
    let vos = vos.map_err(io::Error::other)?.value;
    let address_of = |name: &VoName, port| dependencies.config.listen_address(name.as_str(), port);
    Ok(vos
        .into_iter()
        .filter_map(|vo| Some((vo.key.1.clone(), address_of(&vo.key.1, u16::try_from(vo.row.port).ok()?))))
        .collect())
}
