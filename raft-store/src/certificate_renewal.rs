//! A node renews its own peer certificate, using its own copy of the CA (docs/internals/store.md, rule 22).
//!
//! At startup it does so before it listens or calls any peer, so that a node, or a whole cluster, that was down for
//! longer than the certificate lifetime recovers without help. While running it checks once a second, so that renewal
//! succeeds as soon as an operator has fixed the cause of a failure.

use std::sync::Arc;

use parking_lot::Mutex;
use raft_store_core::{DAY_MS, Timestamp, View};

use crate::cluster::NodeFiles;
use crate::env::SharedEnv;
use crate::machine::SharedState;
use crate::trust::{CaPin, KeyringSealer, NodeIdentity, NodeKey, PeerAddress, PeerIdentity, PeerTls, ca, rotation};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "raft_store::renewal";

/// The remaining lifetimes at which a failed renewal is logged, with increasing severity.
const WARNING_THRESHOLDS_MS: [u64; 4] = [30 * DAY_MS, 14 * DAY_MS, 3 * DAY_MS, 0];

/// The reason a node's certificate could not be renewed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum RenewalError {
    /// The state has no trusted CA yet, or it cannot be read.
    #[error("this node does not trust the CA in its own state")]
    NoTrustedCa,
    /// The CA's key is sealed, and this node has no cluster key or the wrong one.
    #[error("this node is sealed: it cannot decrypt the CA's key")]
    Sealed,
    /// The key or certificate could not be generated or stored.
    #[error("{0}")]
    Failed(String),
}

fn renewal_error(error: &impl std::fmt::Display) -> RenewalError {
    RenewalError::Failed(error.to_string())
}

/// Renews the certificate of one node.
pub(crate) struct CertificateRenewer {
    pub(crate) shared: Arc<SharedState>,
    pub(crate) sealer: Arc<KeyringSealer>,
    pub(crate) files: NodeFiles,
    pub(crate) env: SharedEnv,
    pub(crate) peer_identity: PeerIdentity,
    pub(crate) address: PeerAddress,
    pub(crate) lifetime_ms: u64,
}

impl CertificateRenewer {
    /// Returns this node's wall-clock time.
    pub(crate) fn wall_time(&self) -> Timestamp {
        Timestamp(u64::try_from(self.env.wall_ms()).unwrap_or_default())
    }

    /// Generates an identity for one-off calls if the stored certificate is due for renewal. Nothing is stored.
    pub(crate) fn temporary_identity(&self, current: &NodeIdentity) -> Option<NodeIdentity> {
        let now = self.wall_time();
        if current.is_renewal_due(now) { self.generate_identity(now).ok() } else { None }
    }

    /// Generates a new key, issues its certificate from this node's copy of the CA, and stores both in the data
    /// directory.
    pub(crate) fn issue(&self, now: Timestamp) -> Result<NodeIdentity, RenewalError> {
        let identity = self.generate_identity(now)?;
        self.files.store_identity(&identity).map_err(|error| renewal_error(&error))?;
        Ok(identity)
    }

    fn generate_identity(&self, now: Timestamp) -> Result<NodeIdentity, RenewalError> {
        let cluster_ca = {
            let kv = self.shared.view().map_err(|error| renewal_error(&error))?;
            let view =
                View::open(&kv, &*self.sealer, self.shared.clock.now()).map_err(|_| RenewalError::NoTrustedCa)?;
            if self.sealer.is_sealed() {
                return Err(RenewalError::Sealed);
            }
            rotation::load_issuing_ca(&view).map_err(|_| RenewalError::Sealed)?.ok_or(RenewalError::NoTrustedCa)?
        };
        // A replica that is catching up passes through CAs that are no longer trusted.
        let trusted = self.files.load_cas().map_err(|error| renewal_error(&error))?;
        if !trusted.iter().any(|trusted_ca| CaPin::from_certificate(trusted_ca) == Some(cluster_ca.pin())) {
            return Err(RenewalError::NoTrustedCa);
        }
        let key = NodeKey::generate().map_err(|error| renewal_error(&error))?;
        let certificate = cluster_ca
            .issue(&ca::CertificateRequest {
                csr: &key.create_csr().map_err(|error| renewal_error(&error))?,
                node: self.peer_identity,
                address: &self.address,
                now,
                serial: self.env.random_id(),
                lifetime_ms: self.lifetime_ms,
            })
            .map_err(|error| renewal_error(&error))?;
        let chain = vec![certificate, cluster_ca.certificate().clone()];
        NodeIdentity::new(key, chain).map_err(|error| renewal_error(&error))
    }
}

/// A node's certificate and key, which are renewed before they expire.
pub(crate) struct PeerCredentials {
    pub(crate) tls: Arc<PeerTls>,
    pub(crate) renewer: CertificateRenewer,
    /// How many of the thresholds in [`WARNING_THRESHOLDS_MS`] have been logged for the current certificate.
    pub(crate) warning_stage: Mutex<usize>,
}

impl PeerCredentials {
    /// Checks the certificate once, and renews it if due. A certificate that was placed in the data directory by hand
    /// is also picked up.
    pub(crate) fn renew_if_due(&self, now: Timestamp) {
        let current = match self.renewer.files.load_identity() {
            Ok(current) => current,
            Err(error) => return self.log_failure(now, &renewal_error(&error)),
        };
        match current {
            Some(current) if !current.is_renewal_due(now) => {
                *self.warning_stage.lock() = 0;
                if current.not_after() != self.tls.certificate_expiry()
                    && let Err(error) = self.tls.replace_identity(&current)
                {
                    tracing::error!(target: LOG_TARGET, %error, "the peer certificate in the data directory is not usable");
                }
            }
            _ => match self.renew(now) {
                Ok(()) => {
                    *self.warning_stage.lock() = 0;
                    let expires_ms = self.tls.certificate_expiry().0;
                    tracing::info!(target: LOG_TARGET, expires_ms, "the peer certificate was renewed");
                }
                Err(error) => self.log_failure(now, &error),
            },
        }
    }

    /// Issues a new certificate and starts presenting it.
    pub(crate) fn renew(&self, now: Timestamp) -> Result<(), RenewalError> {
        let renewed = self.renewer.issue(now)?;
        self.tls.replace_identity(&renewed).map_err(|error| renewal_error(&error))
    }

    /// Logs a failed renewal, once per threshold in [`WARNING_THRESHOLDS_MS`] rather than on every check.
    fn log_failure(&self, now: Timestamp, error: &RenewalError) {
        let remaining_ms = self.tls.certificate_expiry().0.saturating_sub(now.0);
        let stage = WARNING_THRESHOLDS_MS.iter().filter(|threshold_ms| remaining_ms <= **threshold_ms).count();
        let mut logged_stage = self.warning_stage.lock();
        if stage <= *logged_stage {
            return;
        }
        *logged_stage = stage;
        let days = remaining_ms / DAY_MS;
        if remaining_ms == 0 {
            tracing::error!(target: LOG_TARGET, %error, "the peer certificate has expired and was not renewed: no other node can be reached");
        } else if stage == WARNING_THRESHOLDS_MS.len() - 1 {
            tracing::error!(target: LOG_TARGET, %error, days, "the peer certificate is about to expire and was not renewed");
        } else {
            tracing::warn!(target: LOG_TARGET, %error, days, "the peer certificate was not renewed");
        }
    }
}
