//! A sorted view of a list, or of a part of it.

use std::ops::Range;

use super::Id;
use super::fields::Fields;
use super::ordered::{Key, Ordered};
use super::rows::Rows;
use super::slots::{Selection, Slot};

/// A selection of less than one row in this many is sorted directly. For a larger one it is faster to scan the whole
/// sort index.
const SORTED_BELOW: usize = 256;

/// A list, or a selection from it, sorted by a field.
#[derive(Clone, Debug)]
pub struct InOrder<'a> {
    rows: &'a Rows,
    order: &'a Ordered,
    only: Only<'a>,
}

#[derive(Clone, Debug)]
enum Only<'a> {
    All,
    /// A small selection, already sorted.
    Few(Vec<Slot>),
    /// A large selection and its size. Its rows are found by scanning the sort index.
    Many(&'a Selection, usize),
}

impl<'a> InOrder<'a> {
    pub(super) const fn all(rows: &'a Rows, order: &'a Ordered) -> Self {
        Self { rows, order, only: Only::All }
    }

    /// Restricts the view to the selected rows.
    #[must_use]
    pub fn only(self, selection: &'a Selection) -> Self {
        let count = selection.len();
        let only = if count == self.rows.len() {
            Only::All
        } else if count < self.rows.len() / SORTED_BELOW {
            let mut slots: Vec<Slot> = selection.iter().collect();
            slots.sort_by_cached_key(|slot| self.key(*slot));
            Only::Few(slots)
        } else {
            Only::Many(selection, count)
        };
        Self { only, ..self }
    }

    /// Returns the number of rows.
    #[must_use]
    pub fn len(&self) -> usize {
        match &self.only {
            Only::All => self.rows.len(),
            Only::Few(slots) => slots.len(),
            Only::Many(_, count) => *count,
        }
    }

    /// Returns whether there are no rows.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    fn key(&self, slot: Slot) -> Option<Key<'a>> {
        self.rows.get(slot).map(|(id, row)| Key::of(self.order.by(), id, row))
    }

    pub(super) fn slots(&self, places: Range<usize>) -> Box<dyn DoubleEndedIterator<Item = Slot> + '_> {
        match &self.only {
            Only::All => Box::new(self.order.slots(places)),
            Only::Few(slots) => {
                let end = places.end.min(slots.len());
                Box::new(slots.get(places.start.min(end)..end).unwrap_or_default().iter().copied())
            }
            Only::Many(selection, _) => {
                let all = self.order.slots(0..self.rows.len()).filter(|slot| selection.has(*slot));
                let some: Vec<Slot> = all.skip(places.start).take(places.len()).collect();
                Box::new(some.into_iter())
            }
        }
    }

    /// Iterates over the rows at these positions.
    pub fn rows(&self, places: Range<usize>) -> impl Iterator<Item = (Id, Fields<'a>)> {
        self.slots(places).filter_map(|slot| self.rows.get(slot))
    }

    /// Returns the IDs at these positions.
    #[must_use]
    pub fn ids(&self, places: Range<usize>) -> Vec<Id> {
        self.rows(places).map(|(id, _)| id).collect()
    }

    /// Counts the rows that sort before the one with this value and ID. With `with_it`, that row is counted too.
    #[must_use]
    pub fn before(&self, value: Option<&[u8]>, id: Id, with_it: bool) -> usize {
        let key = Key::at(value, id);
        match &self.only {
            Only::All => self.order.before(self.rows, &key, with_it),
            Only::Few(slots) => {
                slots.partition_point(|slot| self.key(*slot).is_some_and(|one| one < key || (with_it && one == key)))
            }
            Only::Many(selection, _) => {
                let end = self.order.before(self.rows, &key, with_it);
                self.order.slots(0..end).filter(|slot| selection.has(*slot)).count()
            }
        }
    }
}
