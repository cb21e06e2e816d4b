//! Storage for the short row of each resource, in copy-on-write chunks: a change copies a chunk that a reader still
//! holds.

use std::sync::Arc;

use super::ResourceId;
use super::fields::RowFields;
use super::ngram_filter::{ChunkSignature, SearchHints};
use super::slots::{CHUNK_SIZE, ChunkBitSet, Slot, split_slot};

/// The number of signatures that a search reads at a time. One that stops early needs only the first batch.
const CHUNKS_PER_BATCH: usize = 64;

/// The rows of one range of slots.
#[derive(Clone, Debug, Default)]
struct RowChunk {
    ids: Vec<ResourceId>,
    /// The offset in `bytes` at which each row ends.
    end_offsets: Vec<u32>,
    bytes: Vec<u8>,
    /// The slots that have a row.
    occupied: ChunkBitSet,
}

impl RowChunk {
    fn row(&self, row_index: usize) -> Option<RowFields<'_>> {
        let end_offset = |index: usize| self.end_offsets.get(index).map(|end| *end as usize);
        let start = row_index.checked_sub(1).map_or(Some(0), end_offset)?;
        self.bytes.get(start..end_offset(row_index)?).filter(|row| !row.is_empty()).map(RowFields)
    }

    fn push(&mut self, id: ResourceId, row: &[u8]) {
        self.occupied.insert(self.ids.len());
        self.ids.push(id);
        self.bytes.extend_from_slice(row);
        // A chunk stays far below 4 GiB: a record holds at most 1 MiB, which bounds the names in it.
        self.end_offsets.push(u32::try_from(self.bytes.len()).unwrap_or(u32::MAX));
        if self.ids.len() == CHUNK_SIZE {
            self.ids.shrink_to_fit();
            self.end_offsets.shrink_to_fit();
            self.bytes.shrink_to_fit();
        }
    }

    /// Replaces a row. An empty row frees the slot.
    fn put(&mut self, row_index: usize, id: ResourceId, row: &[u8]) {
        let old = self.row(row_index).map_or(0, |row| row.0.len());
        let Some(end) = self.end_offsets.get(row_index).map(|end| *end as usize) else { return };
        self.bytes.reserve_exact(row.len().saturating_sub(old));
        self.bytes.splice(end - old..end, row.iter().copied());
        for end in self.end_offsets.iter_mut().skip(row_index) {
            *end = u32::try_from(*end as usize + row.len() - old).unwrap_or(u32::MAX);
        }
        if let Some(stored_id) = self.ids.get_mut(row_index) {
            *stored_id = id;
        }
        self.occupied.set(row_index, !row.is_empty());
    }

    fn build_signature(&self) -> ChunkSignature {
        ChunkSignature::build((0..CHUNK_SIZE).filter_map(|offset| Some((offset, self.row(offset)?))))
    }
}

#[derive(Clone, Debug, Default)]
struct IndexedChunk {
    /// Changes whenever the chunk is modified.
    version: u64,
    /// Built once the chunk is full. Until then a search scans all of its rows.
    signature: ChunkSignature,
    data: Arc<RowChunk>,
}

impl IndexedChunk {
    fn push(&mut self, id: ResourceId, row: &[u8]) {
        let chunk = Arc::make_mut(&mut self.data);
        chunk.push(id, row);
        if chunk.ids.len() == CHUNK_SIZE {
            self.signature = chunk.build_signature();
        }
    }

    fn put(&mut self, row_index: usize, id: ResourceId, row: &[u8]) {
        Arc::make_mut(&mut self.data).put(row_index, id, row);
        if !self.signature.is_empty() {
            self.signature.put(row_index, RowFields(row));
        }
    }

    /// Returns the slots whose rows may match.
    fn candidates(&self, hints: &SearchHints) -> ChunkBitSet {
        self.signature.candidates(hints).unwrap_or_else(|| self.data.occupied)
    }
}

/// The rows of a list by slot. A clone is cheap, and is not affected by later changes.
#[derive(Clone, Debug, Default)]
pub(super) struct RowStore {
    chunks: Arc<Vec<IndexedChunk>>,
    /// Slots freed by removed resources.
    free_slots: Arc<Vec<Slot>>,
    count: usize,
    change_count: u64,
    /// The number of inserts and removals. Every resource keeps its slot as long as this is unchanged.
    pub(super) slot_version: u64,
}

/// A read-only view of one chunk, for searches.
#[derive(Clone, Copy)]
pub(super) struct ChunkView<'a> {
    /// Changes whenever a row of this chunk changes.
    pub(super) version: u64,
    chunk: &'a IndexedChunk,
}

impl<'a> ChunkView<'a> {
    fn new(indexed: &'a IndexedChunk) -> Self {
        Self { version: indexed.version, chunk: indexed }
    }

    /// Returns the slots that have a row.
    pub(super) fn occupied(self) -> ChunkBitSet {
        self.chunk.data.occupied
    }

    /// Returns the slots whose rows may match.
    pub(super) fn candidates(self, hints: &SearchHints) -> ChunkBitSet {
        let mut rows = self.chunk.candidates(hints);
        self.narrow(&mut rows, hints);
        rows
    }

    /// Applies the hints that [`RowStore::candidates`] leaves out.
    pub(super) fn narrow(self, rows: &mut ChunkBitSet, hints: &SearchHints) {
        self.chunk.signature.narrow(rows, hints);
        hints.narrow(rows, &self.chunk.data.bytes, &self.chunk.data.end_offsets);
    }

    /// Returns the row at an offset in the chunk.
    pub(super) fn row(self, row_index: usize) -> Option<RowFields<'a>> {
        self.chunk.data.row(row_index)
    }
}

impl RowStore {
    pub(super) const fn len(&self) -> usize {
        self.count
    }

    pub(super) fn row(&self, slot: Slot) -> Option<RowFields<'_>> {
        let (chunk, row_index) = split_slot(slot);
        self.chunks.get(chunk)?.data.row(row_index)
    }

    /// Returns the ID of the resource in a slot.
    pub(super) fn id(&self, slot: Slot) -> Option<&ResourceId> {
        let (chunk, row_index) = split_slot(slot);
        self.chunks.get(chunk)?.data.ids.get(row_index)
    }

    pub(super) fn get(&self, slot: Slot) -> Option<(ResourceId, RowFields<'_>)> {
        Some((*self.id(slot)?, self.row(slot)?))
    }

    pub(super) fn chunk_views(&self) -> impl ExactSizeIterator<Item = ChunkView<'_>> {
        self.chunks.iter().map(ChunkView::new)
    }

    /// Returns the slots whose rows may match, for a batch of chunks that begins at `first`. Only signatures are read,
    /// so that the processor fetches those of several chunks from memory in parallel.
    pub(super) fn candidates(&self, hints: &SearchHints, first: usize) -> impl Iterator<Item = ChunkBitSet> {
        self.chunks.iter().skip(first).take(CHUNKS_PER_BATCH).map(move |indexed| indexed.candidates(hints))
    }

    pub(super) fn chunk_view(&self, chunk_index: usize) -> Option<ChunkView<'_>> {
        self.chunks.get(chunk_index).map(ChunkView::new)
    }

    /// Returns a copy of the hints with the most selective ones first.
    pub(super) fn prioritize_hints(&self, hints: &SearchHints) -> SearchHints {
        let mut hints = hints.clone();
        if let Some(indexed) = self.chunks.first() {
            hints.keep_most_selective(&indexed.signature);
        }
        hints
    }

    fn modify_chunk(&mut self, chunk: usize, f: impl FnOnce(&mut IndexedChunk)) {
        self.change_count += 1;
        let chunks = Arc::make_mut(&mut self.chunks);
        if chunk == chunks.len() {
            chunks.push(IndexedChunk::default());
        }
        if let Some(indexed) = chunks.get_mut(chunk) {
            indexed.version = self.change_count;
            f(indexed);
        }
    }

    /// Inserts a new row and returns its slot.
    pub(super) fn insert(&mut self, id: ResourceId, row: &[u8]) -> Slot {
        self.count += 1;
        self.slot_version += 1;
        if let Some(slot) = self.free_slots.last().copied() {
            Arc::make_mut(&mut self.free_slots).pop();
            let (chunk, row_index) = split_slot(slot);
            self.modify_chunk(chunk, |indexed| indexed.put(row_index, id, row));
            return slot;
        }
        let last = self.chunks.len().saturating_sub(1);
        let used = self.chunks.last().map_or(0, |indexed| indexed.data.ids.len());
        let (chunk, row_index) = if used == CHUNK_SIZE { (last + 1, 0) } else { (last, used) };
        self.modify_chunk(chunk, |indexed| indexed.push(id, row));
        // More resources than a `Slot` can number would not fit into memory.
        Slot::try_from(chunk * CHUNK_SIZE + row_index).unwrap_or(Slot::MAX)
    }

    /// Replaces the row in a slot.
    pub(super) fn replace(&mut self, slot: Slot, id: ResourceId, row: &[u8]) {
        let (chunk, row_index) = split_slot(slot);
        self.modify_chunk(chunk, |indexed| indexed.put(row_index, id, row));
    }

    pub(super) fn remove(&mut self, slot: Slot) {
        self.count -= 1;
        self.slot_version += 1;
        self.replace(slot, ResourceId::default(), &[]);
        Arc::make_mut(&mut self.free_slots).push(slot);
    }
}
