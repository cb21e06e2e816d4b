//! Tracks the current state of a CA directory.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use arc_swap::ArcSwap;
use parking_lot::Mutex;
use rustls_pki_types::UnixTime;

use crate::authorities::{Authorities, EndedLists, Finding, Folder, Known};
use crate::time::seconds;

/// The installed CAs as of the last refresh of their directory.
#[derive(Debug)]
pub struct Trust {
    path: PathBuf,
    ended_lists: EndedLists,
    current: ArcSwap<Authorities>,
    /// The files seen by the last load. The lock is held during a refresh, so that an older state never replaces a
    /// newer one.
    read: Mutex<Folder>,
}

impl Trust {
    /// Loads the directory for the first time: see [`Authorities::load`]. The findings are available through
    /// [`Self::authorities`].
    ///
    /// # Errors
    /// When the directory cannot be listed.
    pub fn open(path: &Path, ended_lists: EndedLists, now: UnixTime) -> io::Result<Self> {
        let folder = Folder::look(path)?;
        let authorities = Authorities::read(&folder, ended_lists, now, &Known::default());
        Ok(Self {
            path: path.to_owned(),
            ended_lists,
            current: ArcSwap::from_pointee(authorities),
            read: Mutex::new(folder),
        })
    }

    /// Returns the current CAs. Call it once per request, so that the request sees a consistent state.
    #[must_use]
    pub fn authorities(&self) -> Arc<Authorities> {
        self.current.load_full()
    }

    /// Reloads the directory if a file has changed, or if something has expired or become valid. Intended to be called
    /// every few seconds from a task that may block. If nothing has changed, it only reads file metadata.
    ///
    /// Returns the new findings, or `None` if nothing was reloaded.
    ///
    /// # Errors
    /// When the directory cannot be listed. The previously loaded state remains in effect.
    pub fn refresh(&self, now: UnixTime) -> io::Result<Option<Vec<Finding>>> {
        let mut read = self.read.lock();
        let folder = Folder::look(&self.path)?;
        let old = self.authorities();
        if folder == *read && old.next_change.is_none_or(|at| seconds(now) <= at) {
            return Ok(None);
        }
        let new = Authorities::read(&folder, self.ended_lists, now, &old.known);
        let findings = new.findings().iter().filter(|finding| !old.findings().contains(finding)).cloned().collect();
        self.current.store(Arc::new(new));
        *read = folder;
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
    fn a_list_is_read_again_only_when_its_file_or_its_authority_changes() {
        let now = UnixTime::since_unix_epoch(Duration::from_secs(1_800_000_000));
        let folder = TempDir::new().unwrap();
        let copy = |from: &str, to: &str| {
            let new = folder.path().join("new~");
            fs::copy(format!("{DATA}/{from}"), &new).unwrap();
            fs::rename(new, folder.path().join(to)).unwrap();
        };
        copy("pki/ca.cert.pem", "ca.pem");
        copy("pki/crl-revokes-user2.pem", "ca.r0");
        let trust = Trust::open(folder.path(), EndedLists::Use, now).unwrap();
        let list = || trust.authorities().known.lists.values().next().cloned();
        let first = list().unwrap();

        copy("openssl/sha1-ca.pem", "other.pem");
        assert!(trust.refresh(now).unwrap().is_some());
        assert!(Arc::ptr_eq(&first, &list().unwrap()));

        copy("pki/crl-revokes-user2.pem", "ca.r0");
        assert!(trust.refresh(now).unwrap().is_some());
        assert!(!Arc::ptr_eq(&first, &list().unwrap()));

        fs::remove_file(folder.path().join("ca.pem")).unwrap();
        assert!(trust.refresh(now).unwrap().is_some());
        assert!(list().is_none(), "nobody is there whose signature it has");
    }
}
