//! Listeners for VOMS clients: one for each VO of the cluster, opened and closed as VOs are created, changed and
//! deleted.

mod listener;
mod trust;

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use raft_store_core::{Freshness, Request};
use rustls::ServerConfig;
use rustls::server::NoServerSessionStorage;
use rustls::version::{TLS12, TLS13};
use tokio::net::TcpListener;
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use woad_admission::Door;
use woad_grid_certificates::{ProvenKey, crypto_provider};
use woad_http::Services;
use woad_http::server::TlsProvider;
use woad_identity::{VoName, voms};
use woad_voms::{Authority, Metrics};

use crate::config;
use crate::tls::Reloader;
use listener::Listener;
pub use trust::Authorities;

/// The interval between checks of the list of VOs, which is read from this node's local state.
const LOOK: Duration = Duration::from_millis(500);
/// The delay before a port is tried again after a failure.
const TRY_AGAIN: Duration = Duration::from_secs(5);

/// The dependencies of the listeners.
pub struct Parts {
    /// The services, including the replicated store.
    pub services: Services,
    /// The `[voms]` configuration.
    pub config: config::Voms,
    /// The server's certificate.
    pub certificate: Arc<Reloader>,
    /// The CAs that are trusted for client certificates.
    pub authorities: Arc<Authorities>,
    /// The connection limiter.
    pub door: Arc<Door>,
    /// The VOMS metrics.
    pub metrics: Metrics,
}

/// The VOMS listeners of this node.
pub struct Listeners {
    stop: CancellationToken,
    task: JoinHandle<()>,
}

/// An open listener.
struct Open {
    address: SocketAddr,
    stop: CancellationToken,
}

impl Listeners {
    /// Opens a listener for each VO, and keeps the listeners in line with the list of VOs.
    ///
    /// # Errors
    /// When TLS cannot be set up.
    pub fn start(parts: Parts) -> Result<Self, rustls::Error> {
        let tls = server_config(&parts.certificate)?;
        let stop = CancellationToken::new();
        let task = tokio::spawn(follow(parts, Arc::new(move || Arc::clone(&tls)), stop.clone()));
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
fn server_config(certificate: &Arc<Reloader>) -> Result<Arc<ServerConfig>, rustls::Error> {
    let provider = Arc::new(crypto_provider());
    let clients = ProvenKey::optional(&provider);
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&TLS13, &TLS12])?
        .with_client_cert_verifier(clients)
        .with_cert_resolver(Arc::clone(certificate) as _);
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    // Each client makes a single connection, so sessions would never be resumed.
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    Ok(Arc::new(config))
}

/// Reconciles the open listeners with the list of VOs, until `stop` is cancelled.
async fn follow(parts: Parts, tls: TlsProvider, stop: CancellationToken) {
    let authorities = Arc::clone(&parts.authorities);
    let authority =
        Authority::new(parts.services.clone(), Arc::new(move || authorities.newest()), parts.metrics.clone());
    let authority = Arc::new(authority);
    let (mut open, mut tasks): (BTreeMap<VoName, Open>, _) = (BTreeMap::new(), JoinSet::new());
    loop {
        let mut pause = LOOK;
        match wanted(&parts).await {
            Ok(wanted) => {
                open.retain(|vo, open| {
                    let stays = wanted.get(vo) == Some(&open.address);
                    if !stays {
                        open.stop.cancel();
                        tracing::info!(%vo, address = %open.address, "VOMS listener closed");
                    }
                    stays
                });
                for (vo, address) in wanted {
                    if open.contains_key(&vo) {
                        continue;
                    }
                    match TcpListener::bind(address).await {
                        Ok(socket) => {
                            let stop = CancellationToken::new();
                            let (tls, door) = (Arc::clone(&tls), Arc::clone(&parts.door));
                            let listener = Listener { vo: vo.clone(), socket, tls, door };
                            tasks.spawn(listener.serve(Arc::clone(&authority), stop.clone()));
                            tracing::info!(%vo, %address, "VOMS listener open");
                            open.insert(vo, Open { address, stop });
                        }
                        Err(error) => {
                            tracing::error!(%vo, %address, %error, "cannot open a VOMS listener; will retry");
                            pause = TRY_AGAIN;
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

/// Returns the address at which this node should serve each VO.
async fn wanted(parts: &Parts) -> io::Result<BTreeMap<VoName, SocketAddr>> {
    let request = Request::new("voms-listeners");
    let vos = parts.services.store.view(&request, Freshness::Local, |view| voms::list(view)).await;
    let vos = vos.map_err(io::Error::other)?.answer;
    let place = |name: &VoName, port| parts.config.listen(name.as_str(), port);
    Ok(vos
        .into_iter()
        .filter_map(|vo| Some((vo.key.1.clone(), place(&vo.key.1, u16::try_from(vo.row.port).ok()?))))
        .collect())
}
