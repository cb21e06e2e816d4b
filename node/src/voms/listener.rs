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
use woad_admission::{ConnectionLimiter, ConnectionSlot};
use woad_grid_certificates::handshake_rejection;
use woad_http::server::TlsProvider;
use woad_http::{Peer, RequestContext};
use woad_identity::VoName;
use woad_voms::{AttributeAuthority, ClientInfo, RequestParseError, RequestParser, VomsRequest};

/// The time from accepting a connection to the end of the handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(10);
/// The time for receiving the whole request.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);
/// The time for the client to receive the response.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);
/// The time for the client to close after the response. Closing before it has read everything would lose the response.
const LINGER_TIMEOUT: Duration = Duration::from_secs(2);
/// The delay after the system fails to accept a connection.
const ACCEPT_RETRY_DELAY: Duration = Duration::from_millis(50);
/// The time for requests in progress to finish when the listener stops.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(1);
const BUFFER_SIZE: usize = 4 * 1024;

/// A VO's listener.
pub(super) struct VoListener {
    /// The VO that it serves.
    pub(super) vo: VoName,
    /// The socket that clients connect to.
    pub(super) socket: TcpListener,
    /// Provides the TLS configuration for each handshake. It must request client certificates.
    pub(super) tls: TlsProvider,
    /// The connection limiter.
    pub(super) limiter: Arc<ConnectionLimiter>,
}

impl VoListener {
    /// Serves connections until `stop` is cancelled, then lets requests in progress finish.
    pub(super) async fn serve(self, authority: Arc<AttributeAuthority>, stop: CancellationToken) {
        let mut tasks = JoinSet::new();
        loop {
            let accepted = tokio::select! {
                biased;
                () = stop.cancelled() => break,
                accepted = self.limiter.accept(self.socket.accept()) => accepted,
                Some(_) = tasks.join_next(), if !tasks.is_empty() => continue,
            };
            match accepted {
                Ok((stream, peer)) => {
                    let Ok(slot) = self.limiter.acquire(Some(peer.ip())) else { continue };
                    let vo = self.vo.clone();
                    let tls = Arc::clone(&self.tls);
                    let authority = Arc::clone(&authority);
                    tasks.spawn(async move {
                        tokio::select! {
                            () = slot.wait_for_eviction() => {}
                            result = serve_connection(stream, peer, &vo, &tls, &authority, &slot) => if let Err(error) = result {
                                tracing::debug!(%error, %peer, "a VOMS client disconnected");
                            }
                        }
                    });
                }
                Err(error) => {
                    self.limiter.metrics().record_system_rejection();
                    tracing::debug!(%error, "cannot accept a connection");
                    sleep(ACCEPT_RETRY_DELAY).await;
                }
            }
        }
        drop(self.socket);
        let result = async { while tasks.join_next().await.is_some() {} };
        // Connections that are not finished by then are dropped with their tasks.
        let _ = timeout(DRAIN_TIMEOUT, result).await;
    }
}

async fn serve_connection(
    stream: TcpStream,
    peer: SocketAddr,
    vo: &VoName,
    tls: &TlsProvider,
    authority: &AttributeAuthority,
    slot: &ConnectionSlot,
) -> io::Result<()> {
    // Without this, the last segment of the response waits for the client's acknowledgement.
    stream.set_nodelay(true)?;
    let mut stream = match timeout(HANDSHAKE_TIMEOUT, TlsAcceptor::from(tls()).accept(stream)).await? {
        Ok(stream) => stream,
        Err(error) => {
            let rejection = error.get_ref().and_then(|error| error.downcast_ref()).and_then(handshake_rejection);
            if let Some(rejection) = rejection {
                authority.metrics().record_certificate_rejected(rejection.reason());
                tracing::info!(target: "woad::refused", %vo, %peer, "client certificate rejected: {rejection}");
            }
            return Err(error);
        }
    };
    let request = read_request(&mut stream).await?;
    let _request_guard = slot.begin_request();
    let chain = stream.get_ref().1.peer_certificates().unwrap_or_default().to_vec();
    let client = ClientInfo { chain: &chain, context: RequestContext::new(Peer::Tcp(peer)) };
    let bytes = authority.respond(vo, &client, request).await;
    timeout(RESPONSE_TIMEOUT, async {
        stream.write_all(&bytes).await?;
        stream.shutdown().await
    })
    .await??;
    // Only the end of the stream matters.
    let _ = timeout(LINGER_TIMEOUT, tokio::io::copy(&mut stream, &mut tokio::io::sink())).await;
    Ok(())
}

/// Reads until the data is a complete request, or can never become one.
async fn read_request(
    stream: &mut (impl AsyncRead + AsyncWrite + Unpin),
) -> io::Result<Result<VomsRequest, RequestParseError>> {
    let mut incoming = RequestParser::new();
    let mut buffer = [0; BUFFER_SIZE];
    let deadline = Instant::now() + REQUEST_TIMEOUT;
    loop {
        let count = match timeout_at(deadline, stream.read(&mut buffer)).await {
            Ok(read) => read?,
            Err(_) => 0,
        };
        if count == 0 {
            return Ok(Err(incoming.incomplete_error()));
        }
        match incoming.push(buffer.get(..count).unwrap_or_default()) {
            Ok(None) => {}
            Ok(Some(request)) => return Ok(Ok(request)),
            Err(error) => return Ok(Err(error)),
        }
    }
}
