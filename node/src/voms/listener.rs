//! Connections of VOMS clients: one request each, and the server closes.
//!
//! An HTTP library can't serve them: the C++ client sends a byte before its request, asks by HTTP/1.0 and accepts only answers
//! by HTTP/1.1, and falls back to a protocol without HTTP.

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

/// From the connection to the end of the handshake.
const HANDSHAKE: Duration = Duration::from_secs(10);
/// For the whole request.
const REQUEST: Duration = Duration::from_secs(10);
/// For the client to take the answer.
const ANSWER: Duration = Duration::from_secs(20);
/// How long the client may take to close after the answer. Closing before it has read everything would lose the answer.
const LINGER: Duration = Duration::from_secs(2);
/// When the system can't give another connection.
const ACCEPT_PAUSE: Duration = Duration::from_millis(50);
/// Requests that are still under way when the listener ends.
const DRAIN: Duration = Duration::from_secs(1);
const BUFFER: usize = 4 * 1024;

/// A VO's listener.
pub(super) struct Listener {
    /// The VO that it serves.
    pub(super) vo: VoName,
    /// Where clients connect.
    pub(super) socket: TcpListener,
    /// Gives the configuration of the next handshake: it must ask for client certificates.
    pub(super) tls: TlsProvider,
    /// Where connections get their places.
    pub(super) door: Arc<Door>,
}

impl Listener {
    /// Answers until it is told to stop, then lets requests under way end.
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
                                tracing::debug!(%error, %peer, "a VOMS client is gone");
                            }
                        }
                    });
                }
                Err(error) => {
                    self.door.metrics().system_refused();
                    tracing::debug!(%error, "connections can't be accepted");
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
    // Without it the answer's last piece waits for the client's acknowledgement.
    stream.set_nodelay(true)?;
    let mut stream = match timeout(HANDSHAKE, TlsAcceptor::from(tls()).accept(stream)).await? {
        Ok(stream) => stream,
        Err(error) => {
            let refused = error.get_ref().and_then(|error| error.downcast_ref()).and_then(refused_handshake);
            if let Some(refused) = refused {
                authority.metrics().certificate_refused(refused.reason());
                tracing::info!(target: "woad::refused", %vo, %peer, "client certificate refused: {refused}");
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
    // Only its end is of interest.
    let _ = timeout(LINGER, tokio::io::copy(&mut stream, &mut tokio::io::sink())).await;
    Ok(())
}

/// Reads until there is a request, or something that will never be one.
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
