//! A connection that closes when the CA that authenticated its peer is no longer trusted (docs/internals/store.md, rule
//! 22).

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use rustls_pki_types::CertificateDer;
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use crate::trust::PeerTls;

/// A stream that rechecks trust on every read and write. Keep-alive pings ensure that this happens within two seconds.
pub(super) struct TrustCheckedStream<S> {
    io: S,
    tls: Arc<PeerTls>,
    /// The certificates that the peer presented; empty for an anonymous peer.
    certificates: Vec<CertificateDer<'static>>,
    /// The version of the trusted CAs against which the certificates were last verified.
    trust_version: u64,
}

impl<S> TrustCheckedStream<S> {
    /// Wraps a stream. `trust_version` is the value of [`PeerTls::trust_version`] from before the handshake.
    pub(super) fn new(
        io: S,
        tls: Arc<PeerTls>,
        trust_version: u64,
        certificates: Option<&[CertificateDer<'_>]>,
    ) -> Self {
        let certificates = certificates.unwrap_or_default().iter().map(|der| der.clone().into_owned()).collect();
        Self { io, tls, certificates, trust_version }
    }

    fn check_trust(&mut self) -> io::Result<()> {
        let current_version = self.tls.trust_version();
        if current_version != self.trust_version {
            if !self.certificates.is_empty() && !self.tls.is_still_trusted(&self.certificates) {
                let reason = "the peer's CA is no longer trusted";
                return Err(io::Error::new(io::ErrorKind::ConnectionAborted, reason));
            }
            self.trust_version = current_version;
        }
        Ok(())
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for TrustCheckedStream<S> {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        self.check_trust()?;
        Pin::new(&mut self.io).poll_read(cx, buf)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for TrustCheckedStream<S> {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buf: &[u8]) -> Poll<io::Result<usize>> {
        self.check_trust()?;
        Pin::new(&mut self.io).poll_write(cx, buf)
    }
    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.io).poll_flush(cx)
    }
    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.io).poll_shutdown(cx)
    }
    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        bufs: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        self.check_trust()?;
        Pin::new(&mut self.io).poll_write_vectored(cx, bufs)
    }
    fn is_write_vectored(&self) -> bool {
        self.io.is_write_vectored()
    }
}
