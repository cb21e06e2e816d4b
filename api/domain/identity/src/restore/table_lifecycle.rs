//! The declaration of what a restore, a scrubbed copy and `woadctl backup extract` do to a table. Each table is
//! declared in [`tables`](mod@crate::tables).

use raft_store_core::{AbortError, IndexId, IndexSet, Key as _, SetId, SetList, Table, TableId, Tx, View};

use super::diff::{self, RowChange};
use super::hold_deadlines::HoldRule;
use super::keep_latest;
use super::restriction::{AccessReduction, Restriction, StateComparison};
use super::scrub::{self, Rewriter};
use super::single_realm::rule::{TableTransfer, TransferRule};
use crate::ids::RealmId;
use crate::tables::PersonalData;

/// A transaction of the restored cluster.
pub type RestoreStep<'a> = Box<dyn Fn(&mut Tx<'_>) -> Result<(), AbortError> + 'a>;

/// A function that returns the steps that copy records from the last state (second argument) into the state at the
/// restore point (first argument).
pub(crate) type LatestPlanner = for<'a> fn(&View<'_>, &'a View<'a>) -> Result<Vec<RestoreStep<'a>>, AbortError>;

/// A function that describes how a record's change after the restore point restricted access. It returns `None` if the
/// change did not restrict access, or if the restore reapplies it.
pub(crate) type Comparator<T> = fn(&StateComparison<'_>, &RowChange<T>) -> Result<Option<AccessReduction>, AbortError>;

/// An action of a restore on a table. Unless an action says otherwise, records are as they were at the restore point.
pub(crate) enum OnRestore<T: Table> {
    /// Records are only rolled back. Use this only for tables whose changes never revoke access.
    RollBack,
    /// Audit events that revoked access are reapplied; `revocation_kind.rs` lists them.
    Reapply,
    /// Changes that restricted access and are not reapplied are listed for the operator.
    List(Comparator<T>),
    /// Records that were written after the restore point are copied from the last state. Keys must begin with the
    /// realm.
    KeepLatest,
    /// Like [`Self::KeepLatest`], with a function that selects or adapts the records.
    KeepLatestBy(LatestPlanner),
    /// Deadlines are rewritten so that they do not act on changes that the restore has lost.
    Hold(HoldRule),
    /// Deadlines are held by the code that reads the table, which checks for a restore. The text explains this to the
    /// operator.
    HoldOnRead(&'static str),
    /// Records are invalidated by the code that reads the table, which rejects those from before a restore.
    End,
    /// The rule by which the records are then carried into a running cluster, if only their realm is restored. It is
    /// needed if their meaning depends on a revision.
    Transfer(TransferRule<T>),
}

/// The action of `woad restore --scrub` on a table.
pub(crate) enum OnScrub<T: Table> {
    /// Copied unchanged. Only for tables without personal data, free text or secrets.
    Keep,
    /// Copied after this function has rewritten each record.
    Rewrite(Rewriter<T>),
    /// Not copied; the copy generates its own records.
    Renew,
    /// Not copied.
    Omit,
}

/// The action of `woadctl backup extract` on a table.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum OnExtract {
    /// The records of the extracted users and groups are written.
    Written,
    /// The table has records of users, and perhaps of groups, that are not written. The command always reports the
    /// table.
    OmittedForUsers,
    /// The table has records of groups that are not written. The command reports the table when it extracts a group.
    OmittedForGroups,
    /// The table has no records that belong to a user or a group.
    Unrelated,
}

/// [`OnScrub`] without the table's type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ScrubAction {
    Keep,
    Rewrite,
    Renew,
    Omit,
}

impl ScrubAction {
    pub(crate) const fn is_copied(self) -> bool {
        matches!(self, Self::Keep | Self::Rewrite)
    }
}

/// [`OnRestore`] without the table's type.
#[derive(Clone, Copy)]
pub(crate) enum RestoreAction {
    RollBack,
    KeepLatest(LatestPlanner),
    Hold(HoldRule),
    HoldOnRead(&'static str),
    End,
}

/// The lifecycle declaration of table `T`.
pub(crate) struct Lifecycle<T: Table> {
    restore: &'static [OnRestore<T>],
    scrub: OnScrub<T>,
    extract: OnExtract,
}

impl<T: Table> Lifecycle<T> {
    /// Creates a declaration. This is evaluated at compile time, so an inconsistent declaration does not compile.
    pub(crate) const fn new(
        user_data: PersonalData,
        restore: &'static [OnRestore<T>],
        scrub: OnScrub<T>,
        extract: OnExtract,
    ) -> Self {
        assert!(
            !matches!(user_data, PersonalData::UserRecord | PersonalData::Purged(..))
                || matches!(extract, OnExtract::Written | OnExtract::OmittedForUsers),
            "an extract must write the records of a user, or report the table as omitted"
        );
        Self { restore, scrub, extract }
    }
}

/// A [`Lifecycle`] of any table.
pub(crate) trait TableLifecycle {
    fn id(&self) -> TableId;
    fn name(&self) -> &'static str;
    fn indexes(&self) -> &'static [IndexId];
    fn sets(&self) -> &'static [SetId];
    fn on_restore(&self) -> Vec<RestoreAction>;
    fn transfer(&self) -> Box<dyn TableTransfer>;
    fn on_scrub(&self) -> ScrubAction;
    fn on_extract(&self) -> OnExtract;
    /// Returns whether the table has a live record, in one realm or in any.
    fn has_records(&self, view: &View<'_>, realm: Option<&RealmId>) -> Result<bool, AbortError>;
    /// Returns the changes that [`OnRestore::List`] finds.
    fn restrictions(&self, comparison: &StateComparison<'_>) -> Result<Vec<Restriction>, AbortError>;
    /// Returns the steps of [`OnScrub::Rewrite`], and the number of records that they rewrite.
    fn scrub_steps(&self, view: &View<'_>) -> Result<(Vec<RestoreStep<'static>>, u64), AbortError>;
}

impl<T: Table> TableLifecycle for Lifecycle<T> {
    fn id(&self) -> TableId {
        T::ID
    }

    fn name(&self) -> &'static str {
        T::NAME
    }

    fn indexes(&self) -> &'static [IndexId] {
        <T::Indexes as IndexSet<T>>::IDS
    }

    fn sets(&self) -> &'static [SetId] {
        <T::Sets as SetList<T>>::IDS
    }

    fn on_restore(&self) -> Vec<RestoreAction> {
        let to_restore_action = |action: &OnRestore<T>| match action {
            OnRestore::RollBack | OnRestore::Reapply | OnRestore::List(_) | OnRestore::Transfer(_) => {
                RestoreAction::RollBack
            }
            OnRestore::KeepLatest => RestoreAction::KeepLatest(keep_latest::copy_records::<T>),
            OnRestore::KeepLatestBy(planner) => RestoreAction::KeepLatest(*planner),
            OnRestore::Hold(rule) => RestoreAction::Hold(*rule),
            OnRestore::HoldOnRead(text) => RestoreAction::HoldOnRead(text),
            OnRestore::End => RestoreAction::End,
        };
        self.restore.iter().map(to_restore_action).collect()
    }

    fn transfer(&self) -> Box<dyn TableTransfer> {
        let is_ended = self.restore.iter().any(|action| matches!(action, OnRestore::End));
        let declared = self.restore.iter().find_map(|action| match action {
            OnRestore::Transfer(rule) => Some(*rule),
            _ => None,
        });
        Box::new(declared.unwrap_or(if is_ended { TransferRule::OMIT } else { TransferRule::COPY }))
    }

    fn on_scrub(&self) -> ScrubAction {
        match self.scrub {
            OnScrub::Keep => ScrubAction::Keep,
            OnScrub::Rewrite(_) => ScrubAction::Rewrite,
            OnScrub::Renew => ScrubAction::Renew,
            OnScrub::Omit => ScrubAction::Omit,
        }
    }

    fn on_extract(&self) -> OnExtract {
        self.extract
    }

    fn has_records(&self, view: &View<'_>, realm: Option<&RealmId>) -> Result<bool, AbortError> {
        let first = match realm {
            Some(realm) => view.scan::<T>(realm, None, 1)?,
            None => view.scan::<T>(&(), None, 1)?,
        };
        Ok(!first.is_empty())
    }

    fn restrictions(&self, comparison: &StateComparison<'_>) -> Result<Vec<Restriction>, AbortError> {
        let mut restrictions = Vec::new();
        for action in self.restore {
            let OnRestore::List(comparator) = action else { continue };
            diff::for_each_change::<T>(comparison.restore_point, comparison.last_state, |change| {
                if let Some(reduction) = comparator(comparison, &change)? {
                    let realm = diff::realm_of(&change.key.to_bytes());
                    restrictions.extend(comparison.build_restriction(realm.as_ref(), T::NAME, reduction)?);
                }
                Ok(())
            })?;
        }
        Ok(restrictions)
    }

    fn scrub_steps(&self, view: &View<'_>) -> Result<(Vec<RestoreStep<'static>>, u64), AbortError> {
        match self.scrub {
            OnScrub::Rewrite(rewriter) => scrub::rewrite_steps::<T>(view, rewriter),
            _ => Ok((Vec::new(), 0)),
        }
    }
}
