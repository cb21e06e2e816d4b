//! Findings and status of the installed CAs, for operators.

use std::fmt;

use rustls_pki_types::UnixTime;

use super::{Authorities, Authority, Revocation};
use crate::time::unix_time;

/// A problem with a file in the CA directory.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Finding {
    /// The file name, without its extension if the finding concerns all files of a CA.
    pub file: String,
    /// The problem and its consequence.
    pub text: String,
}

/// The status of a CA, for metrics and listings.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AuthorityReport {
    /// The CA's name in slash format, safe for logs.
    pub name: String,
    /// The last second in which the CA's certificate is valid.
    pub ends: UnixTime,
    /// The status of the CA's revocation list.
    pub revocation: ListReport,
}

/// The status of a CA's revocation list.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ListReport {
    /// There is no list, so certificates that the CA has revoked are accepted.
    Missing,
    /// The list cannot be used, so the CA's certificates are rejected.
    Unusable,
    /// The list is in use.
    Present {
        /// The time by which a newer list is due, if the list specifies one.
        next: Option<UnixTime>,
    },
}

impl Authorities {
    /// Returns the number of usable CAs.
    #[must_use]
    pub fn len(&self) -> usize {
        self.all.len()
    }

    /// Returns whether there are no CAs, in which case all clients are rejected.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.all.is_empty()
    }

    /// Returns the problems found when the directory was loaded, sorted by file.
    #[must_use]
    pub fn findings(&self) -> &[Finding] {
        &self.findings
    }

    /// Returns the status of every CA, in file order.
    pub fn reports(&self) -> impl Iterator<Item = AuthorityReport> {
        self.all.iter().map(Authority::report)
    }
}

impl Authority {
    fn report(&self) -> AuthorityReport {
        let revocation = match &self.revocation {
            Revocation::Unknown => ListReport::Missing,
            Revocation::Unusable(_) => ListReport::Unusable,
            Revocation::List(list) => ListReport::Present { next: list.next.map(unix_time) },
        };
        let name = self.certificate.subject.to_string();
        AuthorityReport { name, ends: unix_time(self.certificate.valid.1), revocation }
    }
}

impl fmt::Display for Finding {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.file, self.text)
    }
}
