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
use woad_admission::{Door, DoorMetrics, Place};

use super::RefusedPeers;
use super::listener::{PeerInfo, PeerStream, TlsPeer};
use super::trusting::Trusting;
use crate::limits::{HANDSHAKE, MEMBERS, STRANGERS};
use crate::trust::{PeerTls, verify};

/// How long to wait when the system has no file descriptor left for a connection.
const PAUSE: Duration = Duration::from_millis(20);
/// Minimum interval between log messages about accept failures or too many connections.
const LOG: Duration = Duration::from_secs(10);

/// The connection limiters of the peer port.
pub(crate) struct Doors {
    members: Arc<Door>,
    strangers: Arc<Door>,
    refused: Arc<RefusedPeers>,
}

impl Doors {
    /// Creates the limiters, which report to the given metrics.
    pub(crate) fn new(members: DoorMetrics, strangers: DoorMetrics, refused: Arc<RefusedPeers>) -> Self {
        Self { members: Door::new(MEMBERS, [], members), strangers: Door::new(STRANGERS, [], strangers), refused }
    }
}

/// Holds a connection's slot in one of the limiters.
pub(crate) struct Held {
    _place: Arc<Place>,
    /// Resolves when an anonymous connection is evicted for another.
    go: Option<Pin<Box<dyn Future<Output = ()> + Send + Sync>>>,
    gone: bool,
}

impl Held {
    /// Fails if the connection has been evicted and must close.
    pub(super) fn must_go(&mut self, cx: &mut Context<'_>) -> io::Result<()> {
        if let Some(Poll::Ready(())) = self.go.as_mut().map(|go| go.as_mut().poll(cx)) {
            // A completed future must not be polled again.
            self.go = None;
            self.gone = true;
        }
        if self.gone {
            return Err(io::Error::new(io::ErrorKind::ConnectionAborted, "connection evicted for a newer one"));
        }
        Ok(())
    }
}

/// Limits how often a message is logged.
#[derive(Default)]
struct Told(Option<Instant>);

impl Told {
    fn now(&mut self) -> bool {
        let due = self.0.is_none_or(|told| told.elapsed() >= LOG);
        if due {
            self.0 = Some(Instant::now());
        }
        due
    }
}

/// Accepts connections until cancelled.
pub(super) async fn accept(
    listener: TcpListener,
    tls: Arc<PeerTls>,
    doors: Doors,
    sender: mpsc::Sender<io::Result<TlsPeer>>,
    stop: CancellationToken,
) {
    let doors = Arc::new(doors);
    let mut told = Told::default();
    loop {
        let accepted = tokio::select! {
            () = stop.cancelled() => return,
            accepted = doors.members.accept(listener.accept()) => accepted,
        };
        match accepted {
            Ok((stream, from)) => match doors.members.enter(Some(from.ip())) {
                Ok(place) => {
                    let (tls, doors, sender) = (Arc::clone(&tls), Arc::clone(&doors), sender.clone());
                    tokio::spawn(async move { admit(stream, from, &tls, place, &doors, sender).await });
                }
                Err(refusal) => {
                    doors.refused.note(RefusedPeers::TOO_MANY, Some(from.ip()));
                    if told.now() {
                        tracing::warn!(%from, ?refusal, "rejecting peer connections");
                    }
                }
            },
            Err(error) => {
                doors.members.metrics().system_refused();
                if told.now() {
                    tracing::warn!(%error, "failed to accept a peer connection");
                }
                tokio::time::sleep(PAUSE).await;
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
    place: Place,
    doors: &Doors,
    sender: mpsc::Sender<io::Result<TlsPeer>>,
) {
    let shaken = tokio::select! {
        () = place.must_go() => return,
        shaken = tokio::time::timeout(HANDSHAKE, shake(stream, from.ip(), tls)) => shaken,
    };
    match shaken {
        Ok(Ok((stream, info))) => {
            let held = if info.node.is_some() {
                place.proved();
                Held { _place: Arc::new(place), go: None, gone: false }
            } else {
                drop(place);
                let Ok(place) = doors.strangers.enter(Some(from.ip())) else {
                    doors.refused.note(RefusedPeers::TOO_MANY, Some(from.ip()));
                    return;
                };
                let place = Arc::new(place);
                let watched = Arc::clone(&place);
                Held { _place: place, go: Some(Box::pin(async move { watched.must_go().await })), gone: false }
            };
            drop(sender.send(Ok(PeerStream::held(stream, info, held))).await);
        }
        Ok(Err(error)) => {
            tracing::info!(%from, %error, "peer handshake failed");
            let other = verify::is_of_another_cluster(&error);
            let kind = if other { RefusedPeers::OTHER_CLUSTER } else { RefusedPeers::HANDSHAKE };
            doors.refused.note(kind, Some(from.ip()));
        }
        Err(_) => {
            doors.members.metrics().slow_handshake();
            tracing::info!(%from, "peer handshake timed out");
        }
    }
}

async fn shake(
    stream: TcpStream,
    from: IpAddr,
    tls: &Arc<PeerTls>,
) -> io::Result<(Trusting<TlsStream<TcpStream>>, PeerInfo)> {
    stream.set_nodelay(true)?;
    let changes = tls.changes();
    let config = tls.server().map_err(crate::disk::io_error)?;
    let stream = TlsAcceptor::from(config).accept(stream).await?;
    let certificates = stream.get_ref().1.peer_certificates().map(<[_]>::to_vec);
    let node = tls.peer(certificates.as_deref()).map(|peer| peer.node.0);
    let stream = Trusting::new(stream, Arc::clone(tls), changes, certificates.as_deref());
    Ok((stream, PeerInfo { node, from: Some(from) }))
}
