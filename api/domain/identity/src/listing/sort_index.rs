//! Sort indexes, which order resources by some of their fields. The values are read from the rows.

use std::cmp::Ordering;
use std::ops::Range;
use std::sync::Arc;

use super::ResourceId;
use super::fields::{ListField, RowFields};
use super::rows::RowStore;
use super::slots::Slot;

/// The maximum number of slots in a chunk. A change copies 4 KiB if a reader still holds the chunk.
const MAX_CHUNK_SLOTS: usize = 1024;
/// The number of slots by which a chunk grows when its capacity is used up. `Vec` would double its memory.
const GROWTH_SLOTS: usize = 64;
/// The number of bytes of a value that are compared at a time when a whole index is built.
const PREFIX_BYTES: usize = 7;

/// The one or two fields whose first values resources are sorted by. With no field, they are sorted only by ID.
pub(super) type SortFields = &'static [ListField];

/// Whether a count of the rows before a key includes the row that has the key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum KeyInclusion {
    /// The row that has the key is not counted.
    Exclusive,
    /// The row that has the key is counted too.
    Inclusive,
}

impl KeyInclusion {
    /// Returns `Inclusive` if the condition holds, and `Exclusive` otherwise.
    #[must_use]
    pub const fn inclusive_if(condition: bool) -> Self {
        if condition { Self::Inclusive } else { Self::Exclusive }
    }
}

/// The values by which a resource is sorted. A resource without any sorts last.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct SortValues<'a> {
    is_none: bool,
    primary: &'a [u8],
    secondary: &'a [u8],
}

impl Ord for SortValues<'_> {
    fn cmp(&self, other: &Self) -> Ordering {
        self.is_none
            .cmp(&other.is_none)
            .then_with(|| compare_values(self.primary, other.primary))
            .then_with(|| compare_values(self.secondary, other.secondary))
    }
}

impl PartialOrd for SortValues<'_> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// Compares two values in byte order, without calling `memcmp` if one is empty. A missing value is an empty slice whose
/// address is not mapped, and glibc's AVX-512 `memcmp` is many times slower for such an address.
fn compare_values(left: &[u8], right: &[u8]) -> Ordering {
    if left.is_empty() || right.is_empty() { left.len().cmp(&right.len()) } else { left.cmp(right) }
}

impl<'a> SortValues<'a> {
    fn from_row(sort_fields: SortFields, row: RowFields<'a>) -> Self {
        let sort_value = |index: usize| sort_fields.get(index).and_then(|by| row.first(*by));
        let first = sort_value(0);
        let second = sort_value(1);
        let is_none = first.or(second).is_none();
        Self { is_none, primary: first.unwrap_or_default(), secondary: second.unwrap_or_default() }
    }

    /// Packs some bytes of both values, starting at offset `from`, into a number that sorts the same way. Names contain
    /// no zero byte, so one can separate the values.
    fn prefix(&self, from: usize) -> u64 {
        if self.is_none {
            return u64::MAX;
        }
        let second = (!self.secondary.is_empty()).then_some([0].iter().chain(self.secondary)).into_iter().flatten();
        let mut rest = self.primary.get(from.min(self.primary.len())..).unwrap_or_default().iter().chain(second);
        if let Some(skipped) = from.checked_sub(self.primary.len() + 1) {
            // Everything before the offset is in the first value, or is the zero byte after it.
            rest.nth(skipped);
        }
        let mut bytes = [0; 8];
        let mut length = 0;
        for (to, byte) in bytes.iter_mut().take(PREFIX_BYTES).zip(rest.by_ref()) {
            *to = *byte;
            length += 1;
        }
        // The length goes last, so that `a` sorts before `a\0`. It is one greater if more bytes follow.
        u64::from_be_bytes(bytes) | (length + u64::from(rest.next().is_some()))
    }
}

/// The sort key: the values, then the ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct SortKey<'a> {
    values: SortValues<'a>,
    id: ResourceId,
}

impl<'a> SortKey<'a> {
    /// Returns the sort key of a resource.
    pub(super) fn from_row(sort_fields: SortFields, id: ResourceId, row: RowFields<'a>) -> Self {
        Self { values: SortValues::from_row(sort_fields, row), id }
    }

    /// Builds a sort key from a value, for indexes over at most one field.
    pub(super) fn from_value(value: Option<&'a [u8]>, id: ResourceId) -> Self {
        Self { values: SortValues { is_none: value.is_none(), primary: value.unwrap_or_default(), secondary: &[] }, id }
    }

    /// Returns a number that preserves the order: a greater key has an equal or greater number.
    fn prefix(&self, sort_fields: SortFields) -> u64 {
        if !sort_fields.is_empty() {
            return self.values.prefix(0);
        }
        self.id.first_chunk().copied().map_or(0, u64::from_be_bytes)
    }
}

/// A run of consecutive slots in a sort index.
#[derive(Clone, Debug)]
struct IndexChunk {
    /// The [`prefix`](SortKey::prefix) of the first slot's key, so that finding the right chunk reads few rows.
    first_prefix: u64,
    slots: Arc<Vec<Slot>>,
}

/// The slots of a list in sorted order. A clone is cheap, and is not affected by later changes.
#[derive(Clone, Debug, Default)]
pub(super) struct SortIndex {
    fields: SortFields,
    chunks: Arc<Vec<IndexChunk>>,
}

impl SortIndex {
    /// Creates an empty index.
    pub(super) fn new(sort_fields: SortFields) -> Self {
        Self { fields: sort_fields, chunks: Arc::default() }
    }

    /// Builds the index by sorting all rows, which `by_id` supplies in order of ID.
    pub(super) fn build(sort_fields: SortFields, rows: &RowStore, by_id: &Self) -> Self {
        let sort_prefix =
            |slot, from| rows.row(slot).map_or(u64::MAX, |row| SortValues::from_row(sort_fields, row).prefix(from));
        let mut entries: Vec<(u64, Slot)> =
            by_id.slots(0..rows.len()).map(|slot| (sort_prefix(slot, 0), slot)).collect();
        // Sort by the first bytes of the values, then sort each run of ties by the following bytes. Many values share a
        // prefix, and comparing pairs of rows would spend most of the time fetching them from memory.
        let mut equal = vec![(0..entries.len(), 0)];
        while let Some((range, from)) = equal.pop() {
            let Some(part) = entries.get_mut(range.clone()) else { continue };
            if from > 0 {
                for (bytes, slot) in part.iter_mut() {
                    *bytes = sort_prefix(*slot, from);
                }
            }
            // The sort is stable, so equal values stay in order of ID.
            part.sort_by_key(|(bytes, _)| *bytes);
            let mut start = range.start;
            for run in part.chunk_by(|(left, _), (right, _)| left == right) {
                if run.len() > 1 && run.first().is_some_and(|(bytes, _)| has_more_bytes(*bytes)) {
                    equal.push((start..start + run.len(), from + PREFIX_BYTES));
                }
                start += run.len();
            }
        }
        let mut order = Self::new(sort_fields);
        // Fill chunks to three quarters, to leave room for later inserts.
        let parts = entries.chunks(MAX_CHUNK_SLOTS / 4 * 3).map(|part| part.iter().map(|(_, slot)| *slot).collect());
        order.chunks = Arc::new(parts.map(|slots| order.new_chunk(rows, slots)).collect());
        order
    }

    pub(super) const fn fields(&self) -> SortFields {
        self.fields
    }

    fn key<'a>(&self, rows: &'a RowStore, slot: Slot) -> Option<SortKey<'a>> {
        rows.get(slot).map(|(id, row)| SortKey::from_row(self.fields, id, row))
    }

    fn new_chunk(&self, rows: &RowStore, slots: Vec<Slot>) -> IndexChunk {
        let first = slots.first().and_then(|slot| self.key(rows, *slot));
        IndexChunk { first_prefix: first.map_or(u64::MAX, |key| key.prefix(self.fields)), slots: Arc::new(slots) }
    }

    /// Returns whether a slot sorts before `key` or, if the key is included, has that key. Fetching rows from memory
    /// dominates the cost, so nothing unnecessary is read.
    fn is_before(&self, rows: &RowStore, slot: Slot, key: &SortKey<'_>, inclusion: KeyInclusion) -> bool {
        let order = match rows.row(slot) {
            Some(row) if !self.fields.is_empty() => SortValues::from_row(self.fields, row).cmp(&key.values),
            _ => Ordering::Equal,
        };
        match order.then_with(|| rows.id(slot).cmp(&Some(&key.id))) {
            Ordering::Less => true,
            Ordering::Equal => inclusion == KeyInclusion::Inclusive,
            Ordering::Greater => false,
        }
    }

    /// Returns the chunk that a key belongs to, and its position in that chunk.
    fn find(&self, rows: &RowStore, key: &SortKey<'_>, inclusion: KeyInclusion) -> (usize, usize) {
        let prefix = key.prefix(self.fields);
        let is_before = |slot: &Slot, inclusion| self.is_before(rows, *slot, key, inclusion);
        let starts_before = |chunk: &IndexChunk| match chunk.first_prefix.cmp(&prefix) {
            Ordering::Equal => chunk.slots.first().is_some_and(|slot| is_before(slot, KeyInclusion::Inclusive)),
            order => order.is_lt(),
        };
        let chunk_index = self.chunks.partition_point(starts_before).saturating_sub(1);
        let Some(chunk) = self.chunks.get(chunk_index) else { return (chunk_index, 0) };
        // New users go at the end of some indexes, as do all rows while the tables are loaded.
        if chunk.slots.last().is_some_and(|slot| is_before(slot, inclusion)) {
            return (chunk_index, chunk.slots.len());
        }
        (chunk_index, chunk.slots.partition_point(|slot| is_before(slot, inclusion)))
    }

    /// Counts the slots that sort before `key`. With `Inclusive`, a slot that has the key is counted too.
    pub(super) fn count_before(&self, rows: &RowStore, key: &SortKey<'_>, inclusion: KeyInclusion) -> usize {
        let (chunk_index, index_in_chunk) = self.find(rows, key, inclusion);
        self.chunks.iter().take(chunk_index).map(|chunk| chunk.slots.len()).sum::<usize>() + index_in_chunk
    }

    /// Returns the slot of the resource that has this key.
    pub(super) fn get(&self, rows: &RowStore, key: &SortKey<'_>) -> Option<Slot> {
        let (chunk_index, index_in_chunk) = self.find(rows, key, KeyInclusion::Exclusive);
        let slot = *self.chunks.get(chunk_index)?.slots.get(index_in_chunk)?;
        (self.key(rows, slot)? == *key).then_some(slot)
    }

    /// Iterates over the slots at these positions.
    pub(super) fn slots(&self, positions: Range<usize>) -> impl DoubleEndedIterator<Item = Slot> {
        let mut start = 0;
        let range_in_chunk = |chunk: &IndexChunk| {
            let clamp_to_chunk = |position: usize| position.saturating_sub(start).min(chunk.slots.len());
            let range = clamp_to_chunk(positions.start)..clamp_to_chunk(positions.end);
            start += chunk.slots.len();
            range
        };
        let ranges: Vec<_> = self.chunks.iter().map(range_in_chunk).collect();
        let parts = self.chunks.iter().zip(ranges).filter_map(|(chunk, range)| chunk.slots.get(range));
        parts.flatten().copied()
    }

    /// Returns whether a resource changes position when its row changes from `old` to `new`. `None` means that it has
    /// no row.
    pub(super) fn changes_position(&self, old: Option<RowFields<'_>>, new: Option<RowFields<'_>>) -> bool {
        let sort_values = |row| SortValues::from_row(self.fields, row);
        old.map(sort_values) != new.map(sort_values)
    }

    /// Removes a slot. `rows` must still hold its old row.
    pub(super) fn remove(&mut self, rows: &RowStore, slot: Slot) {
        let position = self.key(rows, slot).map(|key| self.find(rows, &key, KeyInclusion::Exclusive));
        let Some((chunk_index, index_in_chunk)) = position else { return };
        if self.chunks.get(chunk_index).and_then(|chunk| chunk.slots.get(index_in_chunk)) != Some(&slot) {
            return;
        }
        let chunks = Arc::make_mut(&mut self.chunks);
        let Some(chunk) = chunks.get_mut(chunk_index) else { return };
        let slots = Arc::make_mut(&mut chunk.slots);
        slots.remove(index_in_chunk);
        match slots.first().copied() {
            None => drop(chunks.remove(chunk_index)),
            Some(first) if index_in_chunk == 0 => self.update_first_prefix(rows, chunk_index, first),
            Some(_) => {}
        }
    }

    /// Updates a chunk's cached prefix after its first slot has changed.
    fn update_first_prefix(&mut self, rows: &RowStore, chunk_index: usize, first: Slot) {
        let prefix = self.key(rows, first).map(|key| key.prefix(self.fields));
        if let (Some(chunk), Some(prefix)) = (Arc::make_mut(&mut self.chunks).get_mut(chunk_index), prefix) {
            chunk.first_prefix = prefix;
        }
    }

    /// Inserts a slot. `rows` must already hold its new row.
    pub(super) fn insert(&mut self, rows: &RowStore, slot: Slot) {
        let position = self.key(rows, slot).map(|key| self.find(rows, &key, KeyInclusion::Exclusive));
        let Some((chunk_index, index_in_chunk)) = position else { return };
        let is_last = chunk_index + 1 >= self.chunks.len();
        let free_slots =
            self.chunks.get(chunk_index).map_or(0, |chunk| MAX_CHUNK_SLOTS.saturating_sub(chunk.slots.len()));
        // Rows that are added at the end, such as the newest users, start a new chunk instead of splitting a full one.
        if free_slots == 0 && is_last && (index_in_chunk == MAX_CHUNK_SLOTS || self.chunks.is_empty()) {
            let chunk = self.new_chunk(rows, vec![slot]);
            Arc::make_mut(&mut self.chunks).push(chunk);
            return;
        }
        let Some(chunk) = Arc::make_mut(&mut self.chunks).get_mut(chunk_index) else { return };
        let slots = Arc::make_mut(&mut chunk.slots);
        if slots.len() == slots.capacity() {
            slots.reserve_exact(GROWTH_SLOTS);
        }
        slots.insert(index_in_chunk, slot);
        let upper_half = (free_slots == 0).then(|| slots.split_off(slots.len() / 2));
        if index_in_chunk == 0 {
            self.update_first_prefix(rows, chunk_index, slot);
        }
        if let Some(upper_half) = upper_half {
            let upper_chunk = self.new_chunk(rows, upper_half);
            Arc::make_mut(&mut self.chunks).insert(chunk_index + 1, upper_chunk);
        }
    }
}

const fn has_more_bytes(prefix: u64) -> bool {
    prefix & 0xff == PREFIX_BYTES as u64 + 1
}
