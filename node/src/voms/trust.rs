//! The installed certificate authorities, kept up to date with their directory.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use arc_swap::ArcSwapOption;
use rustls::pki_types::UnixTime;
use woad_grid_certificates::{EndedLists, Trust};

/// The interval between checks of the directory. Only the files' timestamps are read, unless one has changed.
const LOOK: Duration = Duration::from_secs(5);

/// Loads the CA directory, and reloads it when it changes. The directory may be created after this node starts.
#[derive(Debug)]
pub struct Authorities {
    folder: PathBuf,
    trust: ArcSwapOption<Trust>,
}

impl Authorities {
    /// Creates the loader for a directory, without reading it yet.
    #[must_use]
    pub fn of(folder: PathBuf) -> Arc<Self> {
        Arc::new(Self { folder, trust: ArcSwapOption::empty() })
    }

    /// Returns the most recently loaded CAs, or `None` if the directory has never existed.
    #[must_use]
    pub fn newest(&self) -> Option<Arc<Trust>> {
        self.trust.load_full()
    }

    /// Keeps the CAs up to date. Runs indefinitely.
    pub async fn watch(self: Arc<Self>) {
        let mut told = false;
        loop {
            let this = Arc::clone(&self);
            // The files may be on a slow network file system, so never read them on a thread that serves requests.
            match tokio::task::spawn_blocking(move || this.look()).await {
                Ok(Ok(())) => told = false,
                Ok(Err(error)) => {
                    if !told {
                        tracing::warn!(folder = %self.folder.display(), %error, "cannot load the certificate authorities");
                    }
                    told = true;
                }
                Err(_) => return,
            }
            tokio::time::sleep(LOOK).await;
        }
    }

    fn look(&self) -> std::io::Result<()> {
        let findings = if let Some(trust) = self.newest() {
            trust.refresh(UnixTime::now())?.unwrap_or_default()
        } else {
            let trust = Trust::open(&self.folder, EndedLists::default(), UnixTime::now())?;
            let authorities = trust.authorities();
            tracing::info!(folder = %self.folder.display(), count = authorities.len(), "certificate authorities loaded");
            let findings = authorities.findings().to_vec();
            self.trust.store(Some(Arc::new(trust)));
            findings
        };
        for finding in findings {
            tracing::warn!(file = finding.file, "certificate authorities: {}", finding.text);
        }
        Ok(())
    }
}
