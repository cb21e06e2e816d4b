//! Starts the VOMS listeners and the task that reloads their certificate.

use std::sync::Arc;

use tokio::task::JoinSet;

use super::RunError;
use super::listeners::{HttpsListeners, ListenerDependencies};
use crate::config::Config;
use crate::tls::{CertificateFiles, CertificateReloader};
use crate::voms::{VomsDependencies, VomsListeners};

/// The VOMS listeners and their background tasks.
pub(super) struct VomsServer {
    listeners: VomsListeners,
    /// Aborted when dropped.
    _watchers: JoinSet<()>,
}

impl VomsServer {
    /// Opens the listeners, if this node has a store and a certificate to serve.
    pub(super) fn start(
        config: &Config,
        shared: &ListenerDependencies,
        https: &HttpsListeners,
    ) -> Result<Option<Self>, RunError> {
        let Some(services) = shared.lifecycle.services() else { return Ok(None) };
        let mut watchers = JoinSet::new();
        let certificate = match (&config.voms.certificate, &config.voms.key, &https.certificate) {
            (Some(certificate), Some(key), _) => {
                let files = CertificateFiles { certificate: certificate.clone(), key: key.clone() };
                // The certificate is reloaded within a second of a change, so it needs no reload signal.
                let reloader = CertificateReloader::open(files, shared.metrics.voms_tls.clone(), Arc::default())?;
                watchers.spawn(Arc::clone(&reloader).watch());
                reloader
            }
            (_, _, Some(certificate)) => Arc::clone(certificate),
            // A proxy in front of this node terminates TLS, and VOMS clients could not prove possession of their keys
            // through it.
            _ => return Ok(None),
        };
        let listeners = VomsListeners::start(VomsDependencies {
            services: services.clone(),
            config: config.voms.clone(),
            certificate,
            ca_directory: Arc::clone(&shared.ca_directory),
            limiter: Arc::clone(&https.limiter),
            metrics: shared.metrics.voms.clone(),
        })?;
        Ok(Some(Self { listeners, _watchers: watchers }))
    }

    /// Returns when requests have finished or timed out.
    pub(super) async fn drain(self) {
        self.listeners.drain().await;
    }
}
