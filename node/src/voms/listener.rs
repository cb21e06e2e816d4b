//! Connections of VOMS clients. Each carries one request, after which the server closes it.
//!
//! An HTTP library cannot serve them: the C++ client sends an extra byte before its request, sends HTTP/1.0 requests
//! but accepts only HTTP/1.1 responses, and falls back to a protocol without HTTP.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use tokio::io::{AsyncRead, AsyncReadExt as _, AsyncWrite, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout, timeout_at};
use tokio_rustls::TlsAcceptor;
use tokio_util::sync::CancellationToken;
use woad_admission::{Door, Place};
use woad_grid_certificates::refused_handshake;
use woad_http::server::TlsProvider;
use woad_http::{Peer, RequestContext};
use woad_identity::VoName;
use woad_voms::{Authority, Client, Incoming, Refusal, Request};

/// The time from accepting a connection to the end of the handshake.
const HANDSHAKE: Duration = Duration::from_secs(10);
/// The time for receiving the whole request.
const REQUEST: Duration = Duration::from_secs(10);
/// The time for the client to receive the response.
const ANSWER: Duration = Duration::from_secs(20);
/// The time for the client to close after the response. Closing before it has read everything would lose the response.
const LINGER: Duration = Duration::from_secs(2);
/// The delay after the system fails to accept a connection.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);
/// The time for requests in progress to finish when the listener stops.
const DRAIN: Duration = Duration::from_secs(1);
const BUFFER: usize = 4 * 1024;

/// A VO's listener.
pub(super) struct Listener {
    /// The VO that it serves.
    pub(super) vo: VoName,
    /// The socket that clients connect to.
    pub(super) socket: TcpListener,
    /// Provides the TLS configuration for each handshake. It must request client certificates.
    pub(super) tls: TlsProvider,
    /// The connection limiter.
    pub(super) door: Arc<Door>,
}

impl Listener {
    /// Serves connections until `stop` is cancelled, then lets requests in progress finish.
    pub(super) async fn serve(self, authority: Arc<Authority>, stop: CancellationToken) {
        let mut tasks = JoinSet::new();
        loop {
            let accepted = tokio::select! {
                biased;
                () = stop.cancelled() => break,
                accepted = self.door.accept(self.socket.accept()) => accepted,
                Some(_) = tasks.join_next(), if !tasks.is_empty() => continue,
            };
            match accepted {
                Ok((stream, peer)) => {
                    let Ok(place) = self.door.enter(Some(peer.ip())) else { continue };
                    let (vo, tls, authority) = (self.vo.clone(), Arc::clone(&self.tls), Arc::clone(&authority));
                    tasks.spawn(async move {
                        tokio::select! {
                            () = place.must_go() => {}
                            ended = answer(stream, peer, &vo, &tls, &authority, &place) => if let Err(error) = ended {
                                tracing::debug!(%error, %peer, "a VOMS client disconnected");
                            }
                        }
                    });
                }
                Err(error) => {
                    self.door.metrics().system_refused();
                    tracing::debug!(%error, "cannot accept a connection");
                    sleep(ACCEPT_PAUSE).await;
                }
            }
        }
        drop(self.socket);
        let ended = async { while tasks.join_next().await.is_some() {} };
        // Connections that are not finished by then are dropped with their tasks.
        let _ = timeout(DRAIN, ended).await;
    }
}

async fn answer(
    stream: TcpStream,
    peer: SocketAddr,
    vo: &VoName,
    tls: &TlsProvider,
    authority: &Authority,
    place: &Place,
) -> io::Result<()> {
    // Without this, the last segment of the response waits for the client's acknowledgement.
    stream.set_nodelay(true)?;
    let mut stream = match timeout(HANDSHAKE, TlsAcceptor::from(tls()).accept(stream)).await? {
        Ok(stream) => stream,
        Err(error) => {
            let refused = error.get_ref().and_then(|error| error.downcast_ref()).and_then(refused_handshake);
            if let Some(refused) = refused {
                authority.metrics().certificate_refused(refused.reason());
                tracing::info!(target: "woad::refused", %vo, %peer, "client certificate rejected: {refused}");
            }
            return Err(error);
        }
    };
    let request = read(&mut stream).await?;
    let _under_way = place.request();
    let chain = stream.get_ref().1.peer_certificates().unwrap_or_default().to_vec();
    let client = Client { chain: &chain, context: RequestContext::new(Peer::Tcp(peer)) };
    let bytes = authority.answer(vo, &client, request).await;
    timeout(ANSWER, async {
        stream.write_all(&bytes).await?;
        stream.shutdown().await
    })
    .await??;
    // Only the end of the stream matters.
    let _ = timeout(LINGER, tokio::io::copy(&mut stream, &mut tokio::io::sink())).await;
    Ok(())
}

/// Reads until the data is a complete request, or can never become one.
async fn read(stream: &mut (impl AsyncRead + AsyncWrite + Unpin)) -> io::Result<Result<Request, Refusal>> {
    let (mut incoming, mut buffer) = (Incoming::new(), [0; BUFFER]);
    let end = Instant::now() + REQUEST;
    loop {
        let count = match timeout_at(end, stream.read(&mut buffer)).await {
            Ok(read) => read?,
            Err(_) => 0,
        };
        if count == 0 {
            return Ok(Err(incoming.cut()));
        }
        match incoming.push(buffer.get(..count).unwrap_or_default()) {
            Ok(None) => {}
            Ok(Some(request)) => return Ok(Ok(request)),
            Err(refusal) => return Ok(Err(refusal)),
        }
    }
}
