//! The records of a table that differ between the restore point and the last state.

use std::cmp::Ordering;
use std::collections::VecDeque;

use raft_store_core::{AbortError, Key, KeyReader, Read as _, StoredRecord, Table, View};

use super::deleted_realms::list_purged;
use super::paged_scan::PagedScan;
use crate::ids::RealmId;

/// A record that was written, was deleted or has expired after the restore point. Its fields may be equal in both
/// states.
pub(crate) struct RowChange<T: Table> {
    pub(super) key: T::Key,
    /// The record at the restore point.
    pub(super) before: Option<T::Row>,
    /// The record in the last state.
    pub(super) after: Option<T::Row>,
}

/// Returns the realm that an encoded key begins with, or `None` for a cluster-wide table.
pub(super) fn realm_of(key: &[u8]) -> Option<RealmId> {
    RealmId::read(&mut KeyReader::new(key)).ok()
}

/// A reader of a table in key order, which can peek at the next record.
struct PeekableTable<'a, T: Table> {
    view: &'a View<'a>,
    scan: PagedScan<T>,
    buffer: VecDeque<StoredRecord<T>>,
}

impl<'a, T: Table> PeekableTable<'a, T> {
    const fn new(view: &'a View<'a>) -> Self {
        Self { view, scan: PagedScan::new(), buffer: VecDeque::new() }
    }

    fn peek_key(&mut self) -> Result<Option<Vec<u8>>, AbortError> {
        if self.buffer.is_empty() {
            self.buffer.extend(self.scan.next_page(self.view)?.unwrap_or_default());
        }
        Ok(self.buffer.front().map(|record| record.key.to_bytes()))
    }
}

/// Calls `visit` for each changed record, in key order. Reads the table once in each state. The records of realms
/// that a purge has reached in either state are skipped.
pub(super) fn for_each_change<T: Table>(
    restore_point: &View<'_>,
    last: &View<'_>,
    mut visit: impl FnMut(RowChange<T>) -> Result<(), AbortError>,
) -> Result<(), AbortError> {
    if restore_point.revision() == last.revision() {
        return Ok(());
    }
    let purged = list_purged(restore_point, last)?;
    let mut report = |change: RowChange<T>| {
        let is_purged = !purged.is_empty() && realm_of(&change.key.to_bytes()).is_some_and(|id| purged.contains(&id));
        if is_purged { Ok(()) } else { visit(change) }
    };
    let mut old = PeekableTable::<T>::new(restore_point);
    let mut new = PeekableTable::<T>::new(last);
    loop {
        let order = match (old.peek_key()?, new.peek_key()?) {
            (None, None) => return Ok(()),
            (Some(_), None) => Ordering::Less,
            (None, Some(_)) => Ordering::Greater,
            (Some(old), Some(new)) => old.cmp(&new),
        };
        let before = if order.is_le() { old.buffer.pop_front() } else { None };
        let after = if order.is_ge() { new.buffer.pop_front() } else { None };
        match (before, after) {
            (Some(before), Some(after)) if before.revision == after.revision => {}
            (Some(before), after) => {
                report(RowChange { key: before.key, before: Some(before.row), after: after.map(|after| after.row) })?;
            }
            (None, Some(after)) => report(RowChange { key: after.key, before: None, after: Some(after.row) })?,
            (None, None) => return Ok(()),
        }
    }
}
