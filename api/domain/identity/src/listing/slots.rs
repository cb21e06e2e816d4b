//! Slots, which are the positions of rows in memory, and sets of slots.

/// The position of a row in memory. It does not change while the resource exists.
pub(super) type Slot = u32;

/// The number of slots in a chunk.
pub(super) const CHUNK_SIZE: usize = 512;

/// Splits a slot into its chunk index and its offset in that chunk.
pub(super) const fn split_slot(slot: Slot) -> (usize, usize) {
    (slot as usize / CHUNK_SIZE, slot as usize % CHUNK_SIZE)
}

/// A set of slots of one chunk, with one bit for each. It is aligned so that it occupies a single cache line.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[repr(align(64))]
pub(super) struct ChunkBitSet([u64; CHUNK_SIZE / 64]);

impl ChunkBitSet {
    pub(super) fn contains(&self, bit_index: usize) -> bool {
        self.0.get(bit_index / 64).is_some_and(|bits| bits >> (bit_index % 64) & 1 == 1)
    }

    pub(super) fn insert(&mut self, bit_index: usize) {
        if let Some(bits) = self.0.get_mut(bit_index / 64) {
            *bits |= 1 << (bit_index % 64);
        }
    }

    pub(super) fn remove(&mut self, bit_index: usize) {
        if let Some(bits) = self.0.get_mut(bit_index / 64) {
            *bits &= !(1 << (bit_index % 64));
        }
    }

    pub(super) fn set(&mut self, bit_index: usize, is_set: bool) {
        if is_set {
            self.insert(bit_index);
        } else {
            self.remove(bit_index);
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
        self.0.into_iter().enumerate().flat_map(|(word_index, mut bits)| {
            std::iter::from_fn(move || {
                let lowest = (bits != 0).then(|| bits.trailing_zeros() as usize)?;
                bits &= bits - 1;
                Some(word_index * 64 + lowest)
            })
        })
    }
}

/// A subset of a list's resources. It is valid only for the list that it was selected from.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RowSelection {
    pub(super) chunks: Vec<ChunkBitSet>,
}

impl RowSelection {
    /// Returns the number of selected rows.
    #[must_use]
    pub fn len(&self) -> usize {
        self.chunks.iter().filter(|set| !set.is_empty()).map(ChunkBitSet::len).sum()
    }

    /// Returns whether no row is selected.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.chunks.iter().all(ChunkBitSet::is_empty)
    }

    pub(super) fn contains(&self, slot: Slot) -> bool {
        let (chunk, bit_index) = split_slot(slot);
        self.chunks.get(chunk).is_some_and(|chunk| chunk.contains(bit_index))
    }

    pub(super) fn insert(&mut self, slot: Slot) {
        let (chunk, bit_index) = split_slot(slot);
        if chunk >= self.chunks.len() {
            self.chunks.resize(chunk + 1, ChunkBitSet::default());
        }
        if let Some(chunk) = self.chunks.get_mut(chunk) {
            chunk.insert(bit_index);
        }
    }

    pub(super) fn remove(&mut self, slot: Slot) {
        let (chunk, bit_index) = split_slot(slot);
        if let Some(chunk) = self.chunks.get_mut(chunk) {
            chunk.remove(bit_index);
        }
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = Slot> {
        let occupied = self.chunks.iter().copied().enumerate().filter(|(_, set)| !set.is_empty());
        occupied
            .flat_map(|(chunk, set)| set.iter().map(move |offset| chunk * CHUNK_SIZE + offset))
            .filter_map(|slot| Slot::try_from(slot).ok())
    }
}
