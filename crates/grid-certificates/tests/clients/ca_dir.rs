//! A temporary directory of installed CAs.

use std::fs;
use std::time::Duration;

use rustls_pki_types::{CertificateDer, UnixTime};
use tempfile::TempDir;
use woad_grid_certificates::{CaFinding, CertificateValidationError, ExpiredCrlPolicy, TrustedCas, ValidatedChain};

use crate::pki::CertificateHolder;

/// 15 January 2027, 8:00.
pub const NOW: UnixTime = seconds_after_now(0);

/// Returns the time `seconds` after [`NOW`].
pub const fn seconds_after_now(seconds: u64) -> UnixTime {
    UnixTime::since_unix_epoch(Duration::from_secs(1_800_000_000 + seconds))
}

pub struct TestCaDir(pub TempDir);

impl TestCaDir {
    /// Creates a directory with the certificates of these CAs, as `ca0.0`, `ca1.0` and so on.
    pub fn new(cas: &[&CertificateHolder]) -> Self {
        let ca_dir = Self(TempDir::new().unwrap());
        for (index, ca) in cas.iter().enumerate() {
            ca_dir.write(&format!("ca{index}.0"), &ca.der);
        }
        ca_dir
    }

    /// Replaces a file atomically, as packages and `fetch-crl` do.
    pub fn write(&self, file: &str, content: &[u8]) {
        let new = self.0.path().join("new~");
        fs::write(&new, content).unwrap();
        fs::rename(new, self.0.path().join(file)).unwrap();
    }

    pub fn load(&self) -> TrustedCas {
        TrustedCas::load(self.0.path(), ExpiredCrlPolicy::Reject, NOW).unwrap()
    }

    pub fn validate(&self, chain: &[&CertificateHolder]) -> Result<ValidatedChain, CertificateValidationError> {
        self.load().validate_client(&certificates(chain), NOW)
    }

    /// Returns the error message for a chain that must be rejected.
    pub fn rejection_message(&self, chain: &[&CertificateHolder]) -> String {
        self.validate(chain).unwrap_err().to_string()
    }

    /// Returns the findings, except those about missing revocation lists.
    pub fn findings(&self) -> Vec<String> {
        let is_other_finding = |finding: &&CaFinding| !finding.text.contains("has no revocation list:");
        self.load().findings().iter().filter(is_other_finding).map(ToString::to_string).collect()
    }
}

pub fn certificates(chain: &[&CertificateHolder]) -> Vec<CertificateDer<'static>> {
    chain.iter().map(|holder| holder.der.clone()).collect()
}
