//! The status that each peer reported last.

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;
use raft_store_core::Level;
use raft_store_core::cluster::DiskSpace;
use raft_store_core::health::SILENT_AFTER;

/// What a peer said last.
#[derive(Clone)]
pub(crate) struct Heard {
    /// When, in boot time of this node.
    pub(super) at: Duration,
    pub(crate) disk: DiskSpace,
    /// The highest cluster level that it understands.
    pub(crate) supports: Level,
    pub(crate) version: String,
    /// Where it is, by its own word. An older version says nothing.
    pub(crate) address: String,
}

impl Heard {
    pub(super) fn new(at: Duration, disk: u32, supports: u32, version: &str, address: &str) -> Self {
        Self {
            at,
            disk: disk_space(disk),
            supports: Level(supports),
            version: version.to_owned(),
            address: address.to_owned(),
        }
    }
}

/// What each peer said last.
#[derive(Default)]
pub(crate) struct Peers(Mutex<BTreeMap<u64, Heard>>);

impl Peers {
    pub(super) fn note(&self, node: u64, heard: Heard) {
        self.0.lock().insert(node, heard);
    }

    /// What a peer said, if that was lately.
    pub(crate) fn lately(&self, node: u64, now: Duration) -> Option<Heard> {
        self.0.lock().get(&node).filter(|heard| now.saturating_sub(heard.at) < SILENT_AFTER).cloned()
    }

    /// What a peer has said since then.
    pub(crate) fn since(&self, node: u64, then: Duration) -> Option<Heard> {
        self.0.lock().get(&node).filter(|heard| heard.at >= then).cloned()
    }

    /// How much room a peer's disk has, if it was heard lately.
    pub(crate) fn disk(&self, node: u64, now: Duration) -> Option<DiskSpace> {
        Some(self.lately(node, now)?.disk)
    }
}

/// A state that a newer version has added counts as worse than all known ones.
pub(super) fn disk_space(number: u32) -> DiskSpace {
    let known = usize::try_from(number).ok().and_then(|number| DiskSpace::ALL.get(number));
    known.copied().unwrap_or(DiskSpace::Exhausted)
}
