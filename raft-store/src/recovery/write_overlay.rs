//! A state with pending writes on top of it that are not on disk yet.

use std::collections::BTreeMap;
use std::ops::Bound;

use raft_store_core::kv::{Batch, KvPair, WriteOp};
use raft_store_core::{Keyspace, KvError, ReadKv};

type PendingWrites = BTreeMap<Vec<u8>, Option<Vec<u8>>>;

/// An overlay that, unlike the state machine's, supports range scans. It is kept in memory, because the log tail that
/// it replays is small.
pub(super) struct WriteOverlay<'a> {
    base: &'a dyn ReadKv,
    state: PendingWrites,
    outcomes: PendingWrites,
    batch: Batch,
}

impl<'a> WriteOverlay<'a> {
    pub(super) fn new(base: &'a dyn ReadKv) -> Self {
        Self { base, state: PendingWrites::new(), outcomes: PendingWrites::new(), batch: Batch::default() }
    }

    /// Adds writes. Reads ignore range deletions: only outcomes are deleted that way, and they are not scanned again.
    pub(super) fn add(&mut self, batch: Batch) {
        for write in &batch.writes {
            match write {
                WriteOp::Set(Keyspace::State, key, value) => drop(self.state.insert(key.clone(), value.clone())),
                WriteOp::Set(Keyspace::Outcomes, key, value) => drop(self.outcomes.insert(key.clone(), value.clone())),
                WriteOp::DeleteRange(..) => {}
            }
        }
        self.batch.writes.extend(batch.writes);
    }

    pub(super) fn into_batch(self) -> Batch {
        self.batch
    }

    const fn pending_writes(&self, space: Keyspace) -> &PendingWrites {
        match space {
            Keyspace::State => &self.state,
            Keyspace::Outcomes => &self.outcomes,
        }
    }
}

impl ReadKv for WriteOverlay<'_> {
    fn get(&self, space: Keyspace, key: &[u8]) -> Result<Option<Vec<u8>>, KvError> {
        self.pending_writes(space).get(key).map_or_else(|| self.base.get(space, key), |value| Ok(value.clone()))
    }

    fn range(&self, space: Keyspace, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<KvPair>, KvError> {
        if from >= to {
            return Ok(Vec::new());
        }
        // Each write may shadow one pair of the base, so that many more pairs are read.
        let bounds = (Bound::Included(from), Bound::Excluded(to));
        let pending: Vec<_> = self.pending_writes(space).range::<[u8], _>(bounds).collect();
        let base_pairs = self.base.range(space, from, to, limit.saturating_add(pending.len()))?;
        let mut merged: BTreeMap<Vec<u8>, Option<Vec<u8>>> =
            base_pairs.into_iter().map(|(key, value)| (key, Some(value))).collect();
        merged.extend(pending.into_iter().map(|(key, value)| (key.clone(), value.clone())));
        Ok(merged.into_iter().filter_map(|(key, value)| Some((key, value?))).take(limit).collect())
    }
}

#[cfg(test)]
mod tests {
    use raft_store_core::Timestamp;
    use raft_store_core::kv::prefix_end;
    use raft_store_core::memory::MemoryStore;

    use super::*;

    #[test]
    fn pending_writes_shadow_the_base_state() {
        let store = MemoryStore::new(Timestamp(1), []);
        let snapshot = store.kv().snapshot();
        let set = |key: &str, value: Option<&str>| {
            WriteOp::Set(Keyspace::State, format!("~{key}").into_bytes(), value.map(|value| value.as_bytes().to_vec()))
        };
        let mut base_pairs = WriteOverlay::new(&snapshot);
        base_pairs.add(Batch { writes: vec![set("a", Some("1")), set("b", Some("2")), set("c", Some("3"))] });
        let mut top = WriteOverlay::new(&base_pairs);
        top.add(Batch { writes: vec![set("b", None), set("d", Some("4")), set("c", Some("5"))] });
        let read_range = |limit| -> Vec<String> {
            let pairs = top.range(Keyspace::State, b"~", &prefix_end(b"~"), limit).unwrap();
            pairs.into_iter().map(|(key, value)| String::from_utf8([key, value].concat()).unwrap()).collect()
        };
        assert_eq!(read_range(9), ["~a1", "~c5", "~d4"]);
        assert_eq!(read_range(2), ["~a1", "~c5"]);
        assert_eq!(top.get(Keyspace::State, b"~b").unwrap(), None);
        assert_eq!(top.get(Keyspace::State, b"~a").unwrap(), Some(b"1".to_vec()));
    }
}
