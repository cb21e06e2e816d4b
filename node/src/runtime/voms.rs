//! Starts the VOMS listeners and the task that reloads their certificate.

use std::sync::Arc;

use tokio::task::JoinSet;

use super::RunError;
use super::listeners::{Https, Shared};
use crate::config::Config;
use crate::tls::{CertificateFiles, Reloader};
use crate::voms::{Listeners, Parts};

/// The VOMS listeners and their background tasks.
pub(super) struct Voms {
    listeners: Listeners,
    /// Aborted when dropped.
    _watches: JoinSet<()>,
}

impl Voms {
    /// Opens the listeners, if this node has a store and a certificate to serve.
    pub(super) fn start(config: &Config, shared: &Shared, https: &Https) -> Result<Option<Self>, RunError> {
        let Some(services) = shared.lifecycle.services() else { return Ok(None) };
        let mut watches = JoinSet::new();
        let certificate = match (&config.voms.certificate, &config.voms.key, &https.certificate) {
            (Some(certificate), Some(key), _) => {
                let files = CertificateFiles { certificate: certificate.clone(), key: key.clone() };
                // The certificate is reloaded within a second of a change, so it needs no reload signal.
                let reloader = Reloader::open(files, shared.metrics.voms_tls.clone(), Arc::default())?;
                watches.spawn(Arc::clone(&reloader).watch());
                reloader
            }
            (_, _, Some(certificate)) => Arc::clone(certificate),
            // A proxy in front of this node terminates TLS, and VOMS clients could not prove possession of their keys
            // through it.
            _ => return Ok(None),
        };
        let listeners = Listeners::start(Parts {
            services: services.clone(),
            config: config.voms.clone(),
            certificate,
            authorities: Arc::clone(&shared.authorities),
            door: Arc::clone(&https.door),
            metrics: shared.metrics.voms.clone(),
        })?;
        Ok(Some(Self { listeners, _watches: watches }))
    }

    /// Returns when requests have finished or timed out.
    pub(super) async fn drain(self) {
        self.listeners.drain().await;
    }
}
