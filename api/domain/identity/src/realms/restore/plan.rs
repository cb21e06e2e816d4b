//! The plan of a restore, derived from the declarations in [`tables`](mod@crate::tables).

use raft_store_core::{Abort, View};

use super::begin::{Restored, begin_life, record_in_realm};
use super::lifecycle::{RestoreAction, RestoreStep};
use super::repeat::repeat_with;
use super::restriction::{self, Comparison, Restriction};
use super::withdrawal::Withdrawals;
use crate::realm;
use crate::tables::LIFECYCLES;

/// Deadlines of one table that a restore holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HeldDeadlines {
    /// The number of records; `None` if they are not counted.
    pub count: Option<usize>,
    /// The effect on the records, and the command that lists them.
    pub text: &'static str,
}

/// Everything that a restore changes in the state at the restore point, and the restrictions that it reverts. Creating
/// a plan writes nothing.
pub struct RestorePlan {
    /// The revocations that are repeated.
    pub withdrawals: Withdrawals,
    /// Changes after the restore point that narrowed access and are not repeated, grouped by table.
    pub reverted: Vec<Restriction>,
    /// The deadlines that are held.
    pub held: Vec<HeldDeadlines>,
    /// The names of the tables with records that are copied from the last state.
    pub kept_latest: Vec<&'static str>,
    /// The names of the tables with records that the restore invalidates.
    pub ended: Vec<&'static str>,
    hold_steps: Vec<RestoreStep<'static>>,
}

impl RestorePlan {
    /// Compares the state at the restore point with the last one. Each must be viewed at its own time.
    ///
    /// # Errors
    /// When storage fails.
    pub fn new(past: &View<'_>, last: &View<'_>, withdrawals: Withdrawals) -> Result<Self, Abort> {
        let comparison = Comparison::new(past, last, &withdrawals)?;
        let mut reverted = restriction::left_out(&comparison, &withdrawals)?;
        reverted.extend(restriction::distrusted_credentials(&comparison, &withdrawals)?);
        reverted.extend(withdrawals.histories.hidden_restrictions(&comparison, &withdrawals)?);
        reverted.extend(restriction::removed_credentials(&comparison, &withdrawals)?);
        let (mut held, mut kept_latest, mut ended, mut hold_steps) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
        for table in LIFECYCLES {
            reverted.extend(table.restrictions(&comparison)?);
            for action in table.on_restore() {
                match action {
                    RestoreAction::KeepLatest(_) if table.has_records(last, None)? => kept_latest.push(table.name()),
                    RestoreAction::End if table.has_records(past, None)? => ended.push(table.name()),
                    RestoreAction::HoldOnRead(text) if table.has_records(past, None)? => {
                        held.push(HeldDeadlines { count: None, text });
                    }
                    RestoreAction::Hold(rule) => {
                        let holds = (rule.plan)(&comparison)?;
                        held.extend(
                            (holds.count != 0).then_some(HeldDeadlines { count: Some(holds.count), text: rule.text }),
                        );
                        reverted.extend(holds.listed);
                        hold_steps.extend(holds.steps);
                    }
                    _ => {}
                }
            }
        }
        drop(comparison);
        Ok(Self { withdrawals, reverted, held, kept_latest, ended, hold_steps })
    }

    /// Returns the transactions of the restored cluster, in order. The cluster level must be
    /// [`Level::RELEASE_0_4`](raft_store_core::Level::RELEASE_0_4) or higher.
    ///
    /// # Errors
    /// When storage fails.
    pub fn steps<'a>(
        &'a self,
        past: &View<'_>,
        last: &'a View<'a>,
        restored: &'a Restored,
    ) -> Result<Vec<RestoreStep<'a>>, Abort> {
        let mut steps: Vec<RestoreStep<'a>> = vec![Box::new(|tx| begin_life(tx, restored))];
        for realm in realm::list(past)? {
            steps.push(Box::new(move |tx| record_in_realm(tx, &realm.key, restored)));
        }
        for action in LIFECYCLES.iter().flat_map(|table| table.on_restore()) {
            if let RestoreAction::KeepLatest(planner) = action {
                steps.extend(planner(past, last)?);
            }
        }
        for hold in &self.hold_steps {
            steps.push(Box::new(move |tx| hold(tx)));
        }
        // Revocations come last, so that they override any record that was copied or held.
        for withdrawal in self.withdrawals.iter() {
            let copies_credentials = !self.withdrawals.distrusted.contains(withdrawal);
            steps.push(Box::new(move |tx| repeat_with(tx, last, withdrawal, copies_credentials).map(drop)));
        }
        steps.extend(restriction::store_steps(restored.life, &self.reverted));
        Ok(steps)
    }
}
