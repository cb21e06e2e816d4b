//! Restores an earlier state, as `woad restore` does.

use raft_store_core::memory::MemoryStore;
use raft_store_core::{Read as _, Revision, Timestamp, TxDecision, View};
use woad_identity::events::audit;
use woad_identity::realms::realm::SETTLE_MS;
use woad_identity::realms::realm_data::RemovalCursor;
use woad_identity::restore::single_realm::{self, RealmExporter, RealmManifest, RealmRestoreProgress, SourceStates};
use woad_identity::restore::{self, IncarnationTag, RestoreInfo, RestorePlan, Restriction};
use woad_test_realm::vo;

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

    /// Restores only the realm, as `woad restore --realm` does, and returns the restrictions that it reverts.
    pub(crate) fn restore_realm(&mut self, backup: &MemoryStore) -> StepResult<Vec<Restriction>> {
        let mut rehearsal = self.fork();
        let listed = rehearsal.restore(backup)?;
        self.import_realm([backup, &rehearsal.store, &self.snapshot()], false)?;
        Ok(listed)
    }

    /// Moves the realm into a new cluster, as `woad restore --realm --move` does.
    pub(crate) fn move_realm(&mut self) -> StepResult {
        let source = self.snapshot();
        let events_read = self.events_read;
        self.switch_store(MemoryStore::new(Timestamp(self.now()), woad_http::tables()));
        self.events_read = events_read;
        // Without this key, a pruned audit chain could not be imported.
        let key = audit::generate_key(&[7; 8]).unwrap();
        self.store.run(|tx| audit::store_key(tx, &key))?;
        self.import_realm([&source; 3], true)
    }

    fn import_realm(&mut self, [point, restored, last]: [&MemoryStore; 3], is_move: bool) -> StepResult {
        let (realm, caller) = (vo(), operator());
        let id = format!("{:032x}", u128::from_be_bytes(self.random()));
        self.store.run(|tx| single_realm::begin_restore(tx, &realm, &id, !is_move, &caller))?.unwrap();
        let mut numbers = 0..;
        let mut upload = |batch: &[u8]| {
            let number = numbers.next().unwrap();
            self.store.run(|tx| single_realm::upload_batch(tx, &realm, &id, number, batch, &caller)).unwrap().unwrap();
            Ok(())
        };
        let mut export = |point: &View<'_>, restored: &View<'_>, last: &View<'_>| {
            let mut exporter =
                RealmExporter::begin(&realm, SourceStates::new(&realm, point, restored, last)?, &mut upload)?;
            if is_move {
                exporter.write_audit_log(|_| unreachable!("nothing is archived"))?;
            }
            exporter.finish()
        };
        let manifest = point.with_view(|point| {
            Ok(restored.with_view(|restored| Ok(last.with_view(|last| export(point, restored, last)))))
        })???;
        let manifest = RealmManifest { is_move, ..manifest }.to_bytes();
        self.store.run(|tx| single_realm::commit_restore(tx, &realm, &id, &manifest, &caller))?.unwrap();
        if !is_move {
            self.advance_clock(SETTLE_MS);
        }
        let mut progress = RealmRestoreProgress::More(RemovalCursor::default());
        while let RealmRestoreProgress::More(cursor) = progress {
            progress = self.store.run(|tx| single_realm::run_restore_step(tx, &realm, &cursor, &[], &caller))?;
        }
        assert_eq!(progress, RealmRestoreProgress::Done);
        self.journal.has_changed = true;
        Ok(())
    }
}
