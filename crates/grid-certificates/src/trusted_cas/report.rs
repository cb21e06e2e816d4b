//! Findings and status of the installed CAs, for operators.

use std::fmt;

use rustls_pki_types::UnixTime;

use super::{RevocationState, TrustedCa, TrustedCas};
use crate::time::to_unix_time;

/// A problem with a file in the CA directory.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct CaFinding {
    /// The file name, without its extension if the finding concerns all files of a CA.
    pub file: String,
    /// The problem and its consequence.
    pub text: String,
}

/// The status of a CA, for metrics and listings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CaReport {
    /// The CA's name in slash format, safe for logs.
    pub name: String,
    /// The last second in which the CA's certificate is valid.
    pub not_after: UnixTime,
    /// The status of the CA's revocation list.
    pub revocation: CrlStatus,
}

/// The status of a CA's revocation list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CrlStatus {
    /// There is no list, so certificates that the CA has revoked are accepted.
    Missing,
    /// The list cannot be used, so the CA's certificates are rejected.
    Unusable,
    /// The list is in use.
    Present {
        /// The time by which a newer list is due, if the list specifies one.
        next_update: Option<UnixTime>,
    },
}

impl TrustedCas {
    /// Returns the number of usable CAs.
    #[must_use]
    pub fn len(&self) -> usize {
        self.cas.len()
    }

    /// Returns whether there are no CAs, in which case all clients are rejected.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.cas.is_empty()
    }

    /// Returns the problems found when the directory was loaded, sorted by file.
    #[must_use]
    pub fn findings(&self) -> &[CaFinding] {
        &self.findings
    }

    /// Returns the status of every CA, in file order.
    pub fn reports(&self) -> impl Iterator<Item = CaReport> {
        self.cas.iter().map(TrustedCa::to_report)
    }
}

impl TrustedCa {
    fn to_report(&self) -> CaReport {
        let revocation = match &self.revocation {
            RevocationState::Missing => CrlStatus::Missing,
            RevocationState::Unusable(_) => CrlStatus::Unusable,
            RevocationState::List(list) => CrlStatus::Present { next_update: list.next_update.map(to_unix_time) },
        };
        let name = self.certificate.subject.to_string();
        CaReport { name, not_after: to_unix_time(self.certificate.validity.1), revocation }
    }
}

impl fmt::Display for CaFinding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.file, self.text)
    }
}
