//! The status that each peer reported last.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;
use raft_store_core::ClusterLevel;
use raft_store_core::cluster::DiskSpace;
use raft_store_core::health::SILENCE_TIMEOUT;

/// The information that a peer last reported.
#[derive(Clone)]
pub(crate) struct PeerHello {
    /// When it was received, in this node's boot time.
    pub(super) received_at: Duration,
    pub(crate) disk: DiskSpace,
    /// The highest cluster level that the peer supports.
    pub(crate) supported_level: ClusterLevel,
    pub(crate) version: String,
    /// The address that the peer reports for itself. Empty for an older version.
    pub(crate) address: String,
}

impl PeerHello {
    pub(super) fn new(received_time: Duration, disk: u32, supports: u32, version: &str, address: &str) -> Self {
        Self {
            received_at: received_time,
            disk: disk_space(disk),
            supported_level: ClusterLevel(supports),
            version: version.to_owned(),
            address: address.to_owned(),
        }
    }
}

/// The latest information from each peer.
#[derive(Default)]
pub(crate) struct PeerDirectory(Mutex<BTreeMap<u64, PeerHello>>);

impl PeerDirectory {
    pub(super) fn record(&self, node: u64, hello: PeerHello) {
        self.0.lock().insert(node, hello);
    }

    /// Returns a peer's information, if it was received recently.
    pub(crate) fn get_recent(&self, node: u64, now: Duration) -> Option<PeerHello> {
        self.0.lock().get(&node).filter(|heard| now.saturating_sub(heard.received_at) < SILENCE_TIMEOUT).cloned()
    }

    /// Returns a peer's information, if it was received at or after the given boot time.
    pub(crate) fn get_since(&self, node: u64, since: Duration) -> Option<PeerHello> {
        self.0.lock().get(&node).filter(|heard| heard.received_at >= since).cloned()
    }

    /// Returns a peer's disk state, if the peer was heard from recently.
    pub(crate) fn disk(&self, node: u64, now: Duration) -> Option<DiskSpace> {
        Some(self.get_recent(node, now)?.disk)
    }
}

/// Decodes a disk state. A state added by a newer version is treated as the worst known state.
pub(super) fn disk_space(number: u32) -> DiskSpace {
    let disk_space = usize::try_from(number).ok().and_then(|number| DiskSpace::ALL.get(number));
    disk_space.copied().unwrap_or(DiskSpace::Exhausted)
}
