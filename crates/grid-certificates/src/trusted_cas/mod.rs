//! The CAs that an operator has installed, with their revocation lists and signing policies.

mod certificates;
mod crls;
mod directory;
mod last_good;
mod load;
mod policies;
mod report;

use std::collections::HashMap;
use std::sync::Arc;

use crate::certificate::Certificate;
use crate::error::{CertificateRole, CertificateValidationError, CrlError};
use crate::key::SignatureError;
use crate::name::CertificateName;
use crate::policy::{self, PolicyRule};
use crate::revocation::RevocationList;

pub(crate) use directory::CaDirectory;
pub(crate) use last_good::LastGoodFiles;
pub use report::{CaFinding, CaReport, CrlStatus};

/// The treatment of certificates whose CA's revocation list has expired without being replaced.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ExpiredCrlPolicy {
    /// Reject them, as grid sites do.
    #[default]
    Reject,
    /// Keep using the expired list.
    Use,
}

/// An immutable snapshot of all installed CAs. [`crate::CaTrustStore`] replaces it when the files change.
#[derive(Debug)]
pub struct TrustedCas {
    cas: Vec<TrustedCa>,
    /// The indexes of the CAs with each subject name.
    by_name: HashMap<CertificateName, Vec<usize>>,
    expired_crl_policy: ExpiredCrlPolicy,
    findings: Vec<CaFinding>,
    /// The next time something expires or becomes valid, so that a reload is needed although no file has changed.
    pub(crate) next_change: Option<i64>,
    pub(crate) last_good: LastGoodFiles,
}

/// An installed CA.
#[derive(Debug)]
pub(crate) struct TrustedCa {
    pub(crate) certificate: Certificate,
    /// The names of the CA's files, without their extensions.
    file_stems: Vec<String>,
    /// The rules for the subjects that the CA may certify, if it has a policy file.
    rules: Option<Vec<PolicyRule>>,
    revocation: RevocationState,
    /// The index of the CA's issuer, if that is installed too.
    issuer_index: Option<usize>,
}

/// The revocation information available for a CA.
#[derive(Clone, Debug)]
enum RevocationState {
    /// There is no revocation list. This alone does not cause a rejection.
    Missing,
    List(Arc<RevocationList>),
    /// There is a revocation list, but it cannot be used.
    Unusable(String),
}

impl TrustedCas {
    /// Returns the installed CA that signed `certificate`.
    ///
    /// `Err` holds the CA whose signature check failed and the reason, or `None` if no CA with the issuer's name is
    /// installed.
    pub(crate) fn find_issuer(
        &self,
        certificate: &Certificate,
    ) -> Result<&TrustedCa, Option<(&TrustedCa, SignatureError)>> {
        let mut last_error = None;
        for index in self.by_name.get(&certificate.issuer).into_iter().flatten() {
            let Some(ca) = self.cas.get(*index) else { continue };
            match certificate.verify_signed_by(&ca.certificate) {
                Ok(()) => return Ok(ca),
                Err(error) => last_error = Some((ca, error)),
            }
        }
        Err(last_error)
    }

    /// Returns the installed CAs above this one, nearest first.
    pub(crate) fn ancestors<'a>(&'a self, ca: &'a TrustedCa) -> impl Iterator<Item = &'a TrustedCa> {
        let issuer_ca = |child: &&'a TrustedCa| child.issuer_index.and_then(|index| self.cas.get(index));
        // Bound the walk, because two CAs that signed each other form a loop.
        std::iter::successors(issuer_ca(&ca), issuer_ca).take(self.cas.len())
    }

    /// Rejects a certificate that `ca` has revoked, or whose revocation status cannot be determined.
    pub(crate) fn check_revocation(
        &self,
        ca: &TrustedCa,
        certificate: &Certificate,
        role: CertificateRole,
        now_secs: i64,
    ) -> Result<(), CertificateValidationError> {
        let ca_name = || ca.certificate.subject.clone();
        let list = match &ca.revocation {
            RevocationState::Missing => return Ok(()),
            RevocationState::Unusable(error) => {
                let error = CrlError::Unusable(error.clone());
                return Err(CertificateValidationError::UnusableCrl { ca: ca_name(), cause: error });
            }
            RevocationState::List(list) => list,
        };
        if list.contains(&certificate.serial) {
            return Err(CertificateValidationError::Revoked { role, ca: ca_name() });
        }
        match list.next_update {
            Some(next) if next < now_secs && self.expired_crl_policy == ExpiredCrlPolicy::Reject => {
                Err(CertificateValidationError::UnusableCrl { ca: ca_name(), cause: CrlError::Expired(next) })
            }
            _ => Ok(()),
        }
    }
}

impl TrustedCa {
    /// Returns whether the CA's policy files allow it to certify `subject`.
    pub(crate) fn can_certify(&self, subject: &CertificateName) -> bool {
        self.rules.as_ref().is_none_or(|rules| policy::is_allowed(rules, subject))
    }
}
