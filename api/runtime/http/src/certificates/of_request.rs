//! The certificate that a request brings.

use std::sync::Arc;

use rustls::pki_types::CertificateDer;
use woad_grid_certificates::Presented;

use super::{CertificateFault, ClientCertificates, Judge, NoCertificate};
use crate::context::RequestContext;
use crate::error::RequestRejected;
use crate::services::Services;

impl Services {
    /// The certificate that a request brings.
    ///
    /// Call it only where the person has asked for it, to sign in for example: browsers send a certificate with every request
    /// to a listener that asks for one.
    ///
    /// # Errors
    /// See [`NoCertificate`].
    pub fn certificate_of(&self, context: &RequestContext) -> Result<Presented, NoCertificate> {
        self.judged(context, Judge::client)
    }

    /// The same for a program, whose certificate may be for servers only, as those of many hosts are.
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
            // It is not the client's fault that this node knows no authorities.
            if matches!(fault, CertificateFault::Refused(_)) {
                context.presented.is_wrong();
            }
            fault.into()
        })
    }

    /// With people's certificates; `None`: nobody's count.
    #[must_use]
    pub fn with_certificates(mut self, certificates: Option<Arc<ClientCertificates>>) -> Self {
        self.certificates = certificates;
        self
    }
}
