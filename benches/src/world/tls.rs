//! Client-side TLS, for both Woad's listeners and etcd's.

use anyhow::Context as _;
use rustls::pki_types::ServerName;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use woad_tests::Authority;
use woad_tests::raw::connector;

/// The host name that server certificates are issued for.
pub(crate) const NAME: &str = "localhost";

/// TLS connectors that trust one CA.
#[derive(Clone)]
pub(crate) struct Tls {
    http1: TlsConnector,
    http2: TlsConnector,
}

impl Tls {
    pub(crate) fn new(authority: &Authority) -> anyhow::Result<Self> {
        let (http1, http2) = (connector(authority.pem(), b"http/1.1")?, connector(authority.pem(), b"h2")?);
        Ok(Self { http1, http2 })
    }

    pub(crate) async fn http1(&self, over: TcpStream) -> anyhow::Result<TlsStream<TcpStream>> {
        self.http1.connect(ServerName::try_from(NAME)?, over).await.context("TLS")
    }

    pub(crate) async fn http2(&self, over: TcpStream) -> std::io::Result<TlsStream<TcpStream>> {
        let name = ServerName::try_from(NAME).map_err(std::io::Error::other)?;
        self.http2.connect(name, over).await
    }
}
