//! The records of a table that differ between the restore point and the last state.

use std::cmp::Ordering;
use std::collections::VecDeque;

use raft_store_core::{Abort, Key, KeyReader, Read as _, Stored, Table, View};

use super::walk::Walk;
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
struct Records<'a, T: Table> {
    view: &'a View<'a>,
    walk: Walk<T>,
    read: VecDeque<Stored<T>>,
}

impl<'a, T: Table> Records<'a, T> {
    const fn new(view: &'a View<'a>) -> Self {
        Self { view, walk: Walk::new(), read: VecDeque::new() }
    }

    fn next_key(&mut self) -> Result<Option<Vec<u8>>, Abort> {
        if self.read.is_empty() {
            self.read.extend(self.walk.next(self.view)?.unwrap_or_default());
        }
        Ok(self.read.front().map(|record| record.key.to_bytes()))
    }
}

/// Calls `visit` for each changed record, in key order. Reads the table once in each state.
pub(super) fn for_each_change<T: Table>(
    past: &View<'_>,
    last: &View<'_>,
    mut visit: impl FnMut(RowChange<T>) -> Result<(), Abort>,
) -> Result<(), Abort> {
    if past.revision() == last.revision() {
        return Ok(());
    }
    let (mut old, mut new) = (Records::<T>::new(past), Records::<T>::new(last));
    loop {
        let order = match (old.next_key()?, new.next_key()?) {
            (None, None) => return Ok(()),
            (Some(_), None) => Ordering::Less,
            (None, Some(_)) => Ordering::Greater,
            (Some(old), Some(new)) => old.cmp(&new),
        };
        let before = if order.is_le() { old.read.pop_front() } else { None };
        let after = if order.is_ge() { new.read.pop_front() } else { None };
        match (before, after) {
            (Some(before), Some(after)) if before.revision == after.revision => {}
            (Some(before), after) => {
                visit(RowChange { key: before.key, before: Some(before.row), after: after.map(|after| after.row) })?;
            }
            (None, Some(after)) => visit(RowChange { key: after.key, before: None, after: Some(after.row) })?,
            (None, None) => return Ok(()),
        }
    }
}
