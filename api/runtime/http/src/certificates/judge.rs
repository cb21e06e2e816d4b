//! Validates client certificates against the currently installed CAs.

use std::fmt;
use std::sync::Arc;

use rustls::pki_types::{CertificateDer, UnixTime};
use woad_grid_certificates::{Presented, Refused, Trust};

/// A missing or invalid client certificate.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CertificateFault {
    /// No certificate was presented.
    #[error("no client certificate was presented")]
    Missing,
    /// This node has no CAs installed.
    #[error("this server has no certificate authorities installed")]
    NoAuthorities,
    /// The certificate forwarded by a proxy cannot be parsed.
    #[error("cannot parse the certificate that a proxy sent in X-SSL-Client-Cert: {0}")]
    Forwarded(&'static str),
    /// The certificate failed validation: see [`Refused`].
    #[error(transparent)]
    Refused(#[from] Refused),
}

impl CertificateFault {
    /// Returns the reason as a metric label.
    #[must_use]
    pub fn reason(&self) -> &'static str {
        match self {
            Self::Missing => "none",
            Self::NoAuthorities => "no_authorities",
            Self::Forwarded(_) => "forwarded",
            Self::Refused(refused) => refused.reason(),
        }
    }
}

/// The validator of client certificates, for all protocols.
#[derive(Clone)]
pub struct Judge {
    trust: Arc<dyn Fn() -> Option<Arc<Trust>> + Send + Sync>,
    refused: Arc<dyn Fn(&'static str) + Send + Sync>,
}

impl fmt::Debug for Judge {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Judge")
    }
}

impl Judge {
    /// Creates a validator. `trust` returns the installed CAs, if there are any, and `refused` counts rejections by
    /// reason.
    #[must_use]
    pub fn new(
        trust: Arc<dyn Fn() -> Option<Arc<Trust>> + Send + Sync>,
        refused: Arc<dyn Fn(&'static str) + Send + Sync>,
    ) -> Self {
        Self { trust, refused }
    }

    /// Validates a client certificate, or a proxy certificate derived from one.
    ///
    /// # Errors
    /// See [`CertificateFault`].
    pub fn client(&self, chain: &[CertificateDer<'_>]) -> Result<Presented, CertificateFault> {
        self.counted(chain, |trust| trust.authorities().judge(chain, UnixTime::now()))
    }

    /// Validates a host's certificate, which may be issued for server authentication only.
    ///
    /// # Errors
    /// See [`CertificateFault`].
    pub fn host(&self, chain: &[CertificateDer<'_>]) -> Result<Presented, CertificateFault> {
        self.counted(chain, |trust| trust.authorities().judge_host(chain, UnixTime::now()))
    }

    fn counted(
        &self,
        chain: &[CertificateDer<'_>],
        judge: impl FnOnce(&Trust) -> Result<Presented, Refused>,
    ) -> Result<Presented, CertificateFault> {
        let judged = match (chain, (self.trust)()) {
            ([], _) => Err(CertificateFault::Missing),
            (_, None) => Err(CertificateFault::NoAuthorities),
            (_, Some(trust)) => judge(&trust).map_err(CertificateFault::from),
        };
        if let Err(fault) = &judged {
            (self.refused)(fault.reason());
        }
        judged
    }
}
