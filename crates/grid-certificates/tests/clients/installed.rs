//! A temporary directory of installed CAs.

use std::fs;
use std::time::Duration;

use rustls_pki_types::{CertificateDer, UnixTime};
use tempfile::TempDir;
use woad_grid_certificates::{Authorities, EndedLists, Finding, Presented, Refused};

use crate::pki::Holder;

/// 15 January 2027, 8:00.
pub const NOW: UnixTime = at(0);

/// Returns the time `seconds` after [`NOW`].
pub const fn at(seconds: u64) -> UnixTime {
    UnixTime::since_unix_epoch(Duration::from_secs(1_800_000_000 + seconds))
}

pub struct Installed(pub TempDir);

impl Installed {
    /// Creates a directory with the certificates of these CAs, as `ca0.0`, `ca1.0` and so on.
    pub fn new(authorities: &[&Holder]) -> Self {
        let installed = Self(TempDir::new().unwrap());
        for (place, authority) in authorities.iter().enumerate() {
            installed.write(&format!("ca{place}.0"), &authority.der);
        }
        installed
    }

    /// Replaces a file atomically, as packages and `fetch-crl` do.
    pub fn write(&self, file: &str, content: &[u8]) {
        let new = self.0.path().join("new~");
        fs::write(&new, content).unwrap();
        fs::rename(new, self.0.path().join(file)).unwrap();
    }

    pub fn load(&self) -> Authorities {
        Authorities::load(self.0.path(), EndedLists::Refuse, NOW).unwrap()
    }

    pub fn judge(&self, chain: &[&Holder]) -> Result<Presented, Refused> {
        self.load().judge(&certificates(chain), NOW)
    }

    /// Returns the error message for a chain that must be rejected.
    pub fn refusal(&self, chain: &[&Holder]) -> String {
        self.judge(chain).unwrap_err().to_string()
    }

    /// Returns the findings, except those about missing revocation lists.
    pub fn findings(&self) -> Vec<String> {
        let missing = |finding: &&Finding| !finding.text.contains("has no revocation list:");
        self.load().findings().iter().filter(missing).map(ToString::to_string).collect()
    }
}

pub fn certificates(chain: &[&Holder]) -> Vec<CertificateDer<'static>> {
    chain.iter().map(|one| one.der.clone()).collect()
}
