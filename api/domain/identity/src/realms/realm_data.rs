//! Removes everything that is stored under a realm's ID, in bounded steps: records with their index entries, the
//! epochs of their sets, markers and the audit chain.

use raft_store_core::{AbortError, AuditChain, Key, SetId, SetList, Table, Tx};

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

type DeleteFn = fn(&mut Tx<'_>, &RealmId) -> Result<usize, AbortError>;

/// The removal of a realm's data from one table.
#[derive(Clone, Copy)]
pub(crate) struct TablePurge {
    delete_first: Option<DeleteFn>,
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
            delete_first: match declared {
                [OnRealmPurge::ClusterData | OnRealmPurge::RealmRecord] => None,
                _ => Some(delete_first::<T>),
            },
            sets: <T::Sets as SetList<T>>::IDS,
            are_sets_partitioned: <T::Sets as SetList<T>>::ARE_PARTITIONED,
        }
    }

    /// Returns whether the table's records belong to realms. The table of realms does not count.
    pub(crate) const fn holds_realm_data(&self) -> bool {
        self.delete_first.is_some()
    }

    fn realm_sets(&self) -> impl Iterator<Item = SetId> + use<> {
        self.sets
            .iter()
            .zip(self.are_sets_partitioned)
            .filter(|(_, is_partitioned)| **is_partitioned)
            .map(|(id, _)| *id)
    }
}

fn delete_first<T: Table>(tx: &mut Tx<'_>, realm: &RealmId) -> Result<usize, AbortError> {
    tx.delete_first::<T>(realm)
}

/// The position of a pass over a realm's data. It only saves reads: a pass may start again at any time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct RemovalCursor {
    /// The number of tables that were found to be empty.
    empty_tables: usize,
}

/// Removes the next batch of a realm's records from the tables for whose position in [`REALM_PURGES`] `is_selected`
/// returns true. Returns the cursor for the next step, or `None` if no record is left.
pub(crate) fn remove_next_records(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    cursor: RemovalCursor,
    is_selected: impl Fn(usize) -> bool,
) -> Result<Option<RemovalCursor>, AbortError> {
    let tables = REALM_PURGES.iter().enumerate();
    // The tables before the cursor are checked again last, in case a late write has added to them.
    for (number, table) in tables.clone().skip(cursor.empty_tables).chain(tables.take(cursor.empty_tables)) {
        if let Some(delete_first) = table.delete_first
            && is_selected(number)
            && delete_first(tx, realm)? > 0
        {
            return Ok(Some(RemovalCursor { empty_tables: number }));
        }
    }
    Ok(None)
}

/// Removes the next batch of a realm's data, other than its record in the table of realms. Returns the cursor for the
/// next step, or `None` if nothing is left in the transaction's view, in which case nothing is written.
///
/// The caller must guard, in the same transaction, that the realm is being purged.
pub(crate) fn remove_next(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    cursor: RemovalCursor,
) -> Result<Option<RemovalCursor>, AbortError> {
    if let Some(next) = remove_next_records(tx, realm, cursor, |_| true)? {
        return Ok(Some(next));
    }
    for set in REALM_PURGES.iter().flat_map(TablePurge::realm_sets) {
        if tx.forget_first_epochs(set, realm)? > 0 {
            return Ok(Some(RemovalCursor::default()));
        }
    }
    let has_removed = tx.forget_first_markers(MARKER_IDS, realm)? > 0
        || tx.remove_audit_chain_step(&AuditChain::Realm(realm.to_string()))?;
    Ok(has_removed.then(RemovalCursor::default))
}
