//! Fatal errors, which take a node out of service until it restarts. Only the first one is kept.

use std::fmt::Display;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use tokio::sync::watch;

use crate::disk::Sentinel;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "raft_store::fault";

/// How long to wait for a fatal error to be recorded in the sentinel.
const SENTINEL_WRITE_TIMEOUT: Duration = Duration::from_secs(1);

/// The reason this process no longer serves requests. After it, the node acknowledges nothing new.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum FatalError {
    /// A file is corrupt. This is recorded in the sentinel, so that the data is never served again.
    #[error("{0}")]
    Damaged(String),
    /// The cluster knows that this node has lost data that it once had. This is also recorded in the sentinel.
    #[error("{0}")]
    DataLost(String),
    /// The disk is failing, full, read-only or unresponsive. The data may be intact, so a restart may help.
    #[error("disk failure: {0}")]
    Disk(String),
    /// A committed entry cannot be applied. A restart would reach the same entry.
    #[error("cannot apply a committed entry: {0}")]
    Apply(String),
    /// Raft has stopped by itself.
    #[error("raft has stopped: {0}")]
    Raft(String),
}

impl FatalError {
    /// Classifies RocksDB's error from a failed read or write.
    pub(crate) fn from_storage_error(error: &impl Display) -> Self {
        let text = error.to_string();
        if text.contains("Corruption") { Self::Damaged(text) } else { Self::Disk(text) }
    }

    /// Returns whether the node must rejoin the cluster as a new node.
    #[must_use]
    pub const fn requires_rejoin(&self) -> bool {
        matches!(self, Self::Damaged(_) | Self::DataLost(_))
    }

    /// Returns whether the process keeps running, not ready, so that it can report the problem.
    #[must_use]
    pub const fn keeps_process_running(&self) -> bool {
        matches!(self, Self::DataLost(_))
    }
}

/// Receives fatal errors and notifies the tasks that wait for one.
pub(crate) struct FatalErrorSink {
    first_error: watch::Sender<Option<FatalError>>,
    /// Whether the error has been recorded in the sentinel, or does not need to be.
    persisted: watch::Sender<bool>,
    sentinel: OnceLock<Arc<Sentinel>>,
}

impl Default for FatalErrorSink {
    fn default() -> Self {
        Self { first_error: watch::Sender::new(None), persisted: watch::Sender::new(false), sentinel: OnceLock::new() }
    }
}

impl FatalErrorSink {
    /// Sets the sentinel that records the errors that must survive a restart.
    pub(crate) fn set_sentinel(&self, sentinel: Arc<Sentinel>) {
        // Set once, when the node is assembled.
        let _ = self.sentinel.set(sentinel);
    }

    /// Reports a fatal error. The first one takes the node out of service; later ones are its consequences.
    pub(crate) fn report(&self, fatal_error: FatalError) {
        let is_first = self.first_error.send_if_modified(|first| {
            let is_first = first.is_none();
            if is_first {
                *first = Some(fatal_error.clone());
            }
            is_first
        });
        if !is_first {
            return;
        }
        tracing::error!(target: LOG_TARGET, fault = %fatal_error, "this node has stopped serving requests");
        let persisted = self.persisted.clone();
        let Some(sentinel) = self.sentinel.get().filter(|_| fatal_error.requires_rejoin()).cloned() else {
            persisted.send_replace(true);
            return;
        };
        // Uses a dedicated thread, because the disk may hang and the caller can be on any thread.
        let spawned = std::thread::Builder::new().name("fault".to_owned()).spawn(move || {
            if let Err(error) = sentinel.record_fatal_error(&fatal_error.to_string()) {
                tracing::error!(target: LOG_TARGET, %error, "failed to record the fatal error in the sentinel");
            }
            persisted.send_replace(true);
        });
        if let Err(error) = spawned {
            tracing::error!(target: LOG_TARGET, %error, "failed to record the fatal error in the sentinel");
        }
    }

    /// Reports a RocksDB error.
    pub(crate) fn report_storage_error(&self, error: &impl Display) {
        self.report(FatalError::from_storage_error(error));
    }

    /// Reports corruption found in a checkpoint, which shares its files with the database. Other errors affect only the
    /// transfer.
    pub(crate) fn report_checkpoint_error(&self, error: &impl Display) {
        let fatal_error = FatalError::from_storage_error(error);
        if matches!(fatal_error, FatalError::Damaged(_)) {
            self.report(fatal_error);
        }
    }

    /// Returns the first fatal error, if any.
    pub(crate) fn first(&self) -> Option<FatalError> {
        self.first_error.borrow().clone()
    }

    /// Waits for a fatal error, and then briefly for it to be recorded in the sentinel.
    pub(crate) async fn wait(&self) -> FatalError {
        let error = self.wait_for_first().await;
        let mut persisted = self.persisted.subscribe();
        // If the disk hangs, nothing is recorded, and the same error is detected again later.
        let _ = tokio::time::timeout(SENTINEL_WRITE_TIMEOUT, persisted.wait_for(|persisted| *persisted)).await;
        error
    }

    async fn wait_for_first(&self) -> FatalError {
        let mut receiver = self.first_error.subscribe();
        loop {
            if let Some(error) = receiver.borrow_and_update().clone() {
                return error;
            }
            // The sender belongs to `self`, which outlives this call.
            let _ = receiver.changed().await;
        }
    }
}
