//! The disk and network that a node runs on. A simulation supplies its own.

use std::sync::Arc;

use tokio::net::TcpListener;
use tokio_util::sync::CancellationToken;

use crate::dial::PeerDialer;
use crate::disk::{Database, DiskMonitor, Sentinel, SyncThread};
use crate::net::{PeerLimiters, PeerService, serve_tls};
use crate::trust::PeerTls;

/// A node's storage, and its inbound and outbound networking.
pub(crate) struct NodeResources {
    pub(crate) database: Arc<Database>,
    pub(crate) sync_thread: Arc<SyncThread>,
    pub(crate) disk_monitor: Arc<DiskMonitor>,
    /// `None` in a simulation.
    pub(crate) sentinel: Option<Arc<Sentinel>>,
    pub(crate) dialer: Arc<dyn PeerDialer>,
    pub(crate) listener: PeerListener,
    /// `None` in a simulation.
    pub(crate) tls: Option<Arc<PeerTls>>,
}

/// The listener through which other nodes connect to this one.
pub(crate) enum PeerListener {
    Tls(TcpListener, Arc<PeerTls>),
    #[cfg(feature = "simulation")]
    Plain(Box<dyn crate::dial::PeerAcceptor>),
}

impl PeerListener {
    pub(super) async fn serve(
        self,
        limiters: PeerLimiters,
        service: PeerService,
        stop: CancellationToken,
    ) -> Result<(), tonic::transport::Error> {
        match self {
            Self::Tls(listener, tls) => serve_tls(listener, tls, limiters, service, stop).await,
            #[cfg(feature = "simulation")]
            Self::Plain(incoming) => crate::net::serve_plain(incoming, service, stop).await,
        }
    }
}
