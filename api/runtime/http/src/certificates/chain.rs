//! The certificates that travel with a request.

use std::sync::Arc;

use rustls::pki_types::CertificateDer;

use super::judge::CertificateFault;

/// The certificates that a client has presented, its own first. It has proved the first one's key, nothing else: only
/// [`Services::certificate_of`](crate::Services::certificate_of) says whom it names.
#[derive(Clone, Debug, Default)]
pub struct ClientChain(Option<Result<Arc<[CertificateDer<'static>]>, CertificateFault>>);

impl ClientChain {
    /// Presented in a TLS handshake; `None`: the client had no certificate, or was not asked.
    #[must_use]
    pub fn of_handshake(presented: Option<&[CertificateDer<'static>]>) -> Self {
        Self(presented.map(|chain| Ok(chain.into())))
    }

    /// Sent along by a trusted proxy.
    pub(crate) fn forwarded(read: Result<CertificateDer<'static>, CertificateFault>) -> Self {
        Self(Some(read.map(|own| Arc::from([own]))))
    }

    /// Whether there is anything to be judged.
    pub(crate) const fn is_some(&self) -> bool {
        self.0.is_some()
    }

    /// The client's own certificate in DER.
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
