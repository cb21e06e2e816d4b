//! An in-memory replica.

use raft_store_core::apply::{AppliedEntry, ApplyPosition, FatalApplyError, Overlay, apply};
use raft_store_core::memory::MemoryKv;
use raft_store_core::outcomes::Outcomes;
use raft_store_core::{Keyspace, Kv, Revision, wire};

pub(crate) struct Replica {
    pub(crate) kv: MemoryKv,
    outcomes: Outcomes,
    pub(crate) position: ApplyPosition,
}

impl Replica {
    pub(crate) fn new() -> Self {
        Self::open(MemoryKv::default())
    }

    /// Opens a replica as a starting node does, reading everything from the stored state.
    pub(crate) fn open(kv: MemoryKv) -> Self {
        let snapshot = kv.snapshot();
        let outcomes = Outcomes::load(&snapshot).expect("the applied outcomes must be readable");
        let position = ApplyPosition::read(&snapshot).expect("the applied outcomes must be readable");
        Self { kv, outcomes, position }
    }

    pub(crate) fn restart(self) -> Self {
        Self::open(self.kv)
    }

    /// Applies entries in one batch.
    pub(crate) fn apply(&mut self, entries: &[wire::TxEntry]) -> Result<Vec<AppliedEntry>, FatalApplyError> {
        let snapshot = self.kv.snapshot();
        let mut overlay = Overlay::new(&snapshot);
        let mut out = Vec::new();
        for entry in entries {
            let index = Revision(self.position.applied.0 + 1);
            out.push(apply(&mut overlay, &mut self.outcomes, &mut self.position, index, entry)?);
        }
        overlay.push(self.position.to_write_op());
        let batch = overlay.into_batch();
        drop(snapshot);
        self.kv.write(batch)?;
        Ok(out)
    }

    pub(crate) fn dump(&self) -> Vec<(Keyspace, Vec<u8>, Vec<u8>)> {
        self.kv.dump()
    }
}
