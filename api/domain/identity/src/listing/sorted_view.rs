//! A sorted view of a list, or of a part of it.

use std::ops::Range;

use super::ResourceId;
use super::fields::RowFields;
use super::rows::RowStore;
use super::slots::{RowSelection, Slot};
use super::sort_index::{KeyInclusion, SortIndex, SortKey};

/// A selection of less than one row in this many is sorted directly. For a larger one it is faster to scan the whole
/// sort index.
const DIRECT_SORT_RATIO: usize = 256;

/// A list, or a selection from it, sorted by a field.
#[derive(Clone, Debug)]
pub struct SortedView<'a> {
    rows: &'a RowStore,
    order: &'a SortIndex,
    subset: RowSubset<'a>,
}

#[derive(Clone, Debug)]
enum RowSubset<'a> {
    All,
    /// A small selection, already sorted.
    Sorted(Vec<Slot>),
    /// A large selection and its size. Its rows are found by scanning the sort index.
    Filtered(&'a RowSelection, usize),
}

impl<'a> SortedView<'a> {
    pub(super) const fn all(rows: &'a RowStore, order: &'a SortIndex) -> Self {
        Self { rows, order, subset: RowSubset::All }
    }

    /// Restricts the view to the selected rows.
    #[must_use]
    pub fn restrict_to(self, selection: &'a RowSelection) -> Self {
        let count = selection.len();
        let subset = if count == self.rows.len() {
            RowSubset::All
        } else if count < self.rows.len() / DIRECT_SORT_RATIO {
            let mut slots: Vec<Slot> = selection.iter().collect();
            slots.sort_by_cached_key(|slot| self.key(*slot));
            RowSubset::Sorted(slots)
        } else {
            RowSubset::Filtered(selection, count)
        };
        Self { subset, ..self }
    }

    /// Returns the number of rows.
    #[must_use]
    pub fn len(&self) -> usize {
        match &self.subset {
            RowSubset::All => self.rows.len(),
            RowSubset::Sorted(slots) => slots.len(),
            RowSubset::Filtered(_, count) => *count,
        }
    }

    /// Returns whether there are no rows.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.len() == 0
    }

    fn key(&self, slot: Slot) -> Option<SortKey<'a>> {
        self.rows.get(slot).map(|(id, row)| SortKey::from_row(self.order.fields(), id, row))
    }

    pub(super) fn slots(&self, positions: Range<usize>) -> Box<dyn DoubleEndedIterator<Item = Slot> + '_> {
        match &self.subset {
            RowSubset::All => Box::new(self.order.slots(positions)),
            RowSubset::Sorted(slots) => {
                let end = positions.end.min(slots.len());
                Box::new(slots.get(positions.start.min(end)..end).unwrap_or_default().iter().copied())
            }
            RowSubset::Filtered(selection, _) => {
                let selected = self.order.slots(0..self.rows.len()).filter(|slot| selection.contains(*slot));
                let page: Vec<Slot> = selected.skip(positions.start).take(positions.len()).collect();
                Box::new(page.into_iter())
            }
        }
    }

    /// Iterates over the rows at these positions.
    pub fn rows(&self, positions: Range<usize>) -> impl Iterator<Item = (ResourceId, RowFields<'a>)> {
        self.slots(positions).filter_map(|slot| self.rows.get(slot))
    }

    /// Returns the IDs at these positions.
    #[must_use]
    pub fn ids(&self, positions: Range<usize>) -> Vec<ResourceId> {
        self.rows(positions).map(|(id, _)| id).collect()
    }

    /// Counts the rows that sort before the one with this value and ID. With `Inclusive`, that row is counted too.
    #[must_use]
    pub fn count_before(&self, value: Option<&[u8]>, id: ResourceId, inclusion: KeyInclusion) -> usize {
        let key = SortKey::from_value(value, id);
        match &self.subset {
            RowSubset::All => self.order.count_before(self.rows, &key, inclusion),
            RowSubset::Sorted(slots) => slots.partition_point(|slot| {
                self.key(*slot)
                    .is_some_and(|slot_key| slot_key < key || (inclusion == KeyInclusion::Inclusive && slot_key == key))
            }),
            RowSubset::Filtered(selection, _) => {
                let end = self.order.count_before(self.rows, &key, inclusion);
                self.order.slots(0..end).filter(|slot| selection.contains(*slot)).count()
            }
        }
    }
}
