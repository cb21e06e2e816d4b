//! Removes everything that is stored under a realm's ID, in bounded steps: records with their index entries, the
//! epochs of their sets, markers and the audit chain.

use raft_store_core::{AbortError, AuditChain, Key, RemovalPosition, SetId, SetList, Table, Tx};

use crate::ids::RealmId;
use crate::tables::{MARKER_IDS, REALM_PURGES};

/// The action of a realm's purge on a table whose key does not begin with a [`RealmId`], or on the table of realms.
#[derive(Clone, Copy, Debug)]
pub(crate) enum OnRealmPurge {
    /// The key begins with the realm's ID as a string, which is empty for the cluster. The realm's records are removed.
    ByRealmName,
    /// The records belong to the cluster, and stay.
    ClusterData,
    /// The realm's own record, which is removed after everything else.
    RealmRecord,
}

/// Deletes the next batch of a realm's records from one table, and returns their number.
pub type DeleteRecordsFn = fn(&mut Tx<'_>, &RealmId, &mut RemovalPosition) -> Result<usize, AbortError>;

/// The removal of a realm's data from one table.
#[derive(Clone, Copy)]
pub(crate) struct TablePurge {
    delete_next: Option<DeleteRecordsFn>,
    sets: &'static [SetId],
    are_sets_partitioned: &'static [bool],
}

impl TablePurge {
    /// Creates a table's entry. This is evaluated at compile time, so a missing declaration does not compile.
    pub(crate) const fn for_table<T: Table>(declared: &[OnRealmPurge]) -> Self {
        assert!(
            <T::Key as Key>::IS_PARTITIONED || !declared.is_empty(),
            "a table whose key does not begin with a realm must declare what a realm's purge does to it"
        );
        Self {
            delete_next: match declared {
                [OnRealmPurge::ClusterData | OnRealmPurge::RealmRecord] => None,
                _ => Some(delete_records::<T>),
            },
            sets: <T::Sets as SetList<T>>::IDS,
            are_sets_partitioned: <T::Sets as SetList<T>>::ARE_PARTITIONED,
        }
    }

    /// Returns whether the table's records belong to realms. The table of realms does not count.
    pub(crate) const fn holds_realm_data(&self) -> bool {
        self.delete_next.is_some()
    }

    fn realm_sets(&self) -> impl Iterator<Item = SetId> + use<> {
        self.sets
            .iter()
            .zip(self.are_sets_partitioned)
            .filter(|(_, is_partitioned)| **is_partitioned)
            .map(|(id, _)| *id)
    }
}

/// The [`DeleteRecordsFn`] of a table whose key begins with the realm's ID.
///
/// # Errors
/// When storage fails.
pub fn delete_records<T: Table>(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    position: &mut RemovalPosition,
) -> Result<usize, AbortError> {
    tx.delete_next::<T>(realm, position)
}

/// A part of a realm's data that is removed in key order.
#[derive(Clone, Copy)]
pub(crate) enum RealmDataPart {
    /// The records of one table, with their index entries.
    Records(DeleteRecordsFn),
    /// The epochs of one set. They follow the records, because deleting a record writes its epochs.
    Epochs(SetId),
    Markers,
    AuditChain,
}

impl RealmDataPart {
    /// Iterates over the records of the tables for whose position in [`REALM_PURGES`] `is_selected` returns true, and
    /// of `other_tables`.
    pub(crate) fn records(
        is_selected: impl Fn(usize) -> bool,
        other_tables: &[DeleteRecordsFn],
    ) -> impl Iterator<Item = Self> {
        let selected = REALM_PURGES.iter().enumerate().filter(move |(number, _)| is_selected(*number));
        selected.filter_map(|(_, table)| table.delete_next).chain(other_tables.iter().copied()).map(Self::Records)
    }

    /// Lists all of a realm's data, other than its record in the table of realms.
    pub(crate) fn all(other_tables: &[DeleteRecordsFn]) -> Vec<Self> {
        let epochs = REALM_PURGES.iter().flat_map(TablePurge::realm_sets).map(Self::Epochs);
        Self::records(|_| true, other_tables).chain(epochs).chain([Self::Markers, Self::AuditChain]).collect()
    }

    /// Removes the next batch, and returns whether there was one.
    fn remove_next(self, tx: &mut Tx<'_>, realm: &RealmId, position: &mut RemovalPosition) -> Result<bool, AbortError> {
        Ok(match self {
            Self::Records(delete_next) => delete_next(tx, realm, position)? > 0,
            Self::Epochs(set) => tx.forget_next_epochs(set, realm, position)? > 0,
            Self::Markers => tx.forget_next_markers(MARKER_IDS, realm, position)? > 0,
            Self::AuditChain => tx.remove_audit_chain_step(&AuditChain::Realm(realm.to_string()))?,
        })
    }
}

/// The position of a pass over a realm's data. It only saves reads: a pass may start again at any time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RemovalCursor {
    /// The number of parts that were found to be empty.
    empty_parts: usize,
    /// The position in the next part.
    position: RemovalPosition,
}

/// Removes the next batch from these parts of a realm's data. Returns the cursor for the next step, or `None` if
/// nothing is left of them in the transaction's view, in which case nothing is written.
///
/// The caller must guard, in the same transaction, that the realm's data is still to be removed.
pub(crate) fn remove_next(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    parts: &[RealmDataPart],
    cursor: &RemovalCursor,
) -> Result<Option<RemovalCursor>, AbortError> {
    let mut position = cursor.position.clone();
    for (number, part) in parts.iter().enumerate().skip(cursor.empty_parts) {
        if part.remove_next(tx, realm, &mut position)? {
            return Ok(Some(RemovalCursor { empty_parts: number, position }));
        }
    }
    // Everything before the cursor is checked again, in case a late write has added to it.
    let start = RemovalCursor::default();
    if *cursor == start { Ok(None) } else { remove_next(tx, realm, parts, &start) }
}
