//! Authenticates a request by its client certificate.

use std::sync::Arc;

use rustls::pki_types::CertificateDer;
use woad_grid_certificates::ValidatedChain;

use super::{CertificateAuthError, ClientCertError, ClientCertValidator, ClientCertificates};
use crate::context::RequestContext;
use crate::error::HttpRequestError;
use crate::services::Services;

impl Services {
    /// Validates and returns the request's client certificate.
    ///
    /// Call this only when the user has asked to use the certificate, for example to sign in: browsers send a
    /// certificate with every request to a listener that asks for one.
    ///
    /// # Errors
    /// See [`CertificateAuthError`].
    pub fn verify_client_certificate(&self, context: &RequestContext) -> Result<ValidatedChain, CertificateAuthError> {
        self.verify_certificate_with(context, ClientCertValidator::validate_client)
    }

    /// Validates and returns a service's certificate, which may be issued for server authentication only, as many host
    /// certificates are.
    pub(crate) fn verify_host_certificate(
        &self,
        context: &RequestContext,
    ) -> Result<ValidatedChain, CertificateAuthError> {
        self.verify_certificate_with(context, ClientCertValidator::validate_host)
    }

    fn verify_certificate_with(
        &self,
        context: &RequestContext,
        validate: fn(&ClientCertValidator, &[CertificateDer<'_>]) -> Result<ValidatedChain, ClientCertError>,
    ) -> Result<ValidatedChain, CertificateAuthError> {
        let Some(certificates) = &self.certificates else { return Err(ClientCertError::Missing.into()) };
        let chain = context.cert_chain.certificates()?;
        if let Some(leaf) = chain.first() {
            self.check_credential_throttle(context, b"certificate", |throttle| {
                throttle.hash_credential(b"certificate", leaf)
            })
            .map_err(|rejection| match rejection {
                HttpRequestError::Throttled { seconds } => CertificateAuthError::Throttled { seconds },
                _ => ClientCertError::Missing.into(),
            })?;
        }
        validate(&certificates.validator, chain).map_err(|error| {
            // Missing CAs on this node do not count as a failed attempt by the client.
            if matches!(error, ClientCertError::Rejected(_)) {
                context.auth_attempt.mark_rejected();
            }
            error.into()
        })
    }

    /// Enables client certificates. With `None`, no certificate is accepted.
    #[must_use]
    pub fn with_certificates(mut self, certificates: Option<Arc<ClientCertificates>>) -> Self {
        self.certificates = certificates;
        self
    }
}
