//! Recorded outcomes of attempts: one stored record per log entry, and an in-memory map from attempt to log index
//! (docs/internals/store.md, rule 8).

use std::collections::{HashMap, VecDeque};

use prost::Message;

use crate::abort::AbortError;
use crate::apply::{AppliedEntry, ApplyVerdict, Overlay};
use crate::ids::{AttemptId, Revision, Timestamp};
use crate::kv::{Keyspace, ReadKv, WriteOp};
use crate::limits::{OUTCOME_PURGE_STEP, OUTCOME_RETENTION_MS};
use crate::wire::OutcomeRecord;

/// The outcomes of attempts, with the log index of each. They are derived only from the log, so they are the same on
/// all replicas.
#[derive(Default)]
pub struct Outcomes {
    by_attempt: HashMap<AttemptId, Revision>,
    in_order: VecDeque<(Revision, Timestamp, AttemptId)>,
}

impl Outcomes {
    /// Rebuilds the map from the stored records.
    ///
    /// # Errors
    /// When storage fails or a record is malformed.
    pub fn load(kv: &dyn ReadKv) -> Result<Self, AbortError> {
        let mut out = Self::default();
        for (key, value) in kv.prefix(Keyspace::Outcomes, &[])? {
            let index = key.try_into().map(u64::from_be_bytes).map_err(|_| AbortError::corrupt("outcome key"))?;
            let record = decode(&value)?;
            let attempt: [u8; 16] = record.attempt.try_into().map_err(|_| AbortError::corrupt("outcome"))?;
            out.track(Revision(index), Timestamp(record.timestamp_ms), AttemptId(attempt));
        }
        Ok(out)
    }

    /// Returns the number of recorded outcomes.
    #[must_use]
    pub fn len(&self) -> usize {
        self.in_order.len()
    }

    /// Returns whether no outcome is recorded.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.in_order.is_empty()
    }

    /// Returns the outcome of an attempt, if it is recorded.
    ///
    /// # Errors
    /// When its record cannot be read.
    pub fn get(&self, attempt: AttemptId, kv: &dyn ReadKv) -> Result<Option<AppliedEntry>, AbortError> {
        let Some(index) = self.by_attempt.get(&attempt).copied() else { return Ok(None) };
        let value = kv.get(Keyspace::Outcomes, &index.0.to_be_bytes())?;
        let record = decode(&value.ok_or_else(|| AbortError::corrupt("outcome record is missing"))?)?;
        let verdict = ApplyVerdict::decode(record.verdict, record.conflict_key)?;
        let entry_timestamp = Timestamp(record.timestamp_ms);
        Ok(Some(AppliedEntry { attempt, verdict, index, timestamp: entry_timestamp, duplicate: false }))
    }

    pub(crate) fn record(
        &mut self,
        index: Revision,
        timestamp: Timestamp,
        attempt: AttemptId,
        verdict: &ApplyVerdict,
        kv: &mut Overlay<'_>,
    ) {
        let (verdict, conflict) = verdict.encode();
        let record =
            OutcomeRecord { attempt: attempt.0.to_vec(), timestamp_ms: timestamp.0, verdict, conflict_key: conflict };
        kv.set(Keyspace::Outcomes, index.0.to_be_bytes().to_vec(), Some(record.encode_to_vec()));
        self.track(index, timestamp, attempt);
    }

    fn track(&mut self, index: Revision, timestamp: Timestamp, attempt: AttemptId) {
        self.by_attempt.insert(attempt, index);
        self.in_order.push_back((index, timestamp, attempt));
    }

    /// Purges the [`OUTCOME_PURGE_STEP`] oldest outcomes with one range deletion, once all of them are more than
    /// [`OUTCOME_RETENTION_MS`] behind cluster time. Timestamps never decrease, so the oldest outcomes come first.
    pub(crate) fn purge(&mut self, clock: Timestamp, kv: &mut Overlay<'_>) {
        let Some((last, timestamp, _)) = self.in_order.get(OUTCOME_PURGE_STEP - 1).copied() else { return };
        if timestamp.0.saturating_add(OUTCOME_RETENTION_MS) >= clock.0 {
            return;
        }
        let first = self.in_order.front().map_or(last, |(first, ..)| *first);
        for (_, _, attempt) in self.in_order.drain(..OUTCOME_PURGE_STEP) {
            self.by_attempt.remove(&attempt);
        }
        let from = first.0.to_be_bytes().to_vec();
        kv.push(WriteOp::DeleteRange(Keyspace::Outcomes, from, (last.0 + 1).to_be_bytes().to_vec()));
    }
}

fn decode(value: &[u8]) -> Result<OutcomeRecord, AbortError> {
    OutcomeRecord::decode(value).map_err(|_| AbortError::corrupt("outcome"))
}
