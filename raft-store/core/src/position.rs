//! The apply position: the last applied index, the cluster time and the cluster level.

use crate::abort::AbortError;
use crate::ids::{ClusterLevel, Revision, Timestamp};
use crate::kv::{Batch, Keyspace, ReadKv, WriteOp};

/// The key of the position record: the meta record `position` (see [`crate::layout`]).
pub const POSITION_KEY: [u8; 9] = *b"\0position";

/// The last applied index, cluster time and cluster level of a state. Read from the same snapshot as the records.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ApplyPosition {
    /// The last applied index.
    pub applied: Revision,
    /// Cluster time: the highest entry timestamp so far.
    pub clock: Timestamp,
    /// The cluster level.
    pub level: ClusterLevel,
}

impl ApplyPosition {
    /// Reads the position of a snapshot. An empty snapshot is at index and time zero, and at the first level.
    ///
    /// # Errors
    /// When storage fails or the record is malformed.
    pub fn read(kv: &dyn ReadKv) -> Result<Self, AbortError> {
        let Some(bytes) = kv.get(Keyspace::State, &POSITION_KEY)? else {
            return Ok(Self { level: ClusterLevel::FIRST, ..Self::default() });
        };
        let corrupt_error = || AbortError::corrupt("position");
        let (applied, rest) = bytes.split_first_chunk::<8>().ok_or_else(corrupt_error)?;
        let (clock, rest) = rest.split_first_chunk::<8>().ok_or_else(corrupt_error)?;
        let level: [u8; 4] = rest.try_into().map_err(|_| corrupt_error())?;
        Ok(Self {
            applied: Revision(u64::from_be_bytes(*applied)),
            clock: Timestamp(u64::from_be_bytes(*clock)),
            level: ClusterLevel(u32::from_be_bytes(level)),
        })
    }

    /// Returns the applied index in a stored position record; `None` if the bytes are not such a record.
    #[must_use]
    pub fn parse_applied_index(record: &[u8]) -> Option<Revision> {
        record.first_chunk::<8>().map(|bytes| Revision(u64::from_be_bytes(*bytes)))
    }

    /// Returns the applied index after a batch, if the batch writes a position.
    #[must_use]
    pub fn applied_index_after(batch: &Batch) -> Option<Revision> {
        batch.writes.iter().rev().find_map(|write| match write {
            WriteOp::Set(Keyspace::State, key, Some(value)) if *key == POSITION_KEY => Self::parse_applied_index(value),
            _ => None,
        })
    }

    /// Returns the write that stores this position.
    #[must_use]
    pub fn to_write_op(&self) -> WriteOp {
        let mut bytes = self.applied.0.to_be_bytes().to_vec();
        bytes.extend_from_slice(&self.clock.0.to_be_bytes());
        bytes.extend_from_slice(&self.level.0.to_be_bytes());
        WriteOp::Set(Keyspace::State, POSITION_KEY.to_vec(), Some(bytes))
    }
}
