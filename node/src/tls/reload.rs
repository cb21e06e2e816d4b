//! The served certificate, which is reloaded when its files change.

use std::fs;
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwap;
use parking_lot::Mutex;
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use tokio::sync::Notify;

use super::pem::{self, Loaded, PemError};
use crate::config::read_bounded;
use crate::metrics::TlsMetrics;

/// The interval between checks of the files: short enough for a renewal script, at negligible cost.
const POLL: Duration = Duration::from_secs(1);

/// The paths of a certificate and its key.
#[derive(Clone, Debug)]
pub struct CertificateFiles {
    /// The certificate chain, in PEM.
    pub certificate: PathBuf,
    /// The private key, in PEM.
    pub key: PathBuf,
}

/// An error in loading the certificate files.
#[derive(Debug, thiserror::Error)]
pub enum ReloadError {
    /// A file cannot be read.
    #[error("{}: {source}", path.display())]
    Read {
        /// The path of the file.
        path: PathBuf,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// The certificate or the key is invalid.
    #[error("{} {}", .0.key(), .0)]
    Pem(#[from] PemError),
}

/// Identifies a version of a file, even if it was renamed into place or its modification time was preserved.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Version {
    inode: u64,
    size: u64,
    modified: (i64, i64),
    changed: (i64, i64),
}

/// Holds the served certificate. An unusable change is logged once and counted, and the previous certificate stays in
/// use.
#[derive(Debug)]
pub struct Reloader {
    files: CertificateFiles,
    served: ArcSwap<CertifiedKey>,
    seen: Mutex<[Option<Version>; 2]>,
    now: Arc<Notify>,
    metrics: TlsMetrics,
}

impl Reloader {
    /// Reads the files for the first time. Notifying `now` reloads them without waiting for the next check (SIGHUP).
    ///
    /// # Errors
    /// When the files cannot be read or are invalid.
    pub fn open(files: CertificateFiles, metrics: TlsMetrics, now: Arc<Notify>) -> Result<Arc<Self>, ReloadError> {
        let seen = versions(&files);
        let loaded = read(&files)?;
        metrics.certificate_not_after.set(loaded.not_after);
        Ok(Arc::new(Self { files, served: ArcSwap::new(loaded.key), seen: Mutex::new(seen), now, metrics }))
    }

    /// Checks the files every second, and whenever a reload is signalled. Runs indefinitely.
    pub async fn watch(self: Arc<Self>) {
        loop {
            // `Err` means that the interval elapsed. A signal reloads the files even if they appear unchanged.
            let told = tokio::time::timeout(POLL, self.now.notified()).await.is_ok();
            let this = Arc::clone(&self);
            // The files may be on a slow network file system, so never read them on a thread that serves requests.
            if tokio::task::spawn_blocking(move || this.look(told)).await.is_err() {
                return;
            }
        }
    }

    fn look(&self, told: bool) {
        let versions = versions(&self.files);
        let mut seen = self.seen.lock();
        if *seen == versions && !told {
            return;
        }
        *seen = versions;
        match read(&self.files) {
            Ok(loaded) => {
                self.served.store(loaded.key);
                self.metrics.certificate_not_after.set(loaded.not_after);
                self.metrics.reloads.with_label_values(&["ok"]).inc();
                tracing::info!(not_after = loaded.not_after, "certificate reloaded");
            }
            Err(error) => {
                self.metrics.reloads.with_label_values(&["failed"]).inc();
                tracing::error!(%error, "failed to reload the certificate; the previous one stays in use");
            }
        }
    }
}

impl ResolvesServerCert for Reloader {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.served.load_full())
    }
}

fn read(files: &CertificateFiles) -> Result<Loaded, ReloadError> {
    let bytes = |path: &Path| read_bounded(path).map_err(|source| ReloadError::Read { path: path.to_owned(), source });
    Ok(pem::certified_key(&bytes(&files.certificate)?, &bytes(&files.key)?)?)
}

fn versions(files: &CertificateFiles) -> [Option<Version>; 2] {
    [&files.certificate, &files.key].map(|path| {
        let meta = fs::metadata(path).ok()?;
        Some(Version {
            inode: meta.ino(),
            size: meta.size(),
            modified: (meta.mtime(), meta.mtime_nsec()),
            changed: (meta.ctime(), meta.ctime_nsec()),
        })
    })
}
