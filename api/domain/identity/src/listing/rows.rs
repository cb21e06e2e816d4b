//! Storage for the short row of each resource, in copy-on-write chunks: a change copies a chunk that a reader still
//! holds.

use std::sync::Arc;

use super::Id;
use super::fields::Fields;
use super::signature::{Clues, Signature};
use super::slots::{PIECE, PieceSet, Slot, parts};

/// The rows of one range of slots.
#[derive(Clone, Debug, Default)]
struct Piece {
    ids: Vec<Id>,
    /// The offset in `bytes` at which each row ends.
    ends: Vec<u32>,
    bytes: Vec<u8>,
    /// The slots that have a row.
    taken: PieceSet,
}

impl Piece {
    fn row(&self, at: usize) -> Option<Fields<'_>> {
        let end = |at: usize| self.ends.get(at).map(|end| *end as usize);
        let start = at.checked_sub(1).map_or(Some(0), end)?;
        self.bytes.get(start..end(at)?).filter(|row| !row.is_empty()).map(Fields)
    }

    fn push(&mut self, id: Id, row: &[u8]) {
        self.taken.set(self.ids.len(), true);
        self.ids.push(id);
        self.bytes.extend_from_slice(row);
        // A chunk stays far below 4 GiB: a record holds at most 1 MiB, which bounds the names in it.
        self.ends.push(u32::try_from(self.bytes.len()).unwrap_or(u32::MAX));
        if self.ids.len() == PIECE {
            self.ids.shrink_to_fit();
            self.ends.shrink_to_fit();
            self.bytes.shrink_to_fit();
        }
    }

    /// Replaces a row. An empty row frees the slot.
    fn put(&mut self, at: usize, id: Id, row: &[u8]) {
        let old = self.row(at).map_or(0, |row| row.0.len());
        let Some(end) = self.ends.get(at).map(|end| *end as usize) else { return };
        self.bytes.reserve_exact(row.len().saturating_sub(old));
        self.bytes.splice(end - old..end, row.iter().copied());
        for end in self.ends.iter_mut().skip(at) {
            *end = u32::try_from(*end as usize + row.len() - old).unwrap_or(u32::MAX);
        }
        if let Some(known) = self.ids.get_mut(at) {
            *known = id;
        }
        self.taken.set(at, !row.is_empty());
    }

    fn signature(&self) -> Signature {
        Signature::of((0..PIECE).filter_map(|at| Some((at, self.row(at)?))))
    }
}

#[derive(Clone, Debug, Default)]
struct Place {
    /// Changes whenever the chunk is modified.
    version: u64,
    /// Built once the chunk is full. Until then a search scans all of its rows.
    signature: Signature,
    piece: Arc<Piece>,
}

impl Place {
    fn push(&mut self, id: Id, row: &[u8]) {
        let piece = Arc::make_mut(&mut self.piece);
        piece.push(id, row);
        if piece.ids.len() == PIECE {
            self.signature = piece.signature();
        }
    }

    fn put(&mut self, at: usize, id: Id, row: &[u8]) {
        Arc::make_mut(&mut self.piece).put(at, id, row);
        if !self.signature.is_empty() {
            self.signature.put(at, Fields(row));
        }
    }

    /// Returns the slots whose rows may match.
    fn candidates(&self, clues: &Clues) -> PieceSet {
        self.signature.find(clues).unwrap_or_else(|| self.piece.taken)
    }
}

/// The rows of a list by slot. A clone is cheap, and is not affected by later changes.
#[derive(Clone, Debug, Default)]
pub(super) struct Rows {
    places: Arc<Vec<Place>>,
    /// Slots freed by removed resources.
    free: Arc<Vec<Slot>>,
    count: usize,
    changes: u64,
}

/// A read-only view of one chunk, for searches.
#[derive(Clone, Copy)]
pub(super) struct PieceRows<'a> {
    /// Changes whenever a row of this chunk changes.
    pub(super) version: u64,
    place: &'a Place,
}

impl<'a> PieceRows<'a> {
    fn of(place: &'a Place) -> Self {
        Self { version: place.version, place }
    }

    /// Returns the slots that have a row.
    pub(super) fn taken(self) -> PieceSet {
        self.place.piece.taken
    }

    /// Returns the slots whose rows may match.
    pub(super) fn candidates(self, clues: &Clues) -> PieceSet {
        let mut rows = self.place.candidates(clues);
        self.narrow(&mut rows, clues);
        rows
    }

    /// Keeps in `rows` only those that contain the search text, if that text is too short to have n-gram buckets.
    pub(super) fn narrow(self, rows: &mut PieceSet, clues: &Clues) {
        clues.narrow(rows, &self.place.piece.bytes, &self.place.piece.ends);
    }

    /// Returns the row at an offset in the chunk.
    pub(super) fn row(self, at: usize) -> Option<Fields<'a>> {
        self.place.piece.row(at)
    }
}

impl Rows {
    pub(super) const fn len(&self) -> usize {
        self.count
    }

    pub(super) fn row(&self, slot: Slot) -> Option<Fields<'_>> {
        let (piece, at) = parts(slot);
        self.places.get(piece)?.piece.row(at)
    }

    /// Returns the ID of the resource in a slot.
    pub(super) fn id(&self, slot: Slot) -> Option<&Id> {
        let (piece, at) = parts(slot);
        self.places.get(piece)?.piece.ids.get(at)
    }

    pub(super) fn get(&self, slot: Slot) -> Option<(Id, Fields<'_>)> {
        Some((*self.id(slot)?, self.row(slot)?))
    }

    pub(super) fn pieces(&self) -> impl ExactSizeIterator<Item = PieceRows<'_>> {
        self.places.iter().map(PieceRows::of)
    }

    /// Returns, for each chunk, the slots whose rows may match according to its signature. Nothing else is read in
    /// between, so that the processor fetches the signatures of several chunks from memory in parallel.
    pub(super) fn candidates(&self, clues: &Clues) -> Vec<PieceSet> {
        self.places.iter().map(|place| place.candidates(clues)).collect()
    }

    pub(super) fn piece(&self, at: usize) -> Option<PieceRows<'_>> {
        self.places.get(at).map(PieceRows::of)
    }

    /// Returns a copy of the hints with the most selective ones first.
    pub(super) fn choose(&self, clues: &Clues) -> Clues {
        let mut clues = clues.clone();
        if let Some(place) = self.places.first() {
            clues.choose(&place.signature);
        }
        clues
    }

    fn change(&mut self, piece: usize, f: impl FnOnce(&mut Place)) {
        self.changes += 1;
        let places = Arc::make_mut(&mut self.places);
        if piece == places.len() {
            places.push(Place::default());
        }
        if let Some(place) = places.get_mut(piece) {
            place.version = self.changes;
            f(place);
        }
    }

    /// Inserts a new row and returns its slot.
    pub(super) fn insert(&mut self, id: Id, row: &[u8]) -> Slot {
        self.count += 1;
        if let Some(slot) = self.free.last().copied() {
            Arc::make_mut(&mut self.free).pop();
            let (piece, at) = parts(slot);
            self.change(piece, |place| place.put(at, id, row));
            return slot;
        }
        let last = self.places.len().saturating_sub(1);
        let used = self.places.last().map_or(0, |place| place.piece.ids.len());
        let (piece, at) = if used == PIECE { (last + 1, 0) } else { (last, used) };
        self.change(piece, |place| place.push(id, row));
        // More resources than a `Slot` can number would not fit into memory.
        Slot::try_from(piece * PIECE + at).unwrap_or(Slot::MAX)
    }

    /// Replaces the row in a slot.
    pub(super) fn replace(&mut self, slot: Slot, id: Id, row: &[u8]) {
        let (piece, at) = parts(slot);
        self.change(piece, |place| place.put(at, id, row));
    }

    pub(super) fn remove(&mut self, slot: Slot) {
        self.count -= 1;
        self.replace(slot, Id::default(), &[]);
        Arc::make_mut(&mut self.free).push(slot);
    }
}
