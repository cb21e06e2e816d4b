//! The lower bound for the cost of an attribute certificate: a mutual TLS handshake and one RSA signature, without any
//! users, groups or store.

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;

use anyhow::Context as _;
use aws_lc_rs::rand::SystemRandom;
use aws_lc_rs::signature::{RSA_PKCS1_SHA256, RsaKeyPair};
use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::server::WebPkiClientVerifier;
use rustls::{RootCertStore, ServerConfig};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsAcceptor;
use woad_tests::TestVo;

/// The size of an attribute certificate without its signature.
const CONTENT_BYTES: usize = 1500;

fn setup() -> anyhow::Result<(TlsAcceptor, RsaKeyPair)> {
    let pki = TestVo::test_data_dir().join("pki");
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_file(pki.join("ca.cert.pem"))?)?;
    let provider = Arc::new(rustls::crypto::aws_lc_rs::default_provider());
    let clients = WebPkiClientVerifier::builder_with_provider(roots.into(), Arc::clone(&provider)).build()?;
    let certificate = CertificateDer::from_pem_file(pki.join("host.cert.pem"))?;
    let key = PrivateKeyDer::from_pem_file(pki.join("host.key.pem"))?;
    let signer = RsaKeyPair::from_pkcs8(key.secret_der())?;
    let config = ServerConfig::builder_with_provider(provider).with_safe_default_protocol_versions()?;
    let config = config.with_client_cert_verifier(clients).with_single_cert(vec![certificate], key)?;
    Ok((TlsAcceptor::from(Arc::new(config)), signer))
}

async fn handle_connection(stream: TcpStream, tls: &TlsAcceptor, signer: &RsaKeyPair) -> anyhow::Result<()> {
    stream.set_nodelay(true)?;
    let mut stream = tls.accept(stream).await?;
    let mut request = Vec::new();
    let mut buffer = [0; 1024];
    while !request.ends_with(b"</voms>") {
        let count = stream.read(&mut buffer).await?;
        request.extend_from_slice(
            buffer.get(..count).filter(|read| !read.is_empty()).context("the request is truncated")?,
        );
    }
    let mut content = vec![0; CONTENT_BYTES];
    let mut signature = vec![0; signer.public_modulus_len()];
    signer.sign(&RSA_PKCS1_SHA256, &SystemRandom::new(), &content, &mut signature)?;
    content.extend(signature);
    let text = format!("<ac>MII{}</ac></vomsans>", BASE64_STANDARD.encode(content));
    stream.write_all(text.as_bytes()).await?;
    Ok(stream.shutdown().await?)
}

/// Serves requests until the process is stopped.
pub(crate) fn run(port: &str) -> anyhow::Result<()> {
    let address = SocketAddr::from((Ipv4Addr::LOCALHOST, port.parse().context("PORT")?));
    let (tls, signer) = setup()?;
    let signer = Arc::new(signer);
    tokio::runtime::Builder::new_multi_thread().enable_all().build()?.block_on(async {
        let listener = TcpListener::bind(address).await?;
        loop {
            let (stream, _) = listener.accept().await?;
            let tls = tls.clone();
            let signer = Arc::clone(&signer);
            // Ignore errors: a client that only probes the port disconnects before the handshake.
            tokio::spawn(async move { drop(handle_connection(stream, &tls, &signer).await) });
        }
    })
}
