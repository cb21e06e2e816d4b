//! A certificate chain with its private key, as in a proxy file.

use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use zeroize::Zeroizing;

use crate::{
    ProxyCertificate, ProxyCertificateError, ProxySignatureAlgorithm, SerialNumber, SigningKey, SigningKeyError, to_pem,
};

/// The number of seconds by which a proxy is backdated, for sites whose clocks are behind.
const CLOCK_SKEW_SECONDS: i64 = 300;

/// A certificate with its RSA key, followed by the certificates that issued it.
#[derive(Debug)]
pub struct ProxyCredential {
    /// The certificates, starting with the one that the key belongs to.
    pub chain: Vec<CertificateDer<'static>>,
    /// The private key.
    pub key: SigningKey,
}

/// A text is not a proxy file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("expected certificates and an unencrypted RSA key of at least 2048 bits, in PEM format")]
pub struct InvalidCredentialError;

impl ProxyCredential {
    /// Parses a proxy file. Neither the chain nor the key is verified.
    ///
    /// # Errors
    /// See [`InvalidCredentialError`].
    pub fn from_pem(text: &str) -> Result<Self, InvalidCredentialError> {
        let key = SigningKey::from_pem(text.as_bytes()).map_err(|_| InvalidCredentialError)?;
        Self::from_certificates(text, key)
    }

    /// Combines a key with the certificates in a PEM text.
    ///
    /// # Errors
    /// When the text has no certificate, or a malformed one.
    pub fn from_certificates(text: &str, key: SigningKey) -> Result<Self, InvalidCredentialError> {
        let chain: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(text.as_bytes()).collect();
        chain.ok().filter(|chain| !chain.is_empty()).map(|chain| Self { chain, key }).ok_or(InvalidCredentialError)
    }

    /// Encodes a proxy file: the first certificate, the key in PKCS #1 as dCache requires, and the other certificates.
    ///
    /// # Errors
    /// When the key cannot be exported.
    pub fn to_pem(&self) -> Result<Zeroizing<String>, SigningKeyError> {
        let mut parts: Vec<_> = self.chain.iter().map(|der| to_pem("CERTIFICATE", der)).collect();
        parts.insert(parts.len().min(1), to_pem("RSA PRIVATE KEY", &self.key.to_pkcs1()?));
        let mut pem = Zeroizing::new(String::with_capacity(parts.iter().map(|part| part.len()).sum()));
        pem.extend(parts.iter().map(|part| part.as_str()));
        Ok(pem)
    }

    /// Signs a proxy for `key`, and returns its whole chain. The times are in seconds since the Unix epoch.
    ///
    /// # Errors
    /// See [`ProxyCertificateError`].
    pub fn delegate(
        &self,
        key: &SigningKey,
        serial: SerialNumber,
        now: i64,
        not_after: i64,
    ) -> Result<Vec<CertificateDer<'static>>, ProxyCertificateError> {
        let issuer = self.chain.first().map_or(&[][..], |der| der);
        let proxy = ProxyCertificate {
            issuer,
            key,
            attribute_certificates: &[],
            serial,
            not_before: now - CLOCK_SKEW_SECONDS,
            not_after,
        };
        let signed = proxy.sign(ProxySignatureAlgorithm::RsaSha256, |text| self.key.sign(text))?;
        Ok(std::iter::once(signed.into()).chain(self.chain.iter().cloned()).collect())
    }
}
