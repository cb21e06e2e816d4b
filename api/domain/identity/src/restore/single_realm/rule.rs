//! The declaration of what the restore of a single realm does to a table, and its implementation for any table.

use raft_store_core::{
    AbortError, Key as _, Read as _, Revision, Row as _, SealedField, StoredRecord, Table, Tx, View,
};
use zeroize::Zeroizing;

use super::batch::{ExportedRecord, ExportedSecret};
use super::error::RealmRestoreError;
use super::export::SourceStates;
use crate::ids::RealmId;
use crate::realms::realm_data::TablePurge;
use crate::restore::table_lifecycle::TableLifecycle;
use crate::tables::{LIFECYCLES, REALM_PURGES};

/// The number of records that are read at a time. It is small in tests, so that they also read several pages.
const PAGE_SIZE: usize = if cfg!(test) { 20 } else { 500 };

/// The source of a table's records after the restore.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Placement {
    /// The restored records replace the realm's.
    Replace,
    /// The restored records are added to the realm's.
    Add,
    /// The realm's records are removed, and none are imported.
    Omit,
    /// The realm's records stay, and none are imported.
    Stay,
    /// The records belong to the audit log, which is never rolled back. They stay in an existing realm, and otherwise
    /// come from the last known state.
    WithAuditLog,
}

impl Placement {
    pub(super) const fn removes_old_records(self) -> bool {
        matches!(self, Self::Replace | Self::Omit)
    }

    pub(super) const fn accepts_records(self, replaces_realm: bool) -> bool {
        match self {
            Self::Replace | Self::Add => true,
            Self::Omit | Self::Stay => false,
            Self::WithAuditLog => !replaces_realm,
        }
    }
}

/// A function that returns the row to export for a record, or `None` to omit it.
type ExportFn<T> = fn(&SourceStates<'_>, StoredRecord<T>) -> Result<Option<<T as Table>::Row>, AbortError>;
/// A function that describes a record's conflict with another realm of the cluster that imports it.
type ConflictFn<T> = fn(&View<'_>, &<T as Table>::Key, &<T as Table>::Row) -> Result<Option<String>, AbortError>;

/// The treatment of a table's records. A table without a rule is [omitted](Self::OMIT) if a restore ends its records,
/// and otherwise [copied](Self::COPY).
pub(crate) struct TransferRule<T: Table> {
    pub(super) placement: Placement,
    /// Evaluates everything that depends on the record's revision, or on a revision in its fields.
    pub(super) export: ExportFn<T>,
    /// Sets the revisions in an imported row's fields. All imported markers are at or below the given one.
    pub(super) rebase: fn(&mut T::Row, Revision),
    pub(super) find_conflict: ConflictFn<T>,
}

impl<T: Table> TransferRule<T> {
    pub(crate) const COPY: Self = Self {
        placement: Placement::Replace,
        export: |_, stored| Ok(Some(stored.row)),
        rebase: |_, _| {},
        find_conflict: |_, _, _| Ok(None),
    };
    pub(crate) const ADD: Self = Self { placement: Placement::Add, ..Self::COPY };
    pub(crate) const OMIT: Self = Self { placement: Placement::Omit, ..Self::COPY };
    pub(crate) const STAY: Self = Self { placement: Placement::Stay, ..Self::COPY };
    pub(crate) const WITH_AUDIT_LOG: Self = Self { placement: Placement::WithAuditLog, ..Self::COPY };
}

impl<T: Table> Clone for TransferRule<T> {
    fn clone(&self) -> Self {
        *self
    }
}

impl<T: Table> Copy for TransferRule<T> {}

/// A function that receives exported records.
pub(crate) type RecordSink<'a> = &'a mut dyn FnMut(ExportedRecord) -> Result<(), AbortError>;

/// A [`TransferRule`] of any table.
pub(crate) trait TableTransfer {
    fn placement(&self) -> Placement;
    /// Exports a realm's live records from `view`, which is one of the states.
    fn export(
        &self,
        states: &SourceStates<'_>,
        view: &View<'_>,
        realm: &RealmId,
        sink: RecordSink<'_>,
    ) -> Result<(), AbortError>;
    /// Checks that a record can be imported.
    fn validate(&self, tx: &Tx<'_>, record: &ExportedRecord) -> Result<Result<(), RealmRestoreError>, AbortError>;
    /// Writes a record. The inner error describes its conflict with another realm.
    fn import(&self, tx: &mut Tx<'_>, record: &ExportedRecord) -> Result<Result<(), String>, AbortError>;
}

/// Returns the tables that hold the records of realms, other than the table of realms.
pub(super) fn realm_tables() -> impl Iterator<Item = &'static dyn TableLifecycle> {
    let is_realm_table = |(_, purge): &(&&dyn TableLifecycle, &TablePurge)| purge.holds_realm_data();
    LIFECYCLES.iter().zip(REALM_PURGES).filter(is_realm_table).map(|(table, _)| *table)
}

pub(super) fn find_table(id: u32) -> Option<Box<dyn TableTransfer>> {
    realm_tables().find(|table| u32::from(table.id().0) == id).map(TableLifecycle::transfer)
}

/// Decodes a record, with its secrets sealed by this cluster.
fn decode<T: Table>(tx: &Tx<'_>, record: &ExportedRecord) -> Result<(T::Key, T::Row), AbortError> {
    let key = T::Key::from_bytes(&record.key)?;
    let mut fields = record.fields.clone();
    for secret in &record.secrets {
        let [start, end] = [secret.start, secret.end].map(|position| usize::try_from(position).unwrap_or(usize::MAX));
        let sealed = SealedField { range: start..end, plaintext: Zeroizing::new(secret.plaintext.clone()) };
        tx.reseal::<T>(&key, &mut fields, &sealed)?;
    }
    Ok((key, T::Row::decode_fields(&fields).map_err(|_| AbortError::corrupt(T::NAME))?))
}

impl<T: Table> TableTransfer for TransferRule<T> {
    fn placement(&self) -> Placement {
        self.placement
    }

    fn export(
        &self,
        states: &SourceStates<'_>,
        view: &View<'_>,
        realm: &RealmId,
        sink: RecordSink<'_>,
    ) -> Result<(), AbortError> {
        let to_secret = |sealed: SealedField| ExportedSecret {
            start: sealed.range.start as u64,
            end: sealed.range.end as u64,
            plaintext: sealed.plaintext.to_vec(),
        };
        let mut after = None;
        loop {
            let page = view.scan::<T>(realm, after.as_ref(), PAGE_SIZE)?;
            after = page.last().filter(|_| page.len() == PAGE_SIZE).map(|last| last.key.clone());
            for stored in page {
                let key = stored.key.clone();
                let Some(row) = (self.export)(states, stored)? else { continue };
                let fields = row.encode_fields();
                let secrets = view.find_sealed_fields::<T>(&key, &fields).into_iter().map(to_secret).collect();
                sink(ExportedRecord { table: T::ID.0.into(), key: key.to_bytes(), fields, secrets })?;
            }
            if after.is_none() {
                return Ok(());
            }
        }
    }

    fn validate(&self, tx: &Tx<'_>, record: &ExportedRecord) -> Result<Result<(), RealmRestoreError>, AbortError> {
        let (key, row) = match decode::<T>(tx, record) {
            Ok(decoded) => decoded,
            Err(error) if error.is_sealed() => return Err(error),
            Err(_) => return Ok(Err(RealmRestoreError::Invalid("a record cannot be decoded"))),
        };
        let conflict = (self.find_conflict)(tx.unguarded(), &key, &row)?;
        Ok(conflict.map_or(Ok(()), |conflict| Err(RealmRestoreError::Conflict(conflict))))
    }

    fn import(&self, tx: &mut Tx<'_>, record: &ExportedRecord) -> Result<Result<(), String>, AbortError> {
        let (key, mut row) = decode::<T>(tx, record)?;
        if let Some(conflict) = (self.find_conflict)(tx.unguarded(), &key, &row)? {
            return Ok(Err(conflict));
        }
        (self.rebase)(&mut row, tx.revision());
        Ok(tx.put::<T>(key, row)?.map_err(|duplicate| format!("a {} is already in use", duplicate.index)))
    }
}
