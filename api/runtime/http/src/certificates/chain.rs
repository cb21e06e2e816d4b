//! The client certificate chain attached to a request.

use std::sync::Arc;

use rustls::pki_types::CertificateDer;

use super::judge::CertificateFault;

/// The certificates that a client presented, leaf first. The client has only proved possession of the leaf's key:
/// [`Services::certificate_of`](crate::Services::certificate_of) must be called to establish its identity.
#[derive(Clone, Debug, Default)]
pub struct ClientChain(Option<Result<Arc<[CertificateDer<'static>]>, CertificateFault>>);

impl ClientChain {
    /// Wraps the chain from a TLS handshake. `None` means that the client had no certificate, or was not asked for one.
    #[must_use]
    pub fn of_handshake(presented: Option<&[CertificateDer<'static>]>) -> Self {
        Self(presented.map(|chain| Ok(chain.into())))
    }

    /// Wraps a certificate forwarded by a trusted proxy.
    pub(crate) fn forwarded(read: Result<CertificateDer<'static>, CertificateFault>) -> Self {
        Self(Some(read.map(|own| Arc::from([own]))))
    }

    /// Returns whether there is anything to validate.
    pub(crate) const fn is_some(&self) -> bool {
        self.0.is_some()
    }

    /// Returns the leaf certificate in DER.
    pub(crate) fn own(&self) -> Option<&[u8]> {
        self.certificates().ok()?.first().map(AsRef::as_ref)
    }

    pub(super) fn certificates(&self) -> Result<&[CertificateDer<'static>], CertificateFault> {
        match &self.0 {
            None => Ok(&[]),
            Some(Ok(chain)) => Ok(chain),
            Some(Err(fault)) => Err(fault.clone()),
        }
    }
}
