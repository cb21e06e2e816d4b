//! TLS for a server that has pinned certificates or requires a client certificate.

use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::client::{Resumption, WebPkiServerVerifier};
use rustls::crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature};
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls::{CertificateError, ClientConfig, DigitallySignedStruct, Error, RootCertStore, SignatureScheme};
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, PrivateKeyDer, ServerName, UnixTime};

use crate::error::FetchError;

/// Overrides of the default TLS configuration. Both fields are PEM, or empty.
#[derive(Clone, Copy, Default)]
pub struct Trust<'a> {
    /// The only certificates to trust. The server's own certificate is accepted regardless of its name and dates; any
    /// other is trusted as a CA.
    pub certificates: &'a str,
    /// The client certificate and its key.
    pub identity: &'a str,
}

impl Trust<'_> {
    pub(crate) fn over(self, usual: &Arc<ClientConfig>) -> Result<Arc<ClientConfig>, FetchError> {
        if self.certificates.is_empty() && self.identity.is_empty() {
            return Ok(Arc::clone(usual));
        }
        let (mut config, provider) = (ClientConfig::clone(usual), Arc::clone(usual.crypto_provider()));
        // Disable resumption, because a resumed session is not verified again.
        config.resumption = Resumption::disabled();
        if !self.identity.is_empty() {
            let unusable = || FetchError::Authorities("the client certificate and its key cannot be used".to_owned());
            let key = PrivateKeyDer::from_pem_slice(self.identity.as_bytes()).map_err(|_| unusable())?;
            let own = CertifiedKey::from_der(certificates(self.identity)?, key, &provider).map_err(|_| unusable())?;
            config.client_auth_cert_resolver = Arc::new(SingleCertAndKey::from(own));
        }
        if !self.certificates.is_empty() {
            let named = certificates(self.certificates)?;
            let mut roots = RootCertStore::empty();
            roots.add_parsable_certificates(named.iter().cloned());
            let by_authority = WebPkiServerVerifier::builder_with_provider(Arc::new(roots), Arc::clone(&provider));
            let pinned = Pinned { named, by_authority: by_authority.build().ok(), provider };
            config.dangerous().set_certificate_verifier(Arc::new(pinned));
        }
        Ok(Arc::new(config))
    }
}

fn certificates(pem: &str) -> Result<Vec<CertificateDer<'static>>, FetchError> {
    let all: Result<_, _> = CertificateDer::pem_slice_iter(pem.as_bytes()).collect();
    all.map_err(|error| FetchError::Authorities(format!("a certificate cannot be parsed: {error}")))
}

#[derive(Debug)]
struct Pinned {
    named: Vec<CertificateDer<'static>>,
    by_authority: Option<Arc<WebPkiServerVerifier>>,
    provider: Arc<CryptoProvider>,
}

impl ServerCertVerifier for Pinned {
    fn verify_server_cert(
        &self,
        own: &CertificateDer<'_>,
        others: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if self.named.iter().any(|named| named == own) {
            return Ok(ServerCertVerified::assertion());
        }
        let verifier = self.by_authority.as_ref().ok_or(CertificateError::UnknownIssuer)?;
        verifier.verify_server_cert(own, others, name, ocsp, now)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        own: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, own, signature, &self.provider.signature_verification_algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        own: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, own, signature, &self.provider.signature_verification_algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}
