//! The leader's periodic jobs. They run only when a step says so, so that steps also meet half-deleted objects.

use woad_authorization::review;
use woad_authorization::sweep::SweepCursor;
use woad_enrolment::account_expiry;
use woad_identity::Caller;
use woad_identity::clients::client::registration;
use woad_identity::events::outbox::{self, ClaimStatus, DeliveryOutcome, SenderProcess};
use woad_identity::lifecycle::erasure::{self, ErasureScan, ScanOutcome, StepOutcome};
use woad_identity::tokens::keys;
use woad_identity::users::group;
use woad_identity::users::user::{self, PurgeProgress};
use woad_test_realm::vo;

use super::World;
use crate::outcome::{StepResult, attempt};

static JOB: Caller = Caller::job("simulator");

impl World {
    pub(crate) fn run_jobs(&mut self) -> StepResult {
        self.finish_erasures()?;
        self.purge_deleted_objects()?;
        self.write_scheduled_events()?;
        self.expire_accounts_and_clients()?;
        self.advance_reviews()?;
        self.commit(|tx, realm| keys::apply_due_rotation(tx, &realm.key, &[], &JOB))?;
        self.deliver_emails(&DeliveryOutcome::Sent("250".into()))
    }

    pub(crate) fn deliver_emails(&mut self, outcome: &DeliveryOutcome) -> StepResult {
        let sender = SenderProcess { node: 1, process: 1 };
        for message in self.read(outbox::list_due).due {
            attempt(self.change(|tx, _| outbox::claim(tx, &message.key, &sender)))?;
            self.commit(|tx, _| outbox::record_outcome(tx, &message.key, &sender, ClaimStatus::Claimed, outcome))?;
        }
        Ok(())
    }

    fn finish_erasures(&mut self) -> StepResult {
        for key in self.read(erasure::list_in_progress) {
            let mut scan = ErasureScan::new(key.clone());
            loop {
                match self.read(|view| scan.scan_next(view)) {
                    ScanOutcome::Found(step) => {
                        while self.commit(|tx, _| erasure::apply_step(tx, &key, &step, &JOB))? == StepOutcome::Repeat {}
                    }
                    ScanOutcome::Continue => {}
                    ScanOutcome::ArchivedPart(_) => unreachable!("nothing is archived"),
                    ScanOutcome::Finished => break,
                }
            }
        }
        Ok(())
    }

    fn purge_deleted_objects(&mut self) -> StepResult {
        let realm = vo();
        for id in self.read(|view| user::list_being_deleted(view, &realm)) {
            while self.commit(|tx, _| user::purge_step(tx, &realm, id))? == PurgeProgress::More {}
        }
        for id in self.read(|view| group::list_being_removed(view, &realm)) {
            let mut cursor = Some(group::GroupPurgeCursor::default());
            while let Some(position) = cursor {
                cursor = self.commit(|tx, _| group::purge_step(tx, &realm, id, position))?;
            }
        }
        let mut cursor = Some(SweepCursor::default());
        while let Some(position) = cursor {
            cursor = self.commit(|tx, realm| position.step(tx, &realm.key))?;
        }
        Ok(())
    }

    pub(crate) fn write_scheduled_events(&mut self) -> StepResult {
        while self.read(|view| self.schedule.has_work(view, &vo())) {
            let cursor = self.schedule;
            self.schedule = self.commit(|tx, realm| cursor.step(tx, &realm.key, &JOB))?;
        }
        Ok(())
    }

    fn expire_accounts_and_clients(&mut self) -> StepResult {
        if self.query(account_expiry::is_enabled)? {
            for action in self.query(|view, realm| account_expiry::scan_users(view, realm, None, 100, &JOB))?.due {
                let random = self.random();
                attempt(self.change(|tx, realm| account_expiry::apply_action(tx, realm, &action, random, &JOB)))?;
            }
        }
        let unused = self.read(|view| registration::list_expired(view, &vo(), 10));
        self.commit(|tx, _| registration::expire(tx, &unused, &JOB)).map(drop)
    }

    pub(crate) fn advance_reviews(&mut self) -> StepResult {
        for key in self.read(|view| review::find_due(view, &vo())).due {
            let mut progress = None;
            while let Some(next) = self.commit(|tx, _| review::run_step(tx, &key, progress.as_ref(), &JOB))? {
                progress = Some(next);
            }
        }
        Ok(())
    }
}
