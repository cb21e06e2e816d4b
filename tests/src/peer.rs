//! A hand-written gRPC client for a node's peer port, acting as an outsider or a misbehaving member. It connects over
//! TLS with any client certificate or none.

use std::fs;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use bytes::Bytes;
use http::Request;
use http_body_util::{BodyExt as _, Full};
use hyper::client::conn::http2::handshake;
use hyper_util::rt::{TokioExecutor, TokioIo};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{ClientConfig, DigitallySignedStruct, DistinguishedName, SignatureScheme};
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

/// Every call must get a response or be disconnected within this time.
const CALL_TIMEOUT: Duration = Duration::from_secs(8);

/// A private key and its certificate chain.
pub struct PeerIdentity {
    pub(crate) key: PrivateKeyDer<'static>,
    pub(crate) chain: Vec<CertificateDer<'static>>,
}

impl PeerIdentity {
    /// Loads a member's identity from its data directory.
    ///
    /// # Errors
    /// When the identity cannot be read.
    pub fn from_data_dir(data_dir: &Path) -> Result<Self> {
        let pem = fs::read(data_dir.join("peer").join("peer.pem"))?;
        let chain = CertificateDer::pem_slice_iter(&pem).collect::<Result<Vec<_>, _>>()?;
        Ok(Self { key: PrivateKeyDer::from_pem_slice(&pem)?, chain })
    }

    /// Generates a self-signed identity that claims to be the given member.
    ///
    /// # Errors
    /// When the crypto provider fails.
    pub fn self_signed(cluster: &str, node: u64) -> Result<Self> {
        let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
        let mut params = rcgen::CertificateParams::default();
        let name = format!("woad://{cluster}/{node}");
        params.subject_alt_names = vec![rcgen::SanType::URI(name.as_str().try_into()?)];
        let certificate = params.self_signed(&key)?;
        let key = PrivateKeyDer::try_from(key.serialize_der()).ok().context("not a key")?;
        Ok(Self { key, chain: vec![certificate.der().clone()] })
    }
}

/// Implements the signature checks, which are the same for servers and clients.
macro_rules! signature_checks {
    () => {
        fn verify_tls12_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, rustls::Error> {
            verify_tls12_signature(message, certificate, signature, &self.0.signature_verification_algorithms)
        }

        fn verify_tls13_signature(
            &self,
            message: &[u8],
            certificate: &CertificateDer<'_>,
            signature: &DigitallySignedStruct,
        ) -> Result<HandshakeSignatureValid, rustls::Error> {
            verify_tls13_signature(message, certificate, signature, &self.0.signature_verification_algorithms)
        }

        fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
            self.0.signature_verification_algorithms.supported_schemes()
        }
    };
}

/// A verifier that accepts any server or client certificate: tests only need to identify a peer, not authorize it.
#[derive(Debug)]
pub(crate) struct AcceptAnyCert(pub(crate) Arc<CryptoProvider>);

impl ServerCertVerifier for AcceptAnyCert {
    fn verify_server_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: &ServerName<'_>,
        _: &[u8],
        _: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        Ok(ServerCertVerified::assertion())
    }

    signature_checks!();
}

impl ClientCertVerifier for AcceptAnyCert {
    fn client_auth_mandatory(&self) -> bool {
        false
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        &[]
    }

    fn verify_client_cert(
        &self,
        _: &CertificateDer<'_>,
        _: &[CertificateDer<'_>],
        _: UnixTime,
    ) -> Result<ClientCertVerified, rustls::Error> {
        Ok(ClientCertVerified::assertion())
    }

    signature_checks!();
}

/// The outcome of a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CallOutcome {
    /// The call returned this gRPC status.
    GrpcStatus(u16),
    /// The call returned this HTTP status and no gRPC status.
    HttpStatus(u16),
    /// The connection was refused or closed.
    Disconnected,
}

/// gRPC's `PERMISSION_DENIED`.
pub const PERMISSION_DENIED: u16 = 7;
/// gRPC's `UNIMPLEMENTED`.
pub const UNIMPLEMENTED: u16 = 12;
/// gRPC's `UNAUTHENTICATED`.
pub const UNAUTHENTICATED: u16 = 16;

/// Calls a method of the peer service with an encoded message.
///
/// # Errors
/// When the call hangs.
pub async fn call(
    address: SocketAddr,
    identity: Option<&PeerIdentity>,
    method: &str,
    message: &[u8],
) -> Result<CallOutcome> {
    let path = format!("/woad.peer.v1.Peer/{method}");
    let mut phase = "while connecting";
    let attempt = async {
        let stream = connect(address, identity).await?;
        phase = "after the TLS handshake";
        send_request(stream, &path, message).await
    };
    let outcome = tokio::time::timeout(CALL_TIMEOUT, attempt).await;
    Ok(outcome.with_context(|| format!("{method} hangs {phase}"))?.unwrap_or(CallOutcome::Disconnected))
}

/// Builds a TLS client configuration for the peer port that accepts any server certificate.
pub(crate) fn client_config(identity: Option<&PeerIdentity>) -> Result<ClientConfig> {
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let builder = ClientConfig::builder_with_provider(Arc::clone(&provider))
        .with_safe_default_protocol_versions()?
        .dangerous()
        .with_custom_certificate_verifier(Arc::new(AcceptAnyCert(provider)));
    let mut config = match identity {
        Some(identity) => builder.with_client_auth_cert(identity.chain.clone(), identity.key.clone_key())?,
        None => builder.with_no_client_auth(),
    };
    config.alpn_protocols = vec![b"h2".to_vec()];
    Ok(config)
}

async fn connect(address: SocketAddr, identity: Option<&PeerIdentity>) -> Result<TlsStream<TcpStream>> {
    let tcp = TcpStream::connect(address).await?;
    let connector = TlsConnector::from(Arc::new(client_config(identity)?));
    Ok(connector.connect(ServerName::try_from("localhost")?, tcp).await?)
}

async fn send_request(stream: TlsStream<TcpStream>, path: &str, message: &[u8]) -> Result<CallOutcome> {
    let (mut sender, connection) = handshake(TokioExecutor::new(), TokioIo::new(stream)).await?;
    let mut framed = vec![0];
    framed.extend(u32::try_from(message.len())?.to_be_bytes());
    framed.extend(message);
    let request = Request::post(format!("https://localhost{path}"))
        .header("content-type", "application/grpc")
        .header("te", "trailers")
        .body(Full::new(Bytes::from(framed)))?;
    // The request is queued before the connection task starts: a request that is queued while the connection closes can
    // wait forever (hyper issue 4122).
    let response = sender.send_request(request);
    tokio::spawn(connection);
    let (parts, body) = response.await?.into_parts();
    let body = body.collect().await?;
    let trailer = body.trailers().and_then(|trailers| trailers.get("grpc-status"));
    let status = parts.headers.get("grpc-status").or(trailer).and_then(|value| value.to_str().ok()?.parse().ok());
    Ok(status.map_or(CallOutcome::HttpStatus(parts.status.as_u16()), CallOutcome::GrpcStatus))
}

/// Encodes a `Hello` message that claims to come from the given node.
#[must_use]
pub fn encode_hello(cluster: &str, node: u8) -> Vec<u8> {
    let mut message = vec![0x0a, u8::try_from(cluster.len()).unwrap_or_default()];
    message.extend(cluster.as_bytes());
    message.extend([0x10, node]);
    message
}
