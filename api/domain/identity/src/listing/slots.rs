//! Slots, which are the positions of rows in memory, and sets of slots.

/// The position of a row in memory. It does not change while the resource exists.
pub(super) type Slot = u32;

/// The number of slots in a chunk.
pub(super) const PIECE: usize = 512;

/// Splits a slot into its chunk index and its offset in that chunk.
pub(super) const fn parts(slot: Slot) -> (usize, usize) {
    (slot as usize / PIECE, slot as usize % PIECE)
}

/// A set of slots of one chunk, with one bit for each. It is aligned so that it occupies a single cache line.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[repr(align(64))]
pub(super) struct PieceSet([u64; PIECE / 64]);

impl PieceSet {
    pub(super) fn has(&self, at: usize) -> bool {
        self.0.get(at / 64).is_some_and(|bits| bits >> (at % 64) & 1 == 1)
    }

    pub(super) fn set(&mut self, at: usize, to: bool) {
        if let Some(bits) = self.0.get_mut(at / 64) {
            *bits = *bits & !(1 << (at % 64)) | u64::from(to) << (at % 64);
        }
    }

    pub(super) fn len(&self) -> usize {
        self.0.iter().map(|bits| bits.count_ones() as usize).sum()
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.iter().all(|bits| *bits == 0)
    }

    /// Removes the slots that are not in `other`.
    pub(super) fn retain(&mut self, other: &Self) {
        for (bits, other) in self.0.iter_mut().zip(&other.0) {
            *bits &= other;
        }
    }

    pub(super) fn iter(self) -> impl Iterator<Item = usize> {
        self.0.into_iter().enumerate().flat_map(|(at, mut bits)| {
            std::iter::from_fn(move || {
                let lowest = (bits != 0).then(|| bits.trailing_zeros() as usize)?;
                bits &= bits - 1;
                Some(at * 64 + lowest)
            })
        })
    }
}

/// A subset of a list's resources. It is valid only for the list that it was selected from.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Selection {
    pub(super) pieces: Vec<PieceSet>,
}

impl Selection {
    /// Returns the number of selected rows.
    #[must_use]
    pub fn len(&self) -> usize {
        self.pieces.iter().map(PieceSet::len).sum()
    }

    /// Returns whether no row is selected.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.pieces.iter().all(PieceSet::is_empty)
    }

    pub(super) fn has(&self, slot: Slot) -> bool {
        let (piece, at) = parts(slot);
        self.pieces.get(piece).is_some_and(|piece| piece.has(at))
    }

    pub(super) fn set(&mut self, slot: Slot, to: bool) {
        let (piece, at) = parts(slot);
        if to && piece >= self.pieces.len() {
            self.pieces.resize(piece + 1, PieceSet::default());
        }
        if let Some(piece) = self.pieces.get_mut(piece) {
            piece.set(at, to);
        }
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = Slot> {
        let slots = |(piece, set): (usize, &PieceSet)| set.iter().map(move |at| piece * PIECE + at).collect::<Vec<_>>();
        self.pieces.iter().enumerate().flat_map(slots).filter_map(|slot| Slot::try_from(slot).ok())
    }
}
