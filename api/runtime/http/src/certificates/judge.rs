//! The judgement over presented certificates, by the authorities that are installed now.

use std::fmt;
use std::sync::Arc;

use rustls::pki_types::{CertificateDer, UnixTime};
use woad_grid_certificates::{Presented, Refused, Trust};

/// Why a client's certificate does not count.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum CertificateFault {
    /// None was presented.
    #[error("no client certificate was presented")]
    Missing,
    /// This node knows no authorities.
    #[error("this server has no certificate authorities installed")]
    NoAuthorities,
    /// The certificate that a proxy passed on can't be read.
    #[error("the certificate that a proxy sent in X-SSL-Client-Cert can't be read: {0}")]
    Forwarded(&'static str),
    /// See [`Refused`].
    #[error(transparent)]
    Refused(#[from] Refused),
}

impl CertificateFault {
    /// The reason in one word, for metrics.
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

/// Judges the certificates that clients present, whatever protocol they speak.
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
    /// `trust` gives the installed authorities, if there are any; `refused` counts refusals by reason.
    #[must_use]
    pub fn new(
        trust: Arc<dyn Fn() -> Option<Arc<Trust>> + Send + Sync>,
        refused: Arc<dyn Fn(&'static str) + Send + Sync>,
    ) -> Self {
        Self { trust, refused }
    }

    /// Somebody with a certificate for clients, or a proxy of it.
    ///
    /// # Errors
    /// See [`CertificateFault`].
    pub fn client(&self, chain: &[CertificateDer<'_>]) -> Result<Presented, CertificateFault> {
        self.counted(chain, |trust| trust.authorities().judge(chain, UnixTime::now()))
    }

    /// A host, whose certificate may be for servers only.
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
