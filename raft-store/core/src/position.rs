//! The apply position: the last applied index, the cluster time and the cluster level.

use crate::ids::{Level, Revision, Timestamp};
use crate::kv::{Batch, Keyspace, ReadKv, Write};
use crate::read::Abort;

/// The key of the position record: the meta record `position` (see [`crate::layout`]).
pub const POSITION: [u8; 9] = *b"\0position";

/// The last applied index, cluster time and cluster level of a state. Read from the same snapshot as the records.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Position {
    /// The last applied index.
    pub applied: Revision,
    /// Cluster time: the highest entry timestamp so far.
    pub clock: Timestamp,
    /// The cluster level.
    pub level: Level,
}

impl Position {
    /// Reads the position of a snapshot. An empty snapshot is at index and time zero, and at the first level.
    ///
    /// # Errors
    /// When storage fails or the record is malformed.
    pub fn read(kv: &dyn ReadKv) -> Result<Self, Abort> {
        let Some(bytes) = kv.get(Keyspace::State, &POSITION)? else {
            return Ok(Self { level: Level::FIRST, ..Self::default() });
        };
        let bad = || Abort::corrupt("position");
        let (applied, rest) = bytes.split_first_chunk::<8>().ok_or_else(bad)?;
        let (clock, rest) = rest.split_first_chunk::<8>().ok_or_else(bad)?;
        let level: [u8; 4] = rest.try_into().map_err(|_| bad())?;
        Ok(Self {
            applied: Revision(u64::from_be_bytes(*applied)),
            clock: Timestamp(u64::from_be_bytes(*clock)),
            level: Level(u32::from_be_bytes(level)),
        })
    }

    /// Returns the applied index in a stored position record; `None` if the bytes are not such a record.
    #[must_use]
    pub fn applied_in(record: &[u8]) -> Option<Revision> {
        record.first_chunk::<8>().map(|bytes| Revision(u64::from_be_bytes(*bytes)))
    }

    /// Returns the applied index after a batch, if the batch writes a position.
    #[must_use]
    pub fn after(batch: &Batch) -> Option<Revision> {
        batch.writes.iter().rev().find_map(|write| match write {
            Write::Set(Keyspace::State, key, Some(value)) if *key == POSITION => Self::applied_in(value),
            _ => None,
        })
    }

    /// Returns the write that stores this position.
    #[must_use]
    pub fn write(&self) -> Write {
        let mut bytes = self.applied.0.to_be_bytes().to_vec();
        bytes.extend_from_slice(&self.clock.0.to_be_bytes());
        bytes.extend_from_slice(&self.level.0.to_be_bytes());
        Write::Set(Keyspace::State, POSITION.to_vec(), Some(bytes))
    }
}
