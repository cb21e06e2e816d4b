//! A copy of the whole state at one log index.

use std::io;
use std::sync::Arc;

use super::{CopyPosition, framing};
use crate::machine::{ChunkReader, STATE_FAMILY, SharedState, StreamHeader, build_snapshot, read_position};
use crate::proto::snapshot_chunk::Part;
use crate::recovery::INCARNATION_BITS;
use crate::types::Vote;

/// A batch of records from a copy, as length-prefixed parts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StateBatch {
    /// `state` or `outcomes`.
    pub section: &'static str,
    /// Alternating keys and values.
    pub plaintext: Vec<u8>,
}

/// A copy of the state that is read in pieces. It is a RocksDB checkpoint on disk, deleted when this value is dropped,
/// so a slow reader ties up only some disk space.
pub struct StateCopy {
    chunks: ChunkReader,
    position: CopyPosition,
    /// The number of records, as estimated by the database.
    estimated_records: u64,
}

impl StateCopy {
    pub(super) fn create(shared: &Arc<SharedState>, cluster: String, node: u64) -> io::Result<Self> {
        let snapshot = build_snapshot(shared)?;
        let position = read_position(&snapshot.snapshot)?;
        let last = snapshot.meta.last_log_id.ok_or_else(|| io::Error::other("the state is empty"))?;
        let heading = StreamHeader { vote: Vote::new(0, 0), meta: snapshot.meta, cluster_id: String::new() };
        let position = CopyPosition {
            cluster,
            incarnation: last.index >> INCARNATION_BITS,
            node,
            level: position.level.0,
            index: last.index,
            term: last.leader_id.term,
            time_ms: position.clock.0,
        };
        let database = &shared.database;
        let generation = database.generation.load();
        let estimate_keys = |family: &str| database.engine.property(family, "rocksdb.estimate-num-keys");
        let estimated_records = generation.families().into_iter().filter_map(estimate_keys).sum();
        Ok(Self { chunks: ChunkReader::open(&snapshot.snapshot, &heading)?, position, estimated_records })
    }

    /// Returns the log position of the copy.
    #[must_use]
    pub const fn position(&self) -> &CopyPosition {
        &self.position
    }

    /// Returns the number of records read so far and the estimated total.
    #[must_use]
    pub fn progress(&self) -> (u64, u64) {
        (self.chunks.pairs(), self.estimated_records.max(self.chunks.pairs()))
    }

    /// Reads the next records, about 1 MiB. Returns `None` at the end. This blocks on the disk, so do not call it on an
    /// async runtime thread.
    ///
    /// # Errors
    /// When the disk fails.
    pub fn next_batch(&mut self) -> io::Result<Option<StateBatch>> {
        while let Some(chunk) = self.chunks.next_chunk()? {
            if let Some(Part::Run(run)) = chunk.part {
                let mut plaintext_buffer = Vec::new();
                for pair in &run.pairs {
                    framing::write_part(&mut plaintext_buffer, &pair.key);
                    framing::write_part(&mut plaintext_buffer, &pair.value);
                }
                let section = if run.family == STATE_FAMILY { "state" } else { "outcomes" };
                return Ok(Some(StateBatch { section, plaintext: plaintext_buffer }));
            }
        }
        Ok(None)
    }
}
