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

use super::pem::{self, LoadedCertificate, PemError};
use crate::config::read_bounded;
use crate::metrics::TlsMetrics;

/// The interval between checks of the files: short enough for a renewal script, at negligible cost.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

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
pub enum CertificateLoadError {
    /// A file cannot be read.
    #[error("{}: {source}", path.display())]
    Read {
        /// The path of the file.
        path: PathBuf,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// The certificate or the key is invalid.
    #[error("{} {}", .0.config_key(), .0)]
    Pem(#[from] PemError),
}

/// Identifies a version of a file, even if it was renamed into place or its modification time was preserved.
#[derive(Clone, Debug, PartialEq, Eq)]
struct FileVersion {
    inode: u64,
    size: u64,
    modified: (i64, i64),
    changed: (i64, i64),
}

/// Holds the served certificate. An unusable change is logged once and counted, and the previous certificate stays in
/// use.
#[derive(Debug)]
pub struct CertificateReloader {
    files: CertificateFiles,
    served_certificate: ArcSwap<CertifiedKey>,
    last_versions: Mutex<[Option<FileVersion>; 2]>,
    reload_signal: Arc<Notify>,
    metrics: TlsMetrics,
}

impl CertificateReloader {
    /// Reads the files for the first time. Notifying `reload_signal` reloads them without waiting for the next check
    /// (SIGHUP).
    ///
    /// # Errors
    /// When the files cannot be read or are invalid.
    pub fn open(
        files: CertificateFiles,
        metrics: TlsMetrics,
        reload_signal: Arc<Notify>,
    ) -> Result<Arc<Self>, CertificateLoadError> {
        let last_versions = file_versions(&files);
        let loaded = load_certificate(&files)?;
        metrics.certificate_not_after.set(loaded.not_after);
        Ok(Arc::new(Self {
            files,
            served_certificate: ArcSwap::new(loaded.key),
            last_versions: Mutex::new(last_versions),
            reload_signal,
            metrics,
        }))
    }

    /// Checks the files every second, and whenever a reload is signalled. Runs indefinitely.
    pub async fn watch(self: Arc<Self>) {
        loop {
            // `Err` means that the interval elapsed. A signal reloads the files even if they appear unchanged.
            let force = tokio::time::timeout(POLL_INTERVAL, self.reload_signal.notified()).await.is_ok();
            let this = Arc::clone(&self);
            // The files may be on a slow network file system, so never read them on a thread that serves requests.
            if tokio::task::spawn_blocking(move || this.reload_if_changed(force)).await.is_err() {
                return;
            }
        }
    }

    fn reload_if_changed(&self, force: bool) {
        let versions = file_versions(&self.files);
        let mut last_versions = self.last_versions.lock();
        if *last_versions == versions && !force {
            return;
        }
        *last_versions = versions;
        match load_certificate(&self.files) {
            Ok(loaded) => {
                self.served_certificate.store(loaded.key);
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

impl ResolvesServerCert for CertificateReloader {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.served_certificate.load_full())
    }
}

fn load_certificate(files: &CertificateFiles) -> Result<LoadedCertificate, CertificateLoadError> {
    let read_file =
        |path: &Path| read_bounded(path).map_err(|source| CertificateLoadError::Read { path: path.to_owned(), source });
    Ok(pem::parse_certified_key(&read_file(&files.certificate)?, &read_file(&files.key)?)?)
}

fn file_versions(files: &CertificateFiles) -> [Option<FileVersion>; 2] {
    [&files.certificate, &files.key].map(|path| {
        let meta = fs::metadata(path).ok()?;
        Some(FileVersion {
            inode: meta.ino(),
            size: meta.size(),
            modified: (meta.mtime(), meta.mtime_nsec()),
            changed: (meta.ctime(), meta.ctime_nsec()),
        })
    })
}
