//! Sort indexes, which order resources by some of their fields. The values are read from the rows.

use std::cmp::Ordering;
use std::ops::Range;
use std::sync::Arc;

use super::Id;
use super::fields::{Field, Fields};
use super::rows::Rows;
use super::slots::Slot;

/// The maximum number of slots in a chunk. A change copies 4 KiB if a reader still holds the chunk.
const MOST: usize = 1024;
/// The number of slots by which a chunk grows when its capacity is used up. `Vec` would double its memory.
const ROOM: usize = 64;
/// The number of bytes of a value that are compared at a time when a whole index is built.
const HEAD: usize = 7;

/// The one or two fields whose first values resources are sorted by. With no field, they are sorted only by ID.
pub(super) type By = &'static [Field];

/// The values by which a resource is sorted. A resource without any sorts last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
struct Values<'a> {
    is_none: bool,
    first: &'a [u8],
    second: &'a [u8],
}

impl<'a> Values<'a> {
    fn of(by: By, row: Fields<'a>) -> Self {
        let value = |at: usize| by.get(at).and_then(|by| row.first(*by));
        let (first, second) = (value(0), value(1));
        let is_none = first.or(second).is_none();
        Self { is_none, first: first.unwrap_or_default(), second: second.unwrap_or_default() }
    }

    /// Packs some bytes of both values, starting at offset `from`, into a number that sorts the same way. Names contain
    /// no zero byte, so one can separate the values.
    fn head(&self, from: usize) -> u64 {
        if self.is_none {
            return u64::MAX;
        }
        let second = (!self.second.is_empty()).then_some([0].iter().chain(self.second)).into_iter().flatten();
        let mut rest = self.first.get(from.min(self.first.len())..).unwrap_or_default().iter().chain(second);
        if let Some(skipped) = from.checked_sub(self.first.len() + 1) {
            // Everything before the offset is in the first value, or is the zero byte after it.
            rest.nth(skipped);
        }
        let (mut bytes, mut length) = ([0; 8], 0);
        for (to, byte) in bytes.iter_mut().take(HEAD).zip(rest.by_ref()) {
            (*to, length) = (*byte, length + 1);
        }
        // The length goes last, so that `a` sorts before `a\0`. It is one greater if more bytes follow.
        u64::from_be_bytes(bytes) | (length + u64::from(rest.next().is_some()))
    }
}

/// The sort key: the values, then the ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Key<'a> {
    values: Values<'a>,
    id: Id,
}

impl<'a> Key<'a> {
    /// Returns the sort key of a resource.
    pub(super) fn of(by: By, id: Id, row: Fields<'a>) -> Self {
        Self { values: Values::of(by, row), id }
    }

    /// Builds a sort key from a value, for indexes over at most one field.
    pub(super) fn at(value: Option<&'a [u8]>, id: Id) -> Self {
        Self { values: Values { is_none: value.is_none(), first: value.unwrap_or_default(), second: &[] }, id }
    }

    /// Returns a number that preserves the order: a greater key has an equal or greater number.
    fn head(&self, by: By) -> u64 {
        if !by.is_empty() {
            return self.values.head(0);
        }
        self.id.first_chunk().copied().map_or(0, u64::from_be_bytes)
    }
}

/// A run of consecutive slots in a sort index.
#[derive(Clone, Debug)]
struct Piece {
    /// The [`head`] of the first slot's key, so that finding the right chunk reads few rows.
    head: u64,
    slots: Arc<Vec<Slot>>,
}

/// The slots of a list in sorted order. A clone is cheap, and is not affected by later changes.
#[derive(Clone, Debug, Default)]
pub(super) struct Ordered {
    by: By,
    pieces: Arc<Vec<Piece>>,
}

impl Ordered {
    /// Creates an empty index.
    pub(super) fn new(by: By) -> Self {
        Self { by, pieces: Arc::default() }
    }

    /// Builds the index by sorting all rows, which `by_id` supplies in order of ID.
    pub(super) fn of(by: By, rows: &Rows, by_id: &Self) -> Self {
        let head = |slot, from| rows.row(slot).map_or(u64::MAX, |row| Values::of(by, row).head(from));
        let mut all: Vec<(u64, Slot)> = by_id.slots(0..rows.len()).map(|slot| (head(slot, 0), slot)).collect();
        // Sort by the first bytes of the values, then sort each run of ties by the following bytes. Many values share a
        // prefix, and comparing pairs of rows would spend most of the time fetching them from memory.
        let mut equal = vec![(0..all.len(), 0)];
        while let Some((range, from)) = equal.pop() {
            let Some(part) = all.get_mut(range.clone()) else { continue };
            if from > 0 {
                for (bytes, slot) in part.iter_mut() {
                    *bytes = head(*slot, from);
                }
            }
            // The sort is stable, so equal values stay in order of ID.
            part.sort_by_key(|(bytes, _)| *bytes);
            let mut start = range.start;
            for run in part.chunk_by(|(one, _), (other, _)| one == other) {
                if run.len() > 1 && run.first().is_some_and(|(bytes, _)| goes_on(*bytes)) {
                    equal.push((start..start + run.len(), from + HEAD));
                }
                start += run.len();
            }
        }
        let mut order = Self::new(by);
        // Fill chunks to three quarters, to leave room for later inserts.
        let parts = all.chunks(MOST / 4 * 3).map(|part| part.iter().map(|(_, slot)| *slot).collect());
        order.pieces = Arc::new(parts.map(|slots| order.piece(rows, slots)).collect());
        order
    }

    pub(super) const fn by(&self) -> By {
        self.by
    }

    fn key<'a>(&self, rows: &'a Rows, slot: Slot) -> Option<Key<'a>> {
        rows.get(slot).map(|(id, row)| Key::of(self.by, id, row))
    }

    fn piece(&self, rows: &Rows, slots: Vec<Slot>) -> Piece {
        let first = slots.first().and_then(|slot| self.key(rows, *slot));
        Piece { head: first.map_or(u64::MAX, |key| key.head(self.by)), slots: Arc::new(slots) }
    }

    /// Returns whether a slot sorts before `key` or, with `with_it`, has that key. Fetching rows from memory dominates
    /// the cost, so nothing unnecessary is read.
    fn is_before(&self, rows: &Rows, slot: Slot, key: &Key<'_>, with_it: bool) -> bool {
        let order = match rows.row(slot) {
            Some(row) if !self.by.is_empty() => Values::of(self.by, row).cmp(&key.values),
            _ => Ordering::Equal,
        };
        match order.then_with(|| rows.id(slot).cmp(&Some(&key.id))) {
            Ordering::Less => true,
            Ordering::Equal => with_it,
            Ordering::Greater => false,
        }
    }

    /// Returns the chunk that a key belongs to, and its position in that chunk.
    fn find(&self, rows: &Rows, key: &Key<'_>, with_it: bool) -> (usize, usize) {
        let head = key.head(self.by);
        let is_before = |slot: &Slot, with_it| self.is_before(rows, *slot, key, with_it);
        let starts_before = |piece: &Piece| match piece.head.cmp(&head) {
            Ordering::Equal => piece.slots.first().is_some_and(|slot| is_before(slot, true)),
            order => order.is_lt(),
        };
        let at = self.pieces.partition_point(starts_before).saturating_sub(1);
        let Some(piece) = self.pieces.get(at) else { return (at, 0) };
        // New users go at the end of some indexes, as do all rows while the tables are loaded.
        if piece.slots.last().is_some_and(|slot| is_before(slot, with_it)) {
            return (at, piece.slots.len());
        }
        (at, piece.slots.partition_point(|slot| is_before(slot, with_it)))
    }

    /// Counts the slots that sort before `key`. With `with_it`, a slot that has the key is counted too.
    pub(super) fn before(&self, rows: &Rows, key: &Key<'_>, with_it: bool) -> usize {
        let (at, within) = self.find(rows, key, with_it);
        self.pieces.iter().take(at).map(|piece| piece.slots.len()).sum::<usize>() + within
    }

    /// Returns the slot of the resource that has this key.
    pub(super) fn get(&self, rows: &Rows, key: &Key<'_>) -> Option<Slot> {
        let (at, within) = self.find(rows, key, false);
        let slot = *self.pieces.get(at)?.slots.get(within)?;
        (self.key(rows, slot)? == *key).then_some(slot)
    }

    /// Iterates over the slots at these positions.
    pub(super) fn slots(&self, places: Range<usize>) -> impl DoubleEndedIterator<Item = Slot> {
        let mut start = 0;
        let part = |piece: &Piece| {
            let within = |place: usize| place.saturating_sub(start).min(piece.slots.len());
            let range = within(places.start)..within(places.end);
            start += piece.slots.len();
            range
        };
        let ranges: Vec<_> = self.pieces.iter().map(part).collect();
        let parts = self.pieces.iter().zip(ranges).filter_map(|(piece, range)| piece.slots.get(range));
        parts.flatten().copied()
    }

    /// Returns whether a resource changes position when its row changes from `old` to `new`. `None` means that it has
    /// no row.
    pub(super) fn is_moved(&self, old: Option<Fields<'_>>, new: Option<Fields<'_>>) -> bool {
        let values = |row| Values::of(self.by, row);
        old.map(values) != new.map(values)
    }

    /// Removes a slot. `rows` must still hold its old row.
    pub(super) fn remove(&mut self, rows: &Rows, slot: Slot) {
        let Some((at, within)) = self.key(rows, slot).map(|key| self.find(rows, &key, false)) else { return };
        if self.pieces.get(at).and_then(|piece| piece.slots.get(within)) != Some(&slot) {
            return;
        }
        let pieces = Arc::make_mut(&mut self.pieces);
        let Some(piece) = pieces.get_mut(at) else { return };
        let slots = Arc::make_mut(&mut piece.slots);
        slots.remove(within);
        match slots.first().copied() {
            None => drop(pieces.remove(at)),
            Some(first) if within == 0 => self.lead(rows, at, first),
            Some(_) => {}
        }
    }

    /// Updates a chunk's cached prefix after its first slot has changed.
    fn lead(&mut self, rows: &Rows, at: usize, first: Slot) {
        let head = self.key(rows, first).map(|key| key.head(self.by));
        if let (Some(piece), Some(head)) = (Arc::make_mut(&mut self.pieces).get_mut(at), head) {
            piece.head = head;
        }
    }

    /// Inserts a slot. `rows` must already hold its new row.
    pub(super) fn insert(&mut self, rows: &Rows, slot: Slot) {
        let Some((at, within)) = self.key(rows, slot).map(|key| self.find(rows, &key, false)) else { return };
        let is_last = at + 1 >= self.pieces.len();
        let room = self.pieces.get(at).map_or(0, |piece| MOST.saturating_sub(piece.slots.len()));
        // Rows that are added at the end, such as the newest users, start a new chunk instead of splitting a full one.
        if room == 0 && is_last && (within == MOST || self.pieces.is_empty()) {
            let piece = self.piece(rows, vec![slot]);
            Arc::make_mut(&mut self.pieces).push(piece);
            return;
        }
        let Some(piece) = Arc::make_mut(&mut self.pieces).get_mut(at) else { return };
        let slots = Arc::make_mut(&mut piece.slots);
        if slots.len() == slots.capacity() {
            slots.reserve_exact(ROOM);
        }
        slots.insert(within, slot);
        let half = (room == 0).then(|| slots.split_off(slots.len() / 2));
        if within == 0 {
            self.lead(rows, at, slot);
        }
        if let Some(half) = half {
            let half = self.piece(rows, half);
            Arc::make_mut(&mut self.pieces).insert(at + 1, half);
        }
    }
}

const fn goes_on(head: u64) -> bool {
    head & 0xff == HEAD as u64 + 1
}
