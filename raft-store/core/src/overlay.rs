//! The writes of a batch on top of a snapshot.

use std::collections::HashMap;

use crate::kv::{Batch, Keyspace, KvError, KvPair, ReadKv, WriteOp};

/// A snapshot with a batch's writes on top of it, so that each entry in the batch sees the earlier ones.
pub struct Overlay<'a> {
    base: &'a dyn ReadKv,
    state: HashMap<Vec<u8>, Option<Vec<u8>>>,
    outcomes: HashMap<Vec<u8>, Option<Vec<u8>>>,
    batch: Batch,
}

impl<'a> Overlay<'a> {
    /// Creates an overlay without writes.
    #[must_use]
    pub fn new(base: &'a dyn ReadKv) -> Self {
        Self { base, state: HashMap::new(), outcomes: HashMap::new(), batch: Batch::default() }
    }

    /// Adds a write.
    pub fn set(&mut self, space: Keyspace, key: Vec<u8>, value: Option<Vec<u8>>) {
        self.batch.writes.push(WriteOp::Set(space, key.clone(), value.clone()));
        match space {
            Keyspace::State => self.state.insert(key, value),
            Keyspace::Outcomes => self.outcomes.insert(key, value),
        };
    }

    /// Adds a write whose key this batch does not read again.
    pub fn push(&mut self, write: WriteOp) {
        self.batch.writes.push(write);
    }

    /// Returns all writes as a batch.
    #[must_use]
    pub fn into_batch(self) -> Batch {
        self.batch
    }
}

impl ReadKv for Overlay<'_> {
    fn get(&self, space: Keyspace, key: &[u8]) -> Result<Option<Vec<u8>>, KvError> {
        let top = match space {
            Keyspace::State => self.state.get(key),
            Keyspace::Outcomes => self.outcomes.get(key),
        };
        top.map_or_else(|| self.base.get(space, key), |value| Ok(value.clone()))
    }

    fn range(&self, _: Keyspace, _: &[u8], _: &[u8], _: usize) -> Result<Vec<KvPair>, KvError> {
        Err(KvError("apply does not scan".to_owned()))
    }
}
