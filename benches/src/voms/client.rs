//! A VOMS client that, like real clients, opens a new mutual TLS connection for each attribute certificate.

use std::cell::RefCell;
use std::net::{Ipv4Addr, SocketAddr};
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use futures::future::try_join_all;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use woad_tests::TestVo;

use crate::load::RunStats;

/// The request, in the legacy protocol, which is the only one that Debian's server supports.
const REQUEST: &[u8] =
    b"<?xml version=\"1.0\" encoding=\"US-ASCII\"?><voms><command>G/test.vo</command><base64>1</base64>\
    <version>4</version><lifetime>43200</lifetime></voms>";
/// The start of a base64-encoded attribute certificate in a response.
const CERTIFICATE_PREFIX: &str = "<ac>MII";
const REQUEST_TIMEOUT: Duration = Duration::from_secs(10);

/// A user's VOMS client.
pub(super) struct VomsClient {
    tls: TlsConnector,
}

impl VomsClient {
    /// Creates Alice's client, with the certificate from the test vectors.
    pub(super) fn new() -> anyhow::Result<Self> {
        let pki = TestVo::test_data_dir().join("pki");
        let certificate = CertificateDer::from_pem_file(pki.join("user.cert.pem"))?;
        Self::with_certificate(certificate, PrivateKeyDer::from_pem_file(pki.join("user.key.pem"))?)
    }

    /// Creates a client with this certificate and key.
    pub(super) fn with_certificate(
        certificate: CertificateDer<'static>,
        key: PrivateKeyDer<'static>,
    ) -> anyhow::Result<Self> {
        let mut roots = RootCertStore::empty();
        roots.add(CertificateDer::from_pem_file(TestVo::test_data_dir().join("pki/ca.cert.pem"))?)?;
        let provider = rustls::crypto::aws_lc_rs::default_provider();
        let config = ClientConfig::builder_with_provider(provider.into()).with_safe_default_protocol_versions()?;
        let mut config = config.with_root_certificates(roots).with_client_auth_cert(vec![certificate], key)?;
        // Each request stands for a separate client process, so sessions are not resumed.
        config.resumption = rustls::client::Resumption::disabled();
        Ok(Self { tls: TlsConnector::from(std::sync::Arc::new(config)) })
    }

    /// Requests one attribute certificate.
    pub(super) async fn request_certificate(&self, port: u16) -> anyhow::Result<()> {
        let exchange = tokio::time::timeout(REQUEST_TIMEOUT, async {
            let stream = TcpStream::connect(SocketAddr::from((Ipv4Addr::LOCALHOST, port))).await?;
            stream.set_nodelay(true)?;
            let mut stream = self.tls.connect(ServerName::try_from("localhost")?, stream).await?;
            stream.write_all(REQUEST).await?;
            let mut response = Vec::new();
            // Debian's server closes the connection without a TLS `close_notify`.
            let read_result = stream.read_to_end(&mut response).await;
            let text = String::from_utf8_lossy(&response);
            ensure!(text.contains(CERTIFICATE_PREFIX), "no attribute certificate ({read_result:?}): {text}");
            Ok(())
        });
        exchange.await.context("no response in time")?
    }

    /// Runs `clients` concurrent loops of sequential requests for the given duration.
    pub(super) async fn run(&self, port: u16, clients: usize, duration: Duration) -> anyhow::Result<RunStats> {
        let start = Instant::now();
        let latencies = RefCell::new(Vec::new());
        let workers = (0..clients).map(|_| async {
            while start.elapsed() < duration {
                let sent_at = Instant::now();
                self.request_certificate(port).await?;
                latencies.borrow_mut().push(sent_at.elapsed());
            }
            anyhow::Ok(())
        });
        try_join_all(workers).await?;
        Ok(RunStats::from_latencies(&mut latencies.borrow_mut(), start.elapsed()))
    }
}
