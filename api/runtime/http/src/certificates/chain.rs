//! The client certificate chain attached to a request.

use std::sync::Arc;

use rustls::pki_types::CertificateDer;

use super::validator::ClientCertError;

/// The certificates that a client presented, leaf first. The client has only proved possession of the leaf's key:
/// [`Services::verify_client_certificate`](crate::Services::verify_client_certificate) must be called to establish its
/// identity.
#[derive(Clone, Debug, Default)]
pub struct ClientCertChain(Option<Result<Arc<[CertificateDer<'static>]>, ClientCertError>>);

impl ClientCertChain {
    /// Wraps the chain from a TLS handshake. `None` means that the client had no certificate, or was not asked for one.
    #[must_use]
    pub fn from_handshake(presented: Option<&[CertificateDer<'static>]>) -> Self {
        Self(presented.map(|chain| Ok(chain.into())))
    }

    /// Wraps a certificate forwarded by a trusted proxy.
    pub(crate) fn from_forwarded(parsed: Result<CertificateDer<'static>, ClientCertError>) -> Self {
        Self(Some(parsed.map(|leaf| Arc::from([leaf]))))
    }

    /// Returns whether there is anything to validate.
    pub(crate) const fn is_present(&self) -> bool {
        self.0.is_some()
    }

    /// Returns the leaf certificate in DER.
    pub(crate) fn leaf(&self) -> Option<&[u8]> {
        self.certificates().ok()?.first().map(AsRef::as_ref)
    }

    pub(super) fn certificates(&self) -> Result<&[CertificateDer<'static>], ClientCertError> {
        match &self.0 {
            None => Ok(&[]),
            Some(Ok(chain)) => Ok(chain),
            Some(Err(error)) => Err(error.clone()),
        }
    }
}
