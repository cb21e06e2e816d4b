//! Takes a node out of service permanently when its state is wrong or cannot be read.

use std::collections::BTreeSet;
use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::Mutex;

use crate::disk::Database;

/// The meta record that stores the reason, so that the quarantine survives a restart.
const META_KEY: &str = "quarantine";
/// The remedy shown to the operator.
pub(crate) const REJOIN_HINT: &str = "stop this node, remove it with `woadctl cluster remove` on another node, empty its \
    data directory, and let it join again as a new node";

/// Whether this node is quarantined, and which nodes the latest round found to have diverged.
#[derive(Default)]
pub(crate) struct Quarantine {
    active: AtomicBool,
    reason: Mutex<Option<String>>,
    diverged: Mutex<BTreeSet<u64>>,
}

impl Quarantine {
    /// Loads the quarantine state from the database.
    pub(crate) fn open(database: &Database) -> io::Result<Arc<Self>> {
        let this = Self::default();
        if let Some(reason) = database.meta(META_KEY)? {
            let reason = String::from_utf8_lossy(&reason).into_owned();
            tracing::error!(%reason, "this node was quarantined earlier and stays out of service: {REJOIN_HINT}");
            this.set(reason);
        }
        Ok(Arc::new(this))
    }

    fn set(&self, reason: String) {
        *self.reason.lock() = Some(reason);
        self.active.store(true, Ordering::SeqCst);
    }

    /// Quarantines this node. This takes effect in this process even if the reason cannot be stored.
    pub(crate) fn enter(&self, database: &Database, reason: &str) {
        tracing::error!(%reason, "this node is quarantined and leaves service: {REJOIN_HINT}");
        self.set(reason.to_owned());
        if let Err(error) = database.set_meta(META_KEY, reason.as_bytes()) {
            tracing::error!(%error, "failed to store the reason for this node's quarantine");
        }
    }

    /// Returns whether this node is quarantined.
    pub(crate) fn is_active(&self) -> bool {
        self.active.load(Ordering::SeqCst)
    }

    /// Returns the reason for the quarantine, if any.
    pub(crate) fn reason(&self) -> Option<String> {
        self.reason.lock().clone()
    }

    /// Records the nodes that the latest round found to have diverged.
    pub(super) fn set_diverged(&self, nodes: BTreeSet<u64>) {
        *self.diverged.lock() = nodes;
    }

    /// Returns whether a node is known here to have diverged, and therefore must not lead.
    pub(crate) fn is_diverged(&self, node: u64) -> bool {
        self.diverged.lock().contains(&node)
    }
}
