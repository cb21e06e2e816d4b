//! The plan of a restore, derived from the declarations in [`tables`](mod@crate::tables).

use raft_store_core::{AbortError, View};

use super::begin::{RestoreInfo, begin_incarnation, record_in_realm};
use super::deleted_realms::{self, DeletedRealm};
use super::reapply::reapply_revocation_with;
use super::restriction::{self, Restriction, StateComparison};
use super::revocation::Revocations;
use super::table_lifecycle::{RestoreAction, RestoreStep};
use crate::ids::RealmId;
use crate::realms::realm;
use crate::tables::LIFECYCLES;

/// Deadlines of one table that a restore holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HeldDeadlines {
    /// The number of records; `None` if they are not counted.
    pub count: Option<usize>,
    /// The effect on the records, and the command that lists them.
    pub description: &'static str,
}

/// Everything that a restore changes in the state at the restore point, and the restrictions that it reverts. Creating
/// a plan writes nothing.
pub struct RestorePlan {
    /// The revocations that are reapplied.
    pub revocations: Revocations,
    /// Changes after the restore point that restricted access and are not reapplied, grouped by table.
    pub reverted_restrictions: Vec<Restriction>,
    /// The deadlines that are held.
    pub held_deadlines: Vec<HeldDeadlines>,
    /// The names of the tables with records that are copied from the last state.
    pub kept_latest_tables: Vec<&'static str>,
    /// The names of the tables with records that the restore invalidates.
    pub invalidated_tables: Vec<&'static str>,
    /// The realms that are restored as deleted.
    pub deleted_realms: Vec<DeletedRealm>,
    /// The realms of which some audit events after the restore point have been archived or pruned.
    pub realms_with_missing_events: Vec<RealmId>,
    hold_steps: Vec<RestoreStep<'static>>,
}

impl RestorePlan {
    /// Compares the state at the restore point with the last one. Each must be viewed at its own time.
    ///
    /// # Errors
    /// When storage fails.
    pub fn new(restore_point: &View<'_>, last: &View<'_>, revocations: Revocations) -> Result<Self, AbortError> {
        let comparison = StateComparison::new(restore_point, last, &revocations)?;
        let mut reverted_restrictions = restriction::list_excluded(&comparison, &revocations)?;
        reverted_restrictions.extend(restriction::list_distrusted_credentials(&comparison, &revocations)?);
        reverted_restrictions.extend(revocations.histories.hidden_restrictions(&comparison, &revocations)?);
        reverted_restrictions.extend(restriction::list_removed_credentials(&comparison, &revocations)?);
        reverted_restrictions.extend(restriction::clients::list_credential_conflicts(&comparison, &revocations)?);
        let deleted_realms = deleted_realms::list_deleted(restore_point, last)?;
        reverted_restrictions.extend(deleted_realms.iter().filter_map(DeletedRealm::to_restriction));
        let mut held_deadlines = Vec::new();
        let mut kept_latest_tables = Vec::new();
        let mut invalidated_tables = Vec::new();
        let mut hold_steps = Vec::new();
        for table in LIFECYCLES {
            reverted_restrictions.extend(table.restrictions(&comparison)?);
            for action in table.on_restore() {
                match action {
                    RestoreAction::KeepLatest(_) if table.has_records(last, None)? => {
                        kept_latest_tables.push(table.name());
                    }
                    RestoreAction::End if table.has_records(restore_point, None)? => {
                        invalidated_tables.push(table.name());
                    }
                    RestoreAction::HoldOnRead(description) if table.has_records(restore_point, None)? => {
                        held_deadlines.push(HeldDeadlines { count: None, description });
                    }
                    RestoreAction::Hold(rule) => {
                        let hold_plan = (rule.plan)(&comparison)?;
                        held_deadlines.extend(
                            (hold_plan.count != 0).then_some(HeldDeadlines {
                                count: Some(hold_plan.count),
                                description: rule.description,
                            }),
                        );
                        reverted_restrictions.extend(hold_plan.restrictions);
                        hold_steps.extend(hold_plan.steps);
                    }
                    _ => {}
                }
            }
        }
        drop(comparison);
        let mut realms_with_missing_events = Vec::new();
        for intact in deleted_realms::list_intact(restore_point, last)? {
            if last.audit_base(intact.key.as_str())?.head.count > restore_point.audit_head(intact.key.as_str())?.count {
                realms_with_missing_events.push(intact.key);
            }
        }
        Ok(Self {
            revocations,
            reverted_restrictions,
            held_deadlines,
            kept_latest_tables,
            invalidated_tables,
            deleted_realms,
            realms_with_missing_events,
            hold_steps,
        })
    }

    /// Treats a realm as purged after the restore point, although the last state does not show that.
    pub fn assume_purged(&mut self, id: &RealmId) {
        let purged = DeletedRealm { id: id.clone(), was_purged: true };
        if !self.deleted_realms.contains(&purged) {
            self.deleted_realms.retain(|deleted| deleted.id != *id);
            self.reverted_restrictions.extend(purged.to_restriction());
            self.deleted_realms.push(purged);
        }
    }

    /// Returns the transactions of the restored cluster, in order. The cluster level must be
    /// [`ClusterLevel::RELEASE_0_4`](raft_store_core::ClusterLevel::RELEASE_0_4) or higher.
    ///
    /// # Errors
    /// When storage fails.
    pub fn steps<'a>(
        &'a self,
        restore_point: &View<'_>,
        last: &'a View<'a>,
        restored: &'a RestoreInfo,
    ) -> Result<Vec<RestoreStep<'a>>, AbortError> {
        let mut steps: Vec<RestoreStep<'a>> = vec![Box::new(|tx| begin_incarnation(tx, restored))];
        for realm in realm::list_recoverable(restore_point)? {
            steps.push(Box::new(move |tx| record_in_realm(tx, &realm.key, restored)));
        }
        for intact in deleted_realms::list_intact(restore_point, last)? {
            let latest = deleted_realms::find_in_last_state(last, &intact)?.and_then(|later| later.row.restore_mark);
            if let Some(latest) = latest.filter(|latest| Some(*latest) != intact.row.restore_mark) {
                steps.push(Box::new(move |tx| realm::keep_token_revisions(tx, &intact.key, latest)));
            }
        }
        for action in LIFECYCLES.iter().flat_map(|table| table.on_restore()) {
            if let RestoreAction::KeepLatest(planner) = action {
                steps.extend(planner(restore_point, last)?);
            }
        }
        for hold in &self.hold_steps {
            steps.push(Box::new(move |tx| hold(tx)));
        }
        // Revocations come last, so that they override any record that was copied or held.
        for revocation in self.revocations.iter() {
            let copies_credentials = !self.revocations.distrusted_credentials.contains(revocation);
            steps.push(Box::new(move |tx| reapply_revocation_with(tx, last, revocation, copies_credentials).map(drop)));
        }
        for deleted in &self.deleted_realms {
            steps.push(deleted.to_step(&restored.operator));
        }
        steps.extend(restriction::store_steps(restored.incarnation, &self.reverted_restrictions));
        Ok(steps)
    }
}
