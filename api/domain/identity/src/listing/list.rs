//! The in-memory list of one realm's users or groups.

use std::iter;
use std::ops::Range;
use std::sync::{Arc, OnceLock};

use super::fields::{ACTIVE, ListField, RowFields, encode_timestamp};
use super::full_names::GroupNameIndex;
use super::members::MemberCache;
use super::ngram_filter::SearchHints;
use super::rows::{ChunkView, RowStore};
use super::search_cache::{CachedSearch, SearchCache};
use super::slots::{ChunkBitSet, RowSelection, Slot, split_slot};
use super::sort_index::{KeyInclusion, SortFields, SortIndex, SortKey};
use super::sorted_view::SortedView;
use super::{ResourceId, RowChanges};

/// The number of rows that a search must scan for its result to be cached. Scanning that many takes about 100 µs.
const MIN_ROWS_TO_CACHE: usize = 1000;

/// A filter over the rows of a list.
pub struct RowFilter<'a> {
    hints: SearchHints,
    predicate: &'a dyn Fn(RowFields<'_>) -> bool,
}

impl<'a> RowFilter<'a> {
    /// Creates a filter that matches the rows for which `predicate` returns true.
    #[must_use]
    pub fn new(predicate: &'a dyn Fn(RowFields<'_>) -> bool) -> Self {
        Self { hints: SearchHints::default(), predicate }
    }

    /// Adds the hint that every matching row contains `text`, in its folded form, in one of its fields. This speeds up
    /// the search if the text has at least three bytes.
    #[must_use]
    pub fn with_text(mut self, text: &[u8]) -> Self {
        self.hints.add_text(text);
        self
    }

    pub(super) fn with_exact_value(mut self, field: ListField, value: &[u8]) -> Self {
        self.hints.add_exact_value(field, value);
        self
    }
}

/// An update of one row.
struct RowUpdate<'a> {
    id: ResourceId,
    /// The row's slot; `None` if the row is new or already removed.
    slot: Option<Slot>,
    /// The new row; `None` if the row is removed.
    new_row: Option<&'a [u8]>,
}

/// The users or the groups of one realm at one revision. Cheap to clone.
#[derive(Clone, Debug, Default)]
pub struct ResourceList {
    rows: RowStore,
    by_id: SortIndex,
    pub(super) orders: Vec<SortIndex>,
    search_cache: Arc<SearchCache>,
    pub(super) member_cache: Arc<MemberCache>,
    full_names: Arc<OnceLock<GroupNameIndex>>,
    unaccented_names: Arc<OnceLock<GroupNameIndex>>,
}

impl ResourceList {
    /// Returns the number of rows.
    #[must_use]
    pub const fn len(&self) -> usize {
        self.rows.len()
    }

    /// Returns whether the list is empty.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.len() == 0
    }

    /// Returns the list sorted by ID.
    #[must_use]
    pub fn by_id(&self) -> SortedView<'_> {
        SortedView::all(&self.rows, &self.by_id)
    }

    /// Returns the list sorted by a field's first value, then by ID, with rows that have no value last. Returns `None`
    /// if this sort index is not built.
    #[must_use]
    pub fn sorted_by(&self, sort_field: ListField) -> Option<SortedView<'_>> {
        self.sorted_by_fields(&[sort_field])
    }

    /// Returns the list sorted by several fields, or `None` if this sort index is not built.
    pub(super) fn sorted_by_fields(&self, sort_fields: &[ListField]) -> Option<SortedView<'_>> {
        self.orders.iter().find(|order| order.fields() == sort_fields).map(|order| SortedView::all(&self.rows, order))
    }

    pub(super) fn slot(&self, id: &ResourceId) -> Option<Slot> {
        self.by_id.get(&self.rows, &SortKey::from_value(None, *id))
    }

    /// Returns a number that changes whenever a row is added or removed, which invalidates a [`RowSelection`].
    pub(super) const fn slot_version(&self) -> u64 {
        self.rows.slot_version
    }

    pub(super) fn slot_and_row(&self, id: &ResourceId) -> Option<(Slot, RowFields<'_>)> {
        let slot = self.slot(id)?;
        Some((slot, self.rows.get(slot)?.1))
    }

    pub(super) fn id(&self, slot: Slot) -> Option<ResourceId> {
        self.rows.get(slot).map(|(id, _)| id)
    }

    /// Counts the suspended users. Returns `None` if the sort index for that is not built.
    #[must_use]
    pub fn count_suspended(&self) -> Option<usize> {
        Some(self.sorted_by(ListField::Active)?.count_before(Some(ACTIVE), [0; 16], KeyInclusion::Exclusive))
    }

    /// Counts the rows whose time in this field is before `ms`. Returns zero if the list is not sorted by the field.
    #[must_use]
    pub fn count_earlier(&self, field: ListField, ms: u64) -> usize {
        self.sorted_by(field)
            .map_or(0, |order| order.count_before(Some(&encode_timestamp(ms)), [0; 16], KeyInclusion::Exclusive))
    }

    /// Returns the rows whose time in this field is before `ms`, or `None` if there are more than `limit`.
    #[must_use]
    pub fn list_earlier(&self, field: ListField, ms: u64, limit: usize) -> Option<Vec<(ResourceId, RowFields<'_>)>> {
        let count = self.count_earlier(field, ms);
        let Some(order) = self.sorted_by(field) else { return self.is_empty().then(Vec::new) };
        (count <= limit).then(|| order.rows(0..count).collect())
    }

    /// Iterates in order over the rows whose time in this field is in a range of ms. There are none if the list is not
    /// sorted by the field.
    pub fn rows_between(
        &self,
        field: ListField,
        range_ms: Range<u64>,
    ) -> impl Iterator<Item = (ResourceId, RowFields<'_>)> {
        let positions = self.count_earlier(field, range_ms.start)..self.count_earlier(field, range_ms.end);
        let order = self.orders.iter().find(|order| order.fields() == [field]);
        let slots = order.map(|order| order.slots(positions)).into_iter().flatten();
        slots.filter_map(|slot| self.rows.get(slot))
    }

    /// Returns the row of a user or group.
    #[must_use]
    pub fn get(&self, id: &ResourceId) -> Option<RowFields<'_>> {
        self.slot_and_row(id).map(|(_, row)| row)
    }

    /// Returns the index of the groups' full names, which is built on first use.
    pub(super) fn full_names(&self) -> &GroupNameIndex {
        self.full_names.get_or_init(|| GroupNameIndex::build(self))
    }

    /// Returns the index of the groups' full names without accents, which is built on first use.
    pub(super) fn unaccented_names(&self) -> &GroupNameIndex {
        self.unaccented_names.get_or_init(|| self.full_names().without_accents())
    }

    /// Iterates over the selected rows, or over all rows for `None`, in no particular order.
    pub fn rows(&self, selection: Option<&RowSelection>) -> impl Iterator<Item = (ResourceId, RowFields<'_>)> {
        let all_rows = selection.is_none().then(|| self.select_all());
        let slots: Vec<Slot> = selection.or(all_rows.as_ref()).into_iter().flat_map(RowSelection::iter).collect();
        slots.into_iter().filter_map(|slot| self.rows.get(slot))
    }

    /// Selects all rows.
    pub(super) fn select_all(&self) -> RowSelection {
        RowSelection { chunks: self.rows.chunk_views().map(ChunkView::occupied).collect() }
    }

    /// Selects the rows that match a filter. The result of an expensive search is cached under `name`, so that
    /// repeating it scans only the rows that have changed since. Two filters need different names if their results can
    /// differ.
    #[must_use]
    pub fn select(&self, name: &[u8], filter: &RowFilter<'_>) -> RowSelection {
        self.select_at_most(name, filter, usize::MAX).unwrap_or_default()
    }

    /// Selects the rows that match a filter, but stops and returns `None` once more than `limit` are found.
    #[must_use]
    pub fn select_at_most(&self, name: &[u8], filter: &RowFilter<'_>, limit: usize) -> Option<RowSelection> {
        let cached = self.search_cache.get(name);
        let hints = self.rows.prioritize_hints(&filter.hints);
        let mut chunks: Vec<ChunkBitSet> = Vec::with_capacity(self.rows.chunk_views().len());
        let mut scanned = 0;
        let mut count = 0;
        let mut done = 0;
        for (index, chunk) in self.rows.chunk_views().enumerate() {
            if index == chunks.len() {
                chunks.extend(self.rows.candidates(&hints, index));
            }
            done = index + 1;
            let Some(matched) = chunks.get_mut(index).filter(|matched| !matched.is_empty()) else { continue };
            if let Some(cached) = cached.as_ref().and_then(|cached| cached.matches_in(index, chunk)) {
                *matched = cached;
            } else {
                scanned += matched.len();
                chunk.narrow(matched, &hints);
                for row_index in matched.iter() {
                    if !chunk.row(row_index).is_some_and(filter.predicate) {
                        matched.remove(row_index);
                    }
                }
            }
            count += matched.len();
            if count > limit {
                break;
            }
        }
        chunks.truncate(done);
        if scanned >= MIN_ROWS_TO_CACHE {
            let versions = self.rows.chunk_views().take(done).map(|chunk| chunk.version).collect();
            self.search_cache.put(name, CachedSearch { versions, matches: chunks.clone() });
        }
        (count <= limit).then_some(RowSelection { chunks })
    }

    /// Finds the first `count` matching rows at these positions of a sort order, and stops there. With `backward`,
    /// finds the last ones, in reverse order.
    #[must_use]
    pub fn find_first(
        &self,
        filter: &RowFilter<'_>,
        order: &SortedView<'_>,
        positions: Range<usize>,
        count: usize,
        backward: bool,
    ) -> Vec<ResourceId> {
        let hints = self.rows.prioritize_hints(&filter.hints);
        // Boxed, because a page usually touches few of the chunks.
        let mut candidates: Vec<Option<Box<ChunkBitSet>>> = vec![None; self.rows.chunk_views().len()];
        let matching_id = |slot: Slot| {
            let (chunk, row_index) = split_slot(slot);
            let rows = self.rows.chunk_view(chunk)?;
            let may_match =
                candidates.get_mut(chunk)?.get_or_insert_with(|| Box::new(rows.candidates(&hints))).contains(row_index);
            let (id, row) = self.rows.get(slot).filter(|_| may_match)?;
            (filter.predicate)(row).then_some(id)
        };
        let slots = order.slots(positions);
        if backward {
            slots.rev().filter_map(matching_id).take(count).collect()
        } else {
            slots.filter_map(matching_id).take(count).collect()
        }
    }

    /// Applies changes to the rows and to the sort indexes built so far.
    pub(super) fn apply_changes(&mut self, changes: &RowChanges, orders: &'static [SortFields]) {
        self.full_names = Arc::default();
        self.unaccented_names = Arc::default();
        // A realm that gets its first user late lacks the sort indexes that the other realms have by then.
        for sort_fields in orders.iter().skip(self.orders.len()) {
            self.orders.push(SortIndex::new(sort_fields));
        }
        let changes =
            changes.iter().map(|(id, row)| RowUpdate { id: *id, slot: self.slot(id), new_row: row.as_deref() });
        let mut changes: Vec<RowUpdate<'_>> = changes.collect();
        // First remove the rows that change position from the sort indexes: an index reads its values from the rows,
        // which change below.
        let mut moved = Vec::with_capacity(self.orders.len() + 1);
        for order in iter::once(&mut self.by_id).chain(&mut self.orders) {
            let is_moved = |change: &RowUpdate<'_>| {
                let old = change.slot.and_then(|slot| self.rows.row(slot));
                order.changes_position(old, change.new_row.map(RowFields))
            };
            let moved_flags: Vec<bool> = changes.iter().map(is_moved).collect();
            for slot in
                changes.iter().zip(&moved_flags).filter(|(_, moved)| **moved).filter_map(|(change, _)| change.slot)
            {
                order.remove(&self.rows, slot);
            }
            moved.push(moved_flags);
        }
        for RowUpdate { id, slot, new_row: new } in &mut changes {
            match (*slot, *new) {
                (Some(old), Some(row)) => self.rows.replace(old, *id, row),
                (None, Some(row)) => *slot = Some(self.rows.insert(*id, row)),
                (Some(old), None) => {
                    self.rows.remove(old);
                    *slot = None;
                }
                (None, None) => {}
            }
        }
        for (order, moved_flags) in iter::once(&mut self.by_id).chain(&mut self.orders).zip(moved) {
            for slot in
                changes.iter().zip(moved_flags).filter(|(_, moved)| *moved).filter_map(|(change, _)| change.slot)
            {
                order.insert(&self.rows, slot);
            }
        }
    }

    /// Builds one more sort index.
    pub(super) fn build_index(&mut self, sort_fields: SortFields) {
        self.orders.push(SortIndex::build(sort_fields, &self.rows, &self.by_id));
    }
}
