//! Restores an earlier state, as `woad restore` does.

use raft_store_core::memory::MemoryStore;
use raft_store_core::{Read as _, Revision, TxDecision, View};
use woad_identity::restore::{self, IncarnationTag, RestoreInfo, RestorePlan, Restriction};

use super::{World, operator};
use crate::outcome::StepResult;

/// The position of the incarnation number in a revision.
const INCARNATION_SHIFT: u32 = 44;

impl World {
    /// Restores a snapshot with the current state as the last known one, and returns the restrictions that it reverts.
    pub(crate) fn restore(&mut self, backup: &MemoryStore) -> StepResult<Vec<Restriction>> {
        let last = self.store.clone();
        let incarnation = restore::incarnation_of(self.revision()) + 1;
        self.switch_store(backup.fork(Revision(incarnation << INCARNATION_SHIFT)));
        let mut run_plan = |point: &View<'_>, last: &View<'_>| {
            let info = RestoreInfo {
                incarnation,
                tag: IncarnationTag::generate(|bytes| bytes.fill(incarnation.to_le_bytes()[0])),
                restored_revision: point.revision(),
                restore_point_time: point.now(),
                backup: "backup".into(),
                keeps_sessions: false,
                excluded_authors: Vec::new(),
                operator: operator(),
            };
            let plan = RestorePlan::new(point, last, restore::revocations_since(point, last)?)?;
            let result = plan
                .steps(point, last, &info)?
                .iter()
                .try_for_each(|step| self.commit(|tx, _| step(tx).map(TxDecision::Commit)));
            Ok(result.map(|()| plan.reverted_restrictions))
        };
        backup.with_view(|point| Ok(last.with_view(|last| run_plan(point, last))))??
    }
}
