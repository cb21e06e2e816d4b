//! A test replica: a state, its recorded outcomes, and apply.

use prost::Message;
use raft_store_core::apply::{AppliedEntry, ApplyPosition, FatalApplyError, Overlay, apply};
use raft_store_core::memory::{MemoryKv, MemorySnapshot, PlainSealer};
use raft_store_core::outcomes::Outcomes;
use raft_store_core::{AbortError, AttemptId, Kv, Revision, Timestamp, Tx, View, wire};

#[derive(Default)]
pub(crate) struct Replica {
    pub(crate) kv: MemoryKv,
    pub(crate) outcomes: Outcomes,
    pub(crate) position: ApplyPosition,
}

impl Replica {
    pub(crate) fn new() -> Self {
        Self::open(MemoryKv::default())
    }

    /// Opens a replica as at startup: everything is loaded from the state.
    pub(crate) fn open(kv: MemoryKv) -> Self {
        let snapshot = kv.snapshot();
        let outcomes = Outcomes::load(&snapshot).unwrap();
        let position = ApplyPosition::read(&snapshot).unwrap();
        Self { kv, outcomes, position }
    }

    /// Applies entries as one batch, starting after the last applied index. `None` represents one of Raft's own
    /// entries.
    pub(crate) fn apply(
        &mut self,
        entries: &[Option<wire::TxEntry>],
    ) -> Result<Vec<Option<AppliedEntry>>, FatalApplyError> {
        if entries.is_empty() {
            return Ok(Vec::new());
        }
        let snapshot = self.kv.snapshot();
        let mut overlay = Overlay::new(&snapshot);
        let mut out = Vec::new();
        for entry in entries {
            let index = Revision(self.position.applied.0 + 1);
            out.push(match entry {
                None => {
                    self.position.applied = index;
                    None
                }
                Some(entry) => Some(apply(&mut overlay, &mut self.outcomes, &mut self.position, index, entry)?),
            });
        }
        overlay.push(self.position.to_write_op());
        let batch = overlay.into_batch();
        drop(snapshot);
        self.kv.write(batch)?;
        Ok(out)
    }

    /// Applies one entry, which must be supported.
    pub(crate) fn apply_one(&mut self, entry: &wire::TxEntry) -> AppliedEntry {
        self.apply(&[Some(entry.clone())]).unwrap().remove(0).unwrap()
    }

    pub(crate) fn snapshot(&self) -> MemorySnapshot {
        self.kv.snapshot()
    }

    /// Evaluates a transaction on the current state without proposing it. `number` identifies the attempt.
    pub(crate) fn evaluate<A>(
        &self,
        number: u64,
        now_ms: u64,
        deadline: u64,
        f: impl FnOnce(&mut Tx<'_>) -> Result<A, AbortError>,
    ) -> Result<(A, wire::TxEntry), AbortError> {
        let snapshot = self.kv.snapshot();
        let mut tx = Tx::new(View::open(&snapshot, &PlainSealer, Timestamp(now_ms))?);
        let result = f(&mut tx)?;
        let entry = tx.finish(attempt(number), Timestamp(deadline))?;
        Ok((result, wire::TxEntry::decode(entry.encode_to_vec().as_slice()).unwrap()))
    }

    /// Returns the entry from an evaluation that must succeed.
    pub(crate) fn build_entry<A>(
        &self,
        number: u64,
        now_ms: u64,
        deadline: u64,
        f: impl FnOnce(&mut Tx<'_>) -> Result<A, AbortError>,
    ) -> wire::TxEntry {
        self.evaluate(number, now_ms, deadline, f).unwrap().1
    }

    /// Reads the current state.
    pub(crate) fn with_view<A>(&self, now_ms: u64, f: impl FnOnce(&View<'_>) -> Result<A, AbortError>) -> A {
        let snapshot = self.kv.snapshot();
        f(&View::open(&snapshot, &PlainSealer, Timestamp(now_ms)).unwrap()).unwrap()
    }

    /// Evaluates a transaction, gives it the timestamp `now_ms` and applies it immediately.
    pub(crate) fn commit<A>(
        &mut self,
        number: u64,
        now_ms: u64,
        f: impl FnOnce(&mut Tx<'_>) -> Result<A, AbortError>,
    ) -> (A, AppliedEntry) {
        let (result, mut entry) = self.evaluate(number, now_ms, now_ms + 5_000, f).unwrap();
        entry.timestamp_ms = now_ms;
        let applied = self.apply_one(&entry);
        (result, applied)
    }
}

pub(crate) fn attempt(number: u64) -> AttemptId {
    let mut id = [0; 16];
    id[8..].copy_from_slice(&number.to_be_bytes());
    AttemptId(id)
}

pub(crate) fn with_timestamp(entry: &wire::TxEntry, timestamp: u64) -> wire::TxEntry {
    wire::TxEntry { timestamp_ms: timestamp, ..entry.clone() }
}
