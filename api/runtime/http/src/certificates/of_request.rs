//! Authenticates a request by its client certificate.

use std::sync::Arc;

use rustls::pki_types::CertificateDer;
use woad_grid_certificates::Presented;

use super::{CertificateFault, ClientCertificates, Judge, NoCertificate};
use crate::context::RequestContext;
use crate::error::RequestRejected;
use crate::services::Services;

impl Services {
    /// Validates and returns the request's client certificate.
    ///
    /// Call this only when the user has asked to use the certificate, for example to sign in: browsers send a
    /// certificate with every request to a listener that asks for one.
    ///
    /// # Errors
    /// See [`NoCertificate`].
    pub fn certificate_of(&self, context: &RequestContext) -> Result<Presented, NoCertificate> {
        self.judged(context, Judge::client)
    }

    /// Validates and returns a service's certificate, which may be issued for server authentication only, as many host
    /// certificates are.
    pub(crate) fn host_certificate_of(&self, context: &RequestContext) -> Result<Presented, NoCertificate> {
        self.judged(context, Judge::host)
    }

    fn judged(
        &self,
        context: &RequestContext,
        judge: fn(&Judge, &[CertificateDer<'_>]) -> Result<Presented, CertificateFault>,
    ) -> Result<Presented, NoCertificate> {
        let Some(certificates) = &self.certificates else { return Err(CertificateFault::Missing.into()) };
        let chain = context.chain.certificates()?;
        if let Some(own) = chain.first() {
            self.guard_credential(context, b"certificate", |throttle| throttle.credential(b"certificate", own))
                .map_err(|refused| match refused {
                    RequestRejected::Throttled { seconds } => NoCertificate::Throttled { seconds },
                    _ => CertificateFault::Missing.into(),
                })?;
        }
        judge(&certificates.judge, chain).map_err(|fault| {
            // Missing CAs on this node do not count as a failed attempt by the client.
            if matches!(fault, CertificateFault::Refused(_)) {
                context.presented.is_wrong();
            }
            fault.into()
        })
    }

    /// Enables client certificates. With `None`, no certificate is accepted.
    #[must_use]
    pub fn with_certificates(mut self, certificates: Option<Arc<ClientCertificates>>) -> Self {
        self.certificates = certificates;
        self
    }
}
