//! Checks whether there is enough disk space for an entry that the leader is about to append (store.md 17).

use std::collections::BTreeSet;
use std::sync::Arc;

use raft_store_core::cluster::DiskSpace;
use raft_store_core::growth::grows;
use raft_store_core::{TableId, wire};

use crate::cluster::Peers;
use crate::disk::DiskMonitor;
use crate::env::SharedEnv;

/// Tables with lower IDs are internal to the store: membership, keyring and join tokens.
const FIRST_FOREIGN_TABLE: u16 = 100;

/// Decides for the proposer whether the disks have room for an entry.
pub(crate) struct DiskAdmission {
    pub(crate) node: u64,
    pub(crate) space: Arc<DiskMonitor>,
    pub(crate) peers: Arc<Peers>,
    pub(crate) env: SharedEnv,
    /// Tables that accept new records even when the disk is nearly full.
    pub(crate) writable: BTreeSet<TableId>,
}

impl DiskAdmission {
    /// Returns whether the entry creates records while the leader's disk, or the disks of a majority of the voters, are
    /// nearly full.
    pub(crate) fn refuses(&self, entry: &wire::Entry, voters: &[u64]) -> bool {
        self.is_short(voters) && grows(entry, |table| table.0 < FIRST_FOREIGN_TABLE || self.writable.contains(&table))
    }

    fn is_short(&self, voters: &[u64]) -> bool {
        let own = self.space.seen().space;
        let now = self.env.boot();
        let short = voters.iter().filter(|voter| {
            let space = if **voter == self.node { Some(own) } else { self.peers.disk(**voter, now) };
            space.is_some_and(|space| space != DiskSpace::Ample)
        });
        own != DiskSpace::Ample || short.count() > voters.len() / 2
    }
}
