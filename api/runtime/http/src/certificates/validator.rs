//! Validates client certificates against the currently installed CAs.

use std::fmt;
use std::sync::Arc;

use rustls::pki_types::{CertificateDer, UnixTime};
use woad_grid_certificates::{CaTrustStore, CertificateValidationError, ValidatedChain};

/// A missing or invalid client certificate.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ClientCertError {
    /// No certificate was presented.
    #[error("no client certificate was presented")]
    Missing,
    /// This node has no CAs installed.
    #[error("this server has no certificate authorities installed")]
    NoTrustedCas,
    /// The certificate forwarded by a proxy cannot be parsed.
    #[error("cannot parse the certificate that a proxy sent in X-SSL-Client-Cert: {0}")]
    InvalidForwarded(&'static str),
    /// The certificate failed validation: see [`CertificateValidationError`].
    #[error(transparent)]
    Rejected(#[from] CertificateValidationError),
}

impl ClientCertError {
    /// Returns the reason as a metric label.
    #[must_use]
    pub fn reason(&self) -> &'static str {
        match self {
            Self::Missing => "none",
            Self::NoTrustedCas => "no_authorities",
            Self::InvalidForwarded(_) => "forwarded",
            Self::Rejected(rejection) => rejection.reason(),
        }
    }
}

/// The validator of client certificates, for all protocols.
#[derive(Clone)]
pub struct ClientCertValidator {
    trust_store: Arc<dyn Fn() -> Option<Arc<CaTrustStore>> + Send + Sync>,
    on_rejection: Arc<dyn Fn(&'static str) + Send + Sync>,
}

impl fmt::Debug for ClientCertValidator {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Judge")
    }
}

impl ClientCertValidator {
    /// Creates a validator. `trust_store` returns the installed CAs, if there are any, and `rejection` counts rejections by
    /// reason.
    #[must_use]
    pub fn new(
        trust_store: Arc<dyn Fn() -> Option<Arc<CaTrustStore>> + Send + Sync>,
        rejection: Arc<dyn Fn(&'static str) + Send + Sync>,
    ) -> Self {
        Self { trust_store, on_rejection: rejection }
    }

    /// Validates a client certificate, or a proxy certificate derived from one.
    ///
    /// # Errors
    /// See [`ClientCertError`].
    pub fn validate_client(&self, chain: &[CertificateDer<'_>]) -> Result<ValidatedChain, ClientCertError> {
        self.validate_and_record(chain, |trust| trust.trusted_cas().validate_client(chain, UnixTime::now()))
    }

    /// Validates a host's certificate, which may be issued for server authentication only.
    ///
    /// # Errors
    /// See [`ClientCertError`].
    pub fn validate_host(&self, chain: &[CertificateDer<'_>]) -> Result<ValidatedChain, ClientCertError> {
        self.validate_and_record(chain, |trust| trust.trusted_cas().validate_host(chain, UnixTime::now()))
    }

    fn validate_and_record(
        &self,
        chain: &[CertificateDer<'_>],
        validate: impl FnOnce(&CaTrustStore) -> Result<ValidatedChain, CertificateValidationError>,
    ) -> Result<ValidatedChain, ClientCertError> {
        let result = match (chain, (self.trust_store)()) {
            ([], _) => Err(ClientCertError::Missing),
            (_, None) => Err(ClientCertError::NoTrustedCas),
            (_, Some(trust)) => validate(&trust).map_err(ClientCertError::from),
        };
        if let Err(error) = &result {
            (self.on_rejection)(error.reason());
        }
        result
    }
}
