//! The installed certificate authorities, kept up to date with their directory.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwapOption;
use rustls::pki_types::UnixTime;
use woad_grid_certificates::{CaTrustStore, ExpiredCrlPolicy};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::voms::trust";

/// The interval between checks of the directory. Only the files' timestamps are read, unless one has changed.
const POLL_INTERVAL: Duration = Duration::from_secs(5);

/// Loads the CA directory, and reloads it when it changes. The directory may be created after this node starts.
#[derive(Debug)]
pub struct CaDirectory {
    path: PathBuf,
    trust_store: ArcSwapOption<CaTrustStore>,
}

impl CaDirectory {
    /// Creates the loader for a directory, without reading it yet.
    #[must_use]
    pub fn from_path(path: PathBuf) -> Arc<Self> {
        Arc::new(Self { path, trust_store: ArcSwapOption::empty() })
    }

    /// Returns the most recently loaded CAs, or `None` if the directory has never existed.
    #[must_use]
    pub fn current(&self) -> Option<Arc<CaTrustStore>> {
        self.trust_store.load_full()
    }

    /// Keeps the CAs up to date. Runs indefinitely. A missing directory is logged only if it `is_required`.
    pub async fn watch(self: Arc<Self>, is_required: bool) {
        let mut warned = false;
        loop {
            let this = Arc::clone(&self);
            // The files may be on a slow network file system, so never read them on a thread that serves requests.
            match tokio::task::spawn_blocking(move || this.refresh()).await {
                Ok(Ok(())) => warned = false,
                Ok(Err(error)) if !is_required && error.kind() == std::io::ErrorKind::NotFound => {}
                Ok(Err(error)) => {
                    if !warned {
                        tracing::warn!(target: LOG_TARGET, folder = %self.path.display(), %error, "cannot load the certificate authorities");
                    }
                    warned = true;
                }
                Err(_) => return,
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    fn refresh(&self) -> std::io::Result<()> {
        let findings = if let Some(trust) = self.current() {
            trust.refresh(UnixTime::now())?.unwrap_or_default()
        } else {
            let trust = CaTrustStore::open(&self.path, ExpiredCrlPolicy::default(), UnixTime::now())?;
            let authorities = trust.trusted_cas();
            tracing::info!(target: LOG_TARGET, folder = %self.path.display(), count = authorities.len(), "certificate authorities loaded");
            let findings = authorities.findings().to_vec();
            self.trust_store.store(Some(Arc::new(trust)));
            findings
        };
        for finding in findings {
            tracing::warn!(target: LOG_TARGET, file = finding.file, "certificate authorities: {}", finding.text);
        }
        Ok(())
    }
}
