//! The peer port: TLS, then gRPC. A caller without a certificate may only join.

use std::io;
use std::net::IpAddr;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};
use std::time::Duration;

use http_body_util::Limited;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio_rustls::server::TlsStream;
use tokio_stream::wrappers::ReceiverStream;
use tokio_util::sync::CancellationToken;
use tonic::body::Body;
use tonic::transport::server::Connected;

use super::MAX_MESSAGE_BYTES;
use super::accept::{PeerLimiters, SlotGuard, accept};
use super::server::PeerService;
use super::trust_checked_stream::TrustCheckedStream;
use crate::limits::MAX_ANONYMOUS_BYTES;
use crate::proto::peer_server::PeerServer;
use crate::trust::PeerTls;

/// Maximum size of the request headers, in bytes.
const MAX_HEADER_BYTES: u32 = 16 * 1024;
/// Maximum number of concurrent calls on one connection.
const MAX_CONCURRENT_STREAMS: u32 = 1024;

/// The caller of a connection: the node named in its certificate, or no node if it is anonymous.
#[derive(Clone, Copy, Debug)]
pub(crate) struct CallerInfo {
    pub(crate) node: Option<u64>,
    /// The remote IP address; `None` if the connection is not over TCP.
    pub(crate) remote_ip: Option<IpAddr>,
}

/// An accepted connection with its authenticated caller.
pub(crate) struct InboundStream<S> {
    stream: S,
    info: CallerInfo,
    slot: Option<SlotGuard>,
}

impl<S> InboundStream<S> {
    /// Creates a connection that holds a limiter slot.
    pub(super) const fn with_slot(stream: S, info: CallerInfo, slot: SlotGuard) -> Self {
        Self { stream, info, slot: Some(slot) }
    }
}

impl<S> Connected for InboundStream<S> {
    type ConnectInfo = CallerInfo;
    fn connect_info(&self) -> CallerInfo {
        self.info
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for InboundStream<S> {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        if let Some(slot) = &mut self.slot {
            slot.check_evicted(cx)?;
        }
        Pin::new(&mut self.stream).poll_read(cx, buf)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for InboundStream<S> {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, buf)
    }
    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }
    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bufs: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write_vectored(cx, bufs)
    }
    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }
}

/// An accepted connection over TCP and TLS.
pub(super) type InboundTlsStream = InboundStream<TrustCheckedStream<TlsStream<TcpStream>>>;
/// Maximum number of connections that are accepted but not yet served.
const ACCEPT_QUEUE_SIZE: usize = 16;

/// Serves peers over mutual TLS until cancelled.
pub(crate) async fn serve_tls(
    listener: TcpListener,
    tls: Arc<PeerTls>,
    limiters: PeerLimiters,
    service: PeerService,
    stop: CancellationToken,
) -> Result<(), tonic::transport::Error> {
    let (sender, receiver) = mpsc::channel::<io::Result<InboundTlsStream>>(ACCEPT_QUEUE_SIZE);
    let acceptor = tokio::spawn(accept(listener, tls, limiters, sender, stop.clone()));
    let result = serve(receiver, service, stop).await;
    acceptor.abort();
    result
}

/// Serves peers whose connections are authenticated elsewhere, until cancelled.
#[cfg(feature = "simulation")]
pub(crate) async fn serve_plain(
    mut incoming: Box<dyn crate::dial::PeerAcceptor>,
    service: PeerService,
    stop: CancellationToken,
) -> Result<(), tonic::transport::Error> {
    let (sender, receiver) = mpsc::channel(ACCEPT_QUEUE_SIZE);
    let acceptor = tokio::spawn(async move {
        while let Ok((stream, node)) = incoming.accept().await {
            let peer = InboundStream { stream, info: CallerInfo { node: Some(node), remote_ip: None }, slot: None };
            if sender.send(Ok(peer)).await.is_err() {
                return;
            }
        }
    });
    let result = serve(receiver, service, stop).await;
    acceptor.abort();
    result
}

async fn serve<S: AsyncRead + AsyncWrite + Send + Unpin + 'static>(
    incoming: mpsc::Receiver<io::Result<InboundStream<S>>>,
    service: PeerService,
    stop: CancellationToken,
) -> Result<(), tonic::transport::Error> {
    let server = PeerServer::new(service)
        .max_decoding_message_size(MAX_MESSAGE_BYTES)
        .max_encoding_message_size(MAX_MESSAGE_BYTES);
    tonic::transport::Server::builder()
        .http2_keepalive_interval(Some(Duration::from_secs(2)))
        .http2_keepalive_timeout(Some(Duration::from_secs(2)))
        .http2_max_header_list_size(MAX_HEADER_BYTES)
        .max_concurrent_streams(MAX_CONCURRENT_STREAMS)
        .initial_stream_window_size(4 * 1024 * 1024)
        .initial_connection_window_size(8 * 1024 * 1024)
        .layer(tower::layer::layer_fn(RequireCertificate))
        .add_service(server)
        .serve_with_incoming_shutdown(ReceiverStream::new(incoming), stop.cancelled_owned())
        .await
}

/// The only method that anonymous callers may use.
const JOIN_PATH: &str = "/woad.peer.v1.Peer/Join";

/// Rejects anonymous callers before any of their message is decoded. Whether an authenticated caller is still a member
/// is checked on every call.
#[derive(Clone)]
struct RequireCertificate<S>(S);

impl<S, R> tower::Service<http::Request<Body>> for RequireCertificate<S>
where
    S: tower::Service<http::Request<Body>, Response = http::Response<R>>,
    S::Future: Send + 'static,
    R: Default,
{
    type Response = S::Response;
    type Error = S::Error;
    type Future = futures::future::Either<S::Future, futures::future::Ready<Result<S::Response, S::Error>>>;

    fn poll_ready(&mut self, cx: &mut Context<'_>) -> Poll<Result<(), S::Error>> {
        self.0.poll_ready(cx)
    }

    fn call(&mut self, request: http::Request<Body>) -> Self::Future {
        let is_authenticated = request.extensions().get::<CallerInfo>().is_some_and(|info| info.node.is_some());
        if is_authenticated {
            return futures::future::Either::Left(self.0.call(request));
        }
        if request.uri().path() == JOIN_PATH {
            let limited_request = request.map(|body| Body::new(Limited::new(body, MAX_ANONYMOUS_BYTES)));
            return futures::future::Either::Left(self.0.call(limited_request));
        }
        let status = tonic::Status::unauthenticated("a certificate of this cluster is required");
        futures::future::Either::Right(futures::future::ready(Ok(status.into_http())))
    }
}
