//! Counts rejected callers of the peer port, for the audit log.

use std::collections::BTreeMap;
use std::net::IpAddr;

use parking_lot::Mutex;
use raft_store_core::cluster::RejectedPeer;

/// Maximum number of combinations of kind and IP address that are counted separately. Beyond that, the address is
/// omitted.
const MAX_ENTRIES: usize = 64;

/// The rejections since they were last taken.
#[derive(Debug, Default)]
pub(crate) struct RejectedPeerCounter(Mutex<BTreeMap<(&'static str, Option<IpAddr>), u64>>);

impl RejectedPeerCounter {
    /// The caller had no certificate of this cluster, or the handshake failed.
    pub(crate) const HANDSHAKE: &'static str = "handshake";
    /// The caller is a node of another cluster, such as the one that this cluster was restored from.
    pub(crate) const OTHER_CLUSTER: &'static str = raft_store_core::cluster::OTHER_CLUSTER;
    /// There were too many connections.
    pub(crate) const TOO_MANY: &'static str = "too_many";
    /// The caller is a removed node.
    pub(crate) const REMOVED: &'static str = "removed";
    /// The caller tried to join without a valid token.
    pub(crate) const JOIN: &'static str = "join";

    pub(crate) fn record(&self, kind: &'static str, from: Option<IpAddr>) {
        let mut counts = self.0.lock();
        let from = if counts.len() < MAX_ENTRIES || counts.contains_key(&(kind, from)) { from } else { None };
        *counts.entry((kind, from)).or_default() += 1;
    }

    pub(crate) fn take(&self) -> Vec<RejectedPeer> {
        let counts = std::mem::take(&mut *self.0.lock());
        counts.into_iter().map(|((kind, from), count)| RejectedPeer { kind, ip: from, count }).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn flood_uses_bounded_memory_and_is_counted_in_full() {
        let counter = RejectedPeerCounter::default();
        for index in 0..1_000_u32 {
            counter.record(RejectedPeerCounter::HANDSHAKE, Some(IpAddr::from(index.to_be_bytes())));
        }
        let drained_counts = counter.take();
        assert_eq!(drained_counts.len(), MAX_ENTRIES + 1);
        assert_eq!(drained_counts.iter().map(|counter| counter.count).sum::<u64>(), 1_000);
        assert!(counter.take().is_empty());
    }
}
