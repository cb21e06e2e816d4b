//! Checks whether there is enough disk space for an entry that the leader is about to append (docs/internals/store.md,
//! rule 17).

use std::collections::BTreeSet;
use std::sync::Arc;

use raft_store_core::cluster::DiskSpace;
use raft_store_core::disk_full::creates_records;
use raft_store_core::{TableId, wire};

use crate::cluster::PeerDirectory;
use crate::disk::DiskMonitor;
use crate::env::SharedEnv;

/// Tables with lower IDs are internal to the store: membership, keyring and join tokens.
const FIRST_DOMAIN_TABLE: u16 = 100;

/// Decides for the proposer whether the disks have room for an entry.
pub(crate) struct DiskAdmission {
    pub(crate) node: u64,
    pub(crate) disk_monitor: Arc<DiskMonitor>,
    pub(crate) peers: Arc<PeerDirectory>,
    pub(crate) env: SharedEnv,
    /// Tables that accept new records even when the disk is nearly full.
    pub(crate) exempt_tables: BTreeSet<TableId>,
}

impl DiskAdmission {
    /// Returns whether the entry creates records while the leader's disk, or the disks of a majority of the voters, are
    /// nearly full.
    pub(crate) fn should_reject(&self, entry: &wire::TxEntry, voters: &[u64]) -> bool {
        self.is_disk_low(voters)
            && creates_records(entry, |table| table.0 < FIRST_DOMAIN_TABLE || self.exempt_tables.contains(&table))
    }

    fn is_disk_low(&self, voters: &[u64]) -> bool {
        let local_space = self.disk_monitor.usage().space;
        let now = self.env.boot_time();
        let low_voters = voters.iter().filter(|voter| {
            let space = if **voter == self.node { Some(local_space) } else { self.peers.disk(**voter, now) };
            space.is_some_and(|space| space != DiskSpace::Ample)
        });
        local_space != DiskSpace::Ample || low_voters.count() > voters.len() / 2
    }
}
