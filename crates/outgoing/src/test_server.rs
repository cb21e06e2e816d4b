//! An HTTPS server on the loopback interface, for tests. The crates in `api/runtime` include this file too.

use std::io::Write as _;
use std::net::Ipv4Addr;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex};

use rustls::ServerConfig;
use rustls::pki_types::PrivateKeyDer;
use tempfile::NamedTempFile;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpListener;
use tokio_rustls::TlsAcceptor;

/// A server that sends the same response to every request.
pub(crate) struct Server {
    port: u16,
    /// The server's self-signed certificate.
    certificate: NamedTempFile,
    connections: Arc<AtomicUsize>,
    response: Arc<Mutex<String>>,
    request: Arc<Mutex<String>>,
}

impl Server {
    pub(crate) async fn start() -> Self {
        let self_signed = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
        let mut certificate = NamedTempFile::new().unwrap();
        certificate.write_all(self_signed.cert.pem().as_bytes()).unwrap();
        let key = PrivateKeyDer::Pkcs8(self_signed.signing_key.serialize_der().into());
        let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
        let tls = ServerConfig::builder_with_provider(provider).with_safe_default_protocol_versions().unwrap();
        let tls = tls.with_no_client_auth().with_single_cert(vec![self_signed.cert.der().clone()], key).unwrap();
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.unwrap();
        let server = Self {
            port: listener.local_addr().unwrap().port(),
            certificate,
            connections: Arc::default(),
            response: Arc::default(),
            request: Arc::default(),
        };
        let connections = Arc::clone(&server.connections);
        let response = Arc::clone(&server.response);
        let last_request = Arc::clone(&server.request);
        tokio::spawn(async move {
            let tls = TlsAcceptor::from(Arc::new(tls));
            while let Ok((stream, _)) = listener.accept().await {
                connections.fetch_add(1, Ordering::SeqCst);
                let response = response.lock().unwrap().clone();
                let Ok(mut stream) = tls.accept(stream).await else { continue };
                let mut request = Vec::new();
                while !is_complete_request(&request) && stream.read_buf(&mut request).await.is_ok_and(|read| read > 0) {
                }
                *last_request.lock().unwrap() = String::from_utf8(request).unwrap();
                let _ = stream.write_all(response.as_bytes()).await;
                let _ = stream.shutdown().await;
            }
        });
        server
    }

    /// Sets the response for all later requests.
    pub(crate) fn set_response(&self, status: &str, headers: &str, body: &str) {
        let length = body.len();
        let response = format!("HTTP/1.1 {status}\r\n{headers}content-length: {length}\r\n\r\n{body}");
        *self.response.lock().unwrap() = response;
    }

    pub(crate) fn url(&self, host: &str) -> String {
        format!("https://{host}:{}/jwks", self.port)
    }

    /// Returns the last request exactly as it was received.
    #[allow(dead_code, reason = "another crate's tests include this file and use only part of it")]
    pub(crate) fn last_request(&self) -> String {
        self.request.lock().unwrap().clone()
    }

    /// Returns the number of connections accepted so far.
    pub(crate) fn connections(&self) -> usize {
        self.connections.load(Ordering::SeqCst)
    }

    pub(crate) fn certificate(&self) -> std::path::PathBuf {
        self.certificate.path().to_owned()
    }
}

/// Returns whether a request has been received completely.
fn is_complete_request(request: &[u8]) -> bool {
    let request = String::from_utf8_lossy(request);
    let Some((head, body)) = request.split_once("\r\n\r\n") else { return false };
    let length = head.lines().find_map(|line| line.strip_prefix("content-length: ")?.parse().ok());
    body.len() >= length.unwrap_or(0)
}
