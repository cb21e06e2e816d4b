//! Client-side TLS, for both Woad's listeners and etcd's.

use anyhow::Context as _;
use rustls::pki_types::ServerName;
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use woad_tests::TestCa;
use woad_tests::raw_connection::build_connector;

/// The host name that server certificates are issued for.
pub(crate) const SERVER_NAME: &str = "localhost";

/// TLS connectors that trust one CA.
#[derive(Clone)]
pub(crate) struct ClientTls {
    http1: TlsConnector,
    http2: TlsConnector,
}

impl ClientTls {
    pub(crate) fn new(ca: &TestCa) -> anyhow::Result<Self> {
        let http1 = build_connector(ca.pem(), b"http/1.1")?;
        let http2 = build_connector(ca.pem(), b"h2")?;
        Ok(Self { http1, http2 })
    }

    pub(crate) async fn connect_http1(&self, stream: TcpStream) -> anyhow::Result<TlsStream<TcpStream>> {
        self.http1.connect(ServerName::try_from(SERVER_NAME)?, stream).await.context("TLS")
    }

    pub(crate) async fn connect_http2(&self, stream: TcpStream) -> std::io::Result<TlsStream<TcpStream>> {
        let name = ServerName::try_from(SERVER_NAME).map_err(std::io::Error::other)?;
        self.http2.connect(name, stream).await
    }
}
