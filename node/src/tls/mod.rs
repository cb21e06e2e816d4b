//! TLS for the HTTPS listeners: rustls on aws-lc-rs, with a certificate that can be replaced without interrupting
//! connections.

pub mod pem;
mod reload;

use std::sync::Arc;

use rustls::ServerConfig;
use rustls::crypto::CryptoProvider;
use rustls::version::{TLS12, TLS13};
use woad_grid_certificates::{KeyPossessionVerifier, crypto_provider};

pub use reload::{CertificateFiles, CertificateLoadError, CertificateReloader};

/// Returns the crypto provider of this process.
#[must_use]
pub fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::aws_lc_rs::default_provider())
}

/// Builds the TLS configuration of the HTTPS listeners: TLS 1.2 and 1.3, HTTP/2 preferred over HTTP/1.1, and the
/// certificate that `reloader` holds at the time of each handshake.
///
/// # Errors
/// When the provider does not support these TLS versions.
pub fn server_config(reloader: &Arc<CertificateReloader>) -> Result<Arc<ServerConfig>, rustls::Error> {
    let mut config = ServerConfig::builder_with_provider(provider())
        .with_protocol_versions(&[&TLS13, &TLS12])?
        .with_no_client_auth()
        .with_cert_resolver(Arc::clone(reloader) as _);
    config.alpn_protocols = alpn_protocols();
    Ok(Arc::new(config))
}

/// Builds a configuration like [`server_config`] that also requests a client certificate. The certificate is optional:
/// each request decides whether one is required and whether it is trusted.
///
/// # Errors
/// As for [`server_config`].
pub fn client_auth_server_config(reloader: &Arc<CertificateReloader>) -> Result<Arc<ServerConfig>, rustls::Error> {
    let provider = Arc::new(crypto_provider());
    let verifier = KeyPossessionVerifier::optional(&provider);
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&TLS13, &TLS12])?
        .with_client_cert_verifier(verifier)
        .with_cert_resolver(Arc::clone(reloader) as _);
    config.alpn_protocols = alpn_protocols();
    Ok(Arc::new(config))
}

fn alpn_protocols() -> Vec<Vec<u8>> {
    vec![b"h2".to_vec(), b"http/1.1".to_vec()]
}
