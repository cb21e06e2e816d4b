//! Raw TLS connections to the HTTPS listener, for requests that no client library would send.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use rustls::{ClientConfig, RootCertStore};
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, ServerName};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use crate::node::HOST;

/// No response may take longer. The catalogue of bad input specifies 2 s; the rest is a margin for busy machines.
const IO_TIMEOUT: Duration = Duration::from_secs(8);

/// A TLS connection that sends raw bytes.
pub struct RawConnection {
    stream: TlsStream<TcpStream>,
    received: Vec<u8>,
}

/// A response read from a raw connection.
#[derive(Clone, Debug)]
pub struct RawResponse {
    /// The status code, or 0 if the connection was closed without a response.
    pub status: u16,
    /// The status line and headers, in lower case.
    pub head: String,
    /// The body, decoded as UTF-8 with invalid bytes replaced.
    pub body: String,
}

/// Builds a TLS connector that trusts the given CA and offers a single ALPN protocol.
///
/// # Errors
/// When the certificate is unusable.
pub fn build_connector(ca_pem: &str, alpn: &[u8]) -> Result<TlsConnector> {
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_slice(ca_pem.as_bytes())?)?;
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let mut config = ClientConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()?
        .with_root_certificates(roots)
        .with_no_client_auth();
    config.alpn_protocols = vec![alpn.to_vec()];
    Ok(TlsConnector::from(Arc::new(config)))
}

impl RawConnection {
    /// Connects and completes the TLS handshake.
    ///
    /// # Errors
    /// When the connection or the handshake fails.
    pub async fn connect(address: SocketAddr, ca_pem: &str, alpn: &[u8]) -> Result<Self> {
        let tcp = TcpStream::connect(address).await?;
        let stream = build_connector(ca_pem, alpn)?.connect(ServerName::try_from(HOST)?, tcp).await?;
        Ok(Self { stream, received: Vec::new() })
    }

    /// Sends bytes. It is not an error if the server has closed the connection meanwhile: what matters is the response
    /// that it sent before.
    ///
    /// # Errors
    /// When the server does not read the bytes in time.
    pub async fn send(&mut self, bytes: &[u8]) -> Result<()> {
        let write = async {
            let _ = self.stream.write_all(bytes).await;
            let _ = self.stream.flush().await;
        };
        tokio::time::timeout(IO_TIMEOUT, write).await.context("the server did not read the request")
    }

    /// Reads one response.
    ///
    /// # Errors
    /// When no response arrives in time.
    pub async fn read_response(&mut self) -> Result<RawResponse> {
        tokio::time::timeout(IO_TIMEOUT, self.receive_response()).await.context("no response")
    }

    async fn receive_response(&mut self) -> RawResponse {
        loop {
            if let Some(response) = self.take_complete_response() {
                return response;
            }
            let mut buffer = [0; 4096];
            match self.stream.read(&mut buffer).await {
                Ok(0) | Err(_) => return self.take_truncated_response(),
                Ok(count) => self.received.extend(buffer.iter().take(count)),
            }
        }
    }

    /// Removes a response from the buffer, if its whole body has arrived.
    fn take_complete_response(&mut self) -> Option<RawResponse> {
        let end = self.received.windows(4).position(|window| window == b"\r\n\r\n")? + 4;
        let head = String::from_utf8_lossy(self.received.get(..end)?).to_ascii_lowercase();
        let status = head.split(' ').nth(1)?.parse().ok()?;
        let length = head.split("content-length: ").nth(1).and_then(|rest| rest.lines().next()?.parse().ok());
        let body = self.received.get(end..end + length.unwrap_or(0usize))?;
        let response = RawResponse { status, head, body: String::from_utf8_lossy(body).into_owned() };
        self.received.drain(..end + length.unwrap_or(0));
        Some(response)
    }

    fn take_truncated_response(&mut self) -> RawResponse {
        let text = String::from_utf8_lossy(&self.received).to_ascii_lowercase();
        let status = text.split(' ').nth(1).and_then(|status| status.parse().ok()).unwrap_or(0);
        self.received.clear();
        RawResponse { status, head: text, body: String::new() }
    }

    /// Waits for the server to close the connection, and returns whether it did so in time.
    pub async fn wait_for_close(&mut self) -> bool {
        let drained = async {
            let mut buffer = [0; 4096];
            while matches!(self.stream.read(&mut buffer).await, Ok(count) if count > 0) {}
        };
        tokio::time::timeout(IO_TIMEOUT, drained).await.is_ok()
    }
}
