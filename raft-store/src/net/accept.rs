//! Accepts connections on the peer port, so that members get through even under overload. A slow handshake is evicted
//! for a newer one: first from the IP address with the most handshakes, and last from one that a member has connected
//! from. A connection without a certificate holds one of a few slots, which newer connections take over.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::{Duration, Instant};

use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio_rustls::TlsAcceptor;
use tokio_rustls::server::TlsStream;
use tokio_util::sync::CancellationToken;
use woad_admission::{ConnectionLimiter, ConnectionMetrics, ConnectionSlot};

use super::RejectedPeerCounter;
use super::listener::{CallerInfo, InboundStream, InboundTlsStream};
use super::trust_checked_stream::TrustCheckedStream;
use crate::limits::{ANONYMOUS_CONNECTIONS, HANDSHAKE_TIMEOUT, MEMBER_CONNECTIONS};
use crate::trust::{PeerTls, verify};

/// How long to wait when the system has no file descriptor left for a connection.
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(20);
/// Minimum interval between log messages about accept failures or too many connections.
const LOG_INTERVAL: Duration = Duration::from_secs(10);

/// The connection limiters of the peer port.
pub(crate) struct PeerLimiters {
    members: Arc<ConnectionLimiter>,
    anonymous: Arc<ConnectionLimiter>,
    rejected_peers: Arc<RejectedPeerCounter>,
}

impl PeerLimiters {
    /// Creates the limiters, which report to the given metrics.
    pub(crate) fn new(
        members: ConnectionMetrics,
        anonymous: ConnectionMetrics,
        rejected_peers: Arc<RejectedPeerCounter>,
    ) -> Self {
        Self {
            members: ConnectionLimiter::new(MEMBER_CONNECTIONS, [], members),
            anonymous: ConnectionLimiter::new(ANONYMOUS_CONNECTIONS, [], anonymous),
            rejected_peers,
        }
    }
}

/// Holds a connection's slot in one of the limiters.
pub(crate) struct SlotGuard {
    _slot: Arc<ConnectionSlot>,
    /// Resolves when an anonymous connection is evicted for another.
    eviction: Option<Pin<Box<dyn Future<Output = ()> + Send + Sync>>>,
    evicted: bool,
}

impl SlotGuard {
    /// Fails if the connection has been evicted and must close.
    pub(super) fn check_evicted(&mut self, cx: &mut Context<'_>) -> io::Result<()> {
        if let Some(Poll::Ready(())) = self.eviction.as_mut().map(|eviction| eviction.as_mut().poll(cx)) {
            // A completed future must not be polled again.
            self.eviction = None;
            self.evicted = true;
        }
        if self.evicted {
            return Err(io::Error::new(io::ErrorKind::ConnectionAborted, "connection evicted for a newer one"));
        }
        Ok(())
    }
}

/// Limits how often a message is logged.
#[derive(Default)]
struct LogThrottle(Option<Instant>);

impl LogThrottle {
    fn should_log(&mut self) -> bool {
        let is_due = self.0.is_none_or(|log_throttle| log_throttle.elapsed() >= LOG_INTERVAL);
        if is_due {
            self.0 = Some(Instant::now());
        }
        is_due
    }
}

/// Accepts connections until cancelled.
pub(super) async fn accept(
    listener: TcpListener,
    tls: Arc<PeerTls>,
    limiters: PeerLimiters,
    sender: mpsc::Sender<io::Result<InboundTlsStream>>,
    stop: CancellationToken,
) {
    let limiters = Arc::new(limiters);
    let mut log_throttle = LogThrottle::default();
    loop {
        let accepted = tokio::select! {
            () = stop.cancelled() => return,
            accepted = limiters.members.accept(listener.accept()) => accepted,
        };
        match accepted {
            Ok((stream, from)) => match limiters.members.acquire(Some(from.ip())) {
                Ok(slot) => {
                    let tls = Arc::clone(&tls);
                    let limiters = Arc::clone(&limiters);
                    let sender = sender.clone();
                    tokio::spawn(async move { admit(stream, from, &tls, slot, &limiters, sender).await });
                }
                Err(rejection) => {
                    limiters.rejected_peers.record(RejectedPeerCounter::TOO_MANY, Some(from.ip()));
                    if log_throttle.should_log() {
                        tracing::warn!(%from, refusal = ?rejection, "rejecting peer connections");
                    }
                }
            },
            Err(error) => {
                limiters.members.metrics().record_system_rejection();
                if log_throttle.should_log() {
                    tracing::warn!(%error, "failed to accept a peer connection");
                }
                tokio::time::sleep(ACCEPT_RETRY_DELAY).await;
            }
        }
    }
}

/// Performs the TLS handshake and passes the connection on, with a member slot or an anonymous slot depending on its
/// certificate.
async fn admit(
    stream: TcpStream,
    from: SocketAddr,
    tls: &Arc<PeerTls>,
    slot: ConnectionSlot,
    limiters: &PeerLimiters,
    sender: mpsc::Sender<io::Result<InboundTlsStream>>,
) {
    let handshake = tokio::select! {
        () = slot.wait_for_eviction() => return,
        handshake = tokio::time::timeout(HANDSHAKE_TIMEOUT, perform_handshake(stream, from.ip(), tls)) => handshake,
    };
    match handshake {
        Ok(Ok((stream, info))) => {
            let guard = if info.node.is_some() {
                slot.mark_authenticated();
                SlotGuard { _slot: Arc::new(slot), eviction: None, evicted: false }
            } else {
                drop(slot);
                let Ok(slot) = limiters.anonymous.acquire(Some(from.ip())) else {
                    limiters.rejected_peers.record(RejectedPeerCounter::TOO_MANY, Some(from.ip()));
                    return;
                };
                let slot = Arc::new(slot);
                let watched_slot = Arc::clone(&slot);
                SlotGuard {
                    _slot: slot,
                    eviction: Some(Box::pin(async move { watched_slot.wait_for_eviction().await })),
                    evicted: false,
                }
            };
            drop(sender.send(Ok(InboundStream::with_slot(stream, info, guard))).await);
        }
        Ok(Err(error)) => {
            tracing::info!(%from, %error, "peer handshake failed");
            let is_other_cluster = verify::is_foreign_cluster_error(&error);
            let kind =
                if is_other_cluster { RejectedPeerCounter::OTHER_CLUSTER } else { RejectedPeerCounter::HANDSHAKE };
            limiters.rejected_peers.record(kind, Some(from.ip()));
        }
        Err(_) => {
            limiters.members.metrics().record_handshake_timeout();
            tracing::info!(%from, "peer handshake timed out");
        }
    }
}

async fn perform_handshake(
    stream: TcpStream,
    from: IpAddr,
    tls: &Arc<PeerTls>,
) -> io::Result<(TrustCheckedStream<TlsStream<TcpStream>>, CallerInfo)> {
    stream.set_nodelay(true)?;
    let changes = tls.trust_version();
    let config = tls.server_config().map_err(crate::disk::io_error)?;
    let stream = TlsAcceptor::from(config).accept(stream).await?;
    let certificates = stream.get_ref().1.peer_certificates().map(<[_]>::to_vec);
    let node = tls.peer_identity(certificates.as_deref()).map(|peer| peer.node.0);
    let stream = TrustCheckedStream::new(stream, Arc::clone(tls), changes, certificates.as_deref());
    Ok((stream, CallerInfo { node, remote_ip: Some(from) }))
}
