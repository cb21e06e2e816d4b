//! TLS for a server that has pinned certificates or requires a client certificate.
//!
//! The signature checks are not shared with the verifiers of other crates, because they only call rustls, and a common
//! crate would be longer than they are.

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
pub struct TlsOverrides<'a> {
    /// The only certificates to trust. The server's own certificate is accepted regardless of its name and dates; any
    /// other is trusted as a CA.
    pub certificates: &'a str,
    /// The client certificate and its key.
    pub identity: &'a str,
}

impl TlsOverrides<'_> {
    pub(crate) fn apply_to(self, base: &Arc<ClientConfig>) -> Result<Arc<ClientConfig>, FetchError> {
        if self.certificates.is_empty() && self.identity.is_empty() {
            return Ok(Arc::clone(base));
        }
        let mut config = ClientConfig::clone(base);
        let provider = Arc::clone(base.crypto_provider());
        // Disable resumption, because a resumed session is not verified again.
        config.resumption = Resumption::disabled();
        if !self.identity.is_empty() {
            let identity_error =
                || FetchError::CaCertificates("the client certificate and its key cannot be used".to_owned());
            let key = PrivateKeyDer::from_pem_slice(self.identity.as_bytes()).map_err(|_| identity_error())?;
            let certificate = CertifiedKey::from_der(parse_certificates(self.identity)?, key, &provider)
                .map_err(|_| identity_error())?;
            config.client_auth_cert_resolver = Arc::new(SingleCertAndKey::from(certificate));
        }
        if !self.certificates.is_empty() {
            let trusted = parse_certificates(self.certificates)?;
            let mut roots = RootCertStore::empty();
            roots.add_parsable_certificates(trusted.iter().cloned());
            let ca_verifier = WebPkiServerVerifier::builder_with_provider(Arc::new(roots), Arc::clone(&provider));
            let pinned = PinnedCertVerifier { pinned: trusted, ca_verifier: ca_verifier.build().ok(), provider };
            config.dangerous().set_certificate_verifier(Arc::new(pinned));
        }
        Ok(Arc::new(config))
    }
}

fn parse_certificates(pem: &str) -> Result<Vec<CertificateDer<'static>>, FetchError> {
    let certificates: Result<_, _> = CertificateDer::pem_slice_iter(pem.as_bytes()).collect();
    certificates.map_err(|error| FetchError::CaCertificates(format!("a certificate cannot be parsed: {error}")))
}

#[derive(Debug)]
struct PinnedCertVerifier {
    pinned: Vec<CertificateDer<'static>>,
    ca_verifier: Option<Arc<WebPkiServerVerifier>>,
    provider: Arc<CryptoProvider>,
}

impl ServerCertVerifier for PinnedCertVerifier {
    fn verify_server_cert(
        &self,
        certificate: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        name: &ServerName<'_>,
        ocsp: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        if self.pinned.iter().any(|trusted| trusted == certificate) {
            return Ok(ServerCertVerified::assertion());
        }
        let verifier = self.ca_verifier.as_ref().ok_or(CertificateError::UnknownIssuer)?;
        verifier.verify_server_cert(certificate, intermediates, name, ocsp, now)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signature, &self.provider.signature_verification_algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signature, &self.provider.signature_verification_algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}
