//! Tracks the current state of a CA directory.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use arc_swap::ArcSwap;
use parking_lot::Mutex;
use rustls_pki_types::UnixTime;

use crate::time::to_seconds;
use crate::trusted_cas::{CaDirectory, CaFinding, ExpiredCrlPolicy, LastGoodFiles, TrustedCas};

/// The installed CAs as of the last refresh of their directory.
#[derive(Debug)]
pub struct CaTrustStore {
    path: PathBuf,
    expired_crl_policy: ExpiredCrlPolicy,
    current: ArcSwap<TrustedCas>,
    /// The files seen by the last load. The lock is held during a refresh, so that an older state never replaces a
    /// newer one.
    last_scan: Mutex<CaDirectory>,
}

impl CaTrustStore {
    /// Loads the directory for the first time: see [`TrustedCas::load`]. The findings are available through
    /// [`Self::trusted_cas`].
    ///
    /// # Errors
    /// When the directory cannot be listed.
    pub fn open(path: &Path, expired_crl_policy: ExpiredCrlPolicy, now: UnixTime) -> io::Result<Self> {
        let dir = CaDirectory::scan(path)?;
        let cas = TrustedCas::from_directory(&dir, expired_crl_policy, now, &LastGoodFiles::default());
        Ok(Self {
            path: path.to_owned(),
            expired_crl_policy,
            current: ArcSwap::from_pointee(cas),
            last_scan: Mutex::new(dir),
        })
    }

    /// Returns the current CAs. Call it once per request, so that the request sees a consistent state.
    #[must_use]
    pub fn trusted_cas(&self) -> Arc<TrustedCas> {
        self.current.load_full()
    }

    /// Reloads the directory if a file has changed, or if something has expired or become valid. Intended to be called
    /// every few seconds from a task that may block. If nothing has changed, it only reads file metadata.
    ///
    /// Returns the new findings, or `None` if nothing was reloaded.
    ///
    /// # Errors
    /// When the directory cannot be listed. The previously loaded state remains in effect.
    pub fn refresh(&self, now: UnixTime) -> io::Result<Option<Vec<CaFinding>>> {
        let mut last_scan = self.last_scan.lock();
        let dir = CaDirectory::scan(&self.path)?;
        let old = self.trusted_cas();
        if dir == *last_scan && old.next_change.is_none_or(|timestamp| to_seconds(now) <= timestamp) {
            return Ok(None);
        }
        let new = TrustedCas::from_directory(&dir, self.expired_crl_policy, now, &old.last_good);
        let findings = new.findings().iter().filter(|finding| !old.findings().contains(finding)).cloned().collect();
        self.current.store(Arc::new(new));
        *last_scan = dir;
        Ok(Some(findings))
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::time::Duration;

    use tempfile::TempDir;

    use super::*;

    const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/voms");

    #[test]
    fn crl_is_reloaded_only_when_its_file_or_its_ca_changes() {
        let now = UnixTime::since_unix_epoch(Duration::from_hours(500_000));
        let dir = TempDir::new().unwrap();
        let copy = |from: &str, to: &str| {
            let new = dir.path().join("new~");
            fs::copy(format!("{DATA}/{from}"), &new).unwrap();
            fs::rename(new, dir.path().join(to)).unwrap();
        };
        copy("pki/ca.cert.pem", "ca.pem");
        copy("pki/crl-revokes-user2.pem", "ca.r0");
        let trust = CaTrustStore::open(dir.path(), ExpiredCrlPolicy::Use, now).unwrap();
        let loaded_crl = || trust.trusted_cas().last_good.crls.values().next().cloned();
        let first = loaded_crl().unwrap();

        copy("openssl/sha1-ca.pem", "other.pem");
        assert!(trust.refresh(now).unwrap().is_some());
        assert!(Arc::ptr_eq(&first, &loaded_crl().unwrap()));

        copy("pki/crl-revokes-user2.pem", "ca.r0");
        assert!(trust.refresh(now).unwrap().is_some());
        assert!(!Arc::ptr_eq(&first, &loaded_crl().unwrap()));

        fs::remove_file(dir.path().join("ca.pem")).unwrap();
        assert!(trust.refresh(now).unwrap().is_some());
        assert!(loaded_crl().is_none(), "no trusted CA signed it");
    }
}
