//! Implements [`PeerDialer`] over TCP and mutual TLS.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;

use raft_store_core::NodeId;
use raft_store_core::store::BoxFuture;
use rustls_pki_types::ServerName;
use socket2::SockRef;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;

use super::trust_checked_stream::TrustCheckedStream;
use crate::dial::{BoxedPeerIo, PeerDialer};
use crate::trust::{PeerTls, verify};

/// Maximum number of unsent bytes in the kernel's socket buffer. With more, pings are delayed so long on a slow link
/// that the connection closes.
const MAX_UNSENT_BYTES: u32 = 128 * 1024;

/// Connects to members and verifies that each is the expected node.
pub(crate) struct TlsDialer(Arc<PeerTls>, ForeignClusterLog);

impl TlsDialer {
    pub(crate) fn new(tls: Arc<PeerTls>) -> Self {
        Self(tls, ForeignClusterLog::default())
    }
}

impl PeerDialer for TlsDialer {
    fn dial<'a>(&'a self, node: u64, address: &'a str) -> BoxFuture<'a, io::Result<BoxedPeerIo>> {
        Box::pin(async move {
            let config = self.0.client_config(NodeId(node)).map_err(crate::disk::io_error)?;
            let changes = self.0.trust_version();
            let stream = TcpStream::connect(address).await?;
            stream.set_nodelay(true)?;
            SockRef::from(&stream).set_tcp_notsent_lowat(MAX_UNSENT_BYTES)?;
            // The server name is not checked; instead, the certificate must name the node.
            let name = ServerName::try_from("peer.woad.invalid").map_err(io::Error::other)?;
            let stream = TlsConnector::from(config).connect(name, stream).await.inspect_err(|error| {
                self.1.log_once(node, address, error);
            })?;
            let certificates = stream.get_ref().1.peer_certificates().map(<[_]>::to_vec);
            let stream = TrustCheckedStream::new(stream, Arc::clone(&self.0), changes, certificates.as_deref());
            Ok(Box::new(stream) as BoxedPeerIo)
        })
    }
}

/// The nodes that have been logged as belonging to another cluster. Each is logged once, not on every attempt.
#[derive(Default)]
struct ForeignClusterLog(parking_lot::Mutex<BTreeSet<u64>>);

impl ForeignClusterLog {
    fn log_once(&self, node: u64, address: &str, error: &io::Error) {
        let rejection = error
            .get_ref()
            .and_then(|inner| inner.downcast_ref::<rustls::Error>())
            .and_then(verify::peer_certificate_error);
        if let Some(verify::PeerCertificateError::ForeignCluster(found)) = rejection
            && self.0.lock().insert(node)
        {
            tracing::error!(
                node, address, found = %found,
                "a member now belongs to another cluster: if the cluster was recovered from a lost quorum without \
                 this node, this node cannot return with its current data; join it again as a new node"
            );
        }
    }
}
