//! A server on loopback that receives webhooks, or stands in for a simple web service.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Context as _, Result};
use rustls::ServerConfig;
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, PrivateKeyDer};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;

use crate::ca::TestCa;

/// An HTTPS server that records every request verbatim.
#[derive(Clone, Default)]
pub struct WebhookServer {
    requests: Arc<Mutex<Vec<String>>>,
    /// The raw response to send. `None` sends status 204.
    response: Arc<Mutex<Option<String>>>,
}

impl WebhookServer {
    /// Starts listening at the given address, with a certificate from the given CA. Each response is delayed by
    /// `delay`.
    ///
    /// # Errors
    /// When the address is in use, or the certificate cannot be issued.
    pub async fn start(address: SocketAddr, ca: &TestCa, dir: &Path, delay: Duration) -> Result<Self> {
        ca.issue(&["localhost", "127.0.0.1"], dir)?;
        let chain = CertificateDer::pem_file_iter(dir.join("server.pem"))?.collect::<Result<Vec<_>, _>>()?;
        let key = PrivateKeyDer::from_pem_slice(&fs::read(dir.join("server.key"))?)?;
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let tls = ServerConfig::builder_with_provider(provider).with_safe_default_protocol_versions()?;
        let tls = TlsAcceptor::from(Arc::new(tls.with_no_client_auth().with_single_cert(chain, key)?));
        let listener = TcpListener::bind(address).await?;
        let server = Self::default();
        let shared = server.clone();
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                tokio::spawn(handle_connection(stream, tls.clone(), delay, shared.clone()));
            }
        });
        Ok(server)
    }

    /// Sets the status and body of all later responses.
    pub fn respond_with(&self, status: u16, body: &serde_json::Value) {
        let body = body.to_string();
        let head = format!("HTTP/1.1 {status} -\r\nconnection: close\r\ncontent-length: {}", body.len());
        *self.response.lock().unwrap_or_else(PoisonError::into_inner) = Some(format!("{head}\r\n\r\n{body}"));
    }

    /// Returns all requests received so far, including their request lines and headers.
    #[must_use]
    pub fn requests(&self) -> Vec<String> {
        self.requests.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Returns the value of a header in each request received so far.
    ///
    /// # Errors
    /// When a request lacks the header.
    pub fn header_values(&self, header: &str) -> Result<Vec<String>> {
        let requests = self.requests.lock().unwrap_or_else(PoisonError::into_inner);
        let header_value = |request: &String| {
            let mut lines = request.lines().filter_map(|line| line.split_once(": "));
            let value = lines.find(|(name, _)| name.eq_ignore_ascii_case(header)).map(|(_, value)| value.to_owned());
            value.with_context(|| format!("no {header} in {request}"))
        };
        requests.iter().map(header_value).collect()
    }
}

async fn handle_connection(stream: TcpStream, tls: TlsAcceptor, delay: Duration, server: WebhookServer) -> Result<()> {
    let mut stream = tls.accept(stream).await?;
    let mut request = Vec::new();
    while !is_complete(&String::from_utf8_lossy(&request)) {
        if stream.read_buf(&mut request).await? == 0 {
            return Ok(());
        }
    }
    let request = String::from_utf8_lossy(&request).into_owned();
    server.requests.lock().unwrap_or_else(PoisonError::into_inner).push(request);
    tokio::time::sleep(delay).await;
    let response = server.response.lock().unwrap_or_else(PoisonError::into_inner).clone();
    stream
        .write_all(response.as_deref().unwrap_or("HTTP/1.1 204 No Content\r\nconnection: close\r\n\r\n").as_bytes())
        .await?;
    Ok(stream.shutdown().await?)
}

fn is_complete(request: &str) -> bool {
    let Some((head, body)) = request.split_once("\r\n\r\n") else { return false };
    let length = head.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
    body.len() >= length.unwrap_or(0)
}
