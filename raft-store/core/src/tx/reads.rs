//! Reads within a transaction, and the guards that they record.

use super::{PendingWrite, Tx};
use crate::abort::AbortError;
use crate::ids::{ClusterLevel, Revision, Timestamp};
use crate::kv::Keyspace;
use crate::layout;
use crate::raw_read::{RawRead, RawRecord, SetKeys, SetLocation};
use crate::read::Read;
use crate::view::View;

impl Tx<'_> {
    /// Reads back this transaction's own write of a record.
    fn read_own_write(&self, pending: &PendingWrite) -> Option<RawRecord> {
        let PendingWrite::Put { fields, expires_at } = pending else { return None };
        let raw = RawRecord { revision: Revision::UNCOMMITTED, expires_at: *expires_at, fields: fields.clone() };
        raw.is_live(self.view.now()).then_some(raw)
    }
}

impl RawRead for Tx<'_> {
    fn read_record(&self, key: &[u8]) -> Result<Option<RawRecord>, AbortError> {
        if let Some(pending) = self.rows.get(key) {
            return Ok(self.read_own_write(pending));
        }
        Ok(self.read_base(key)?.filter(|raw| raw.is_live(self.view.now())))
    }

    fn read_index_target(&self, key: Vec<u8>) -> Result<Option<Vec<u8>>, AbortError> {
        if let Some(pending) = self.index.get(&key) {
            return Ok(pending.clone());
        }
        let value = self.view.kv.get(Keyspace::State, &key)?;
        // An index entry changes only together with its record, which is guarded when it is read. Only a missing entry
        // needs its own guard.
        if value.is_none() {
            self.guard(key, None);
        }
        Ok(value.map(|value| layout::parse_index_target(&value).to_vec()))
    }

    fn read_touched(&self, key: Vec<u8>) -> Result<Option<Revision>, AbortError> {
        if self.touched_keys.contains(&key) {
            return Ok(Some(Revision::UNCOMMITTED));
        }
        let revision = self.view.get_revision(&key)?;
        self.guard(key, revision);
        Ok(revision)
    }

    /// Guards the set's epoch: if another transaction adds, removes or changes one of the records, this one conflicts.
    fn list_members(&self, set: &SetLocation, limit: usize) -> Result<SetKeys, AbortError> {
        self.guard(set.epoch_key.clone(), self.view.get_revision(&set.epoch_key)?);
        self.member_keys(set, limit)
    }

    /// A member needs no guard of its own, because the set's epoch covers it.
    fn read_member(&self, _: &SetLocation, key: &[u8]) -> Result<Option<RawRecord>, AbortError> {
        if let Some(pending) = self.rows.get(key) {
            return Ok(self.read_own_write(pending));
        }
        let raw = self.view.get_raw(key)?.ok_or_else(|| AbortError::corrupt("index without record"))?;
        self.guard_time(&raw);
        Ok(raw.is_live(self.view.now()).then_some(raw))
    }
}

impl Read for Tx<'_> {
    fn unguarded(&self) -> &View<'_> {
        &self.view
    }

    fn as_dyn(&self) -> &dyn Read {
        self
    }

    fn now(&self) -> Timestamp {
        self.view.now()
    }

    fn has_passed(&self, deadline: Timestamp) -> bool {
        self.view.has_passed(deadline)
    }

    fn revision(&self) -> Revision {
        self.view.revision()
    }

    fn has_applied(&self, revision: Revision) -> bool {
        self.view.has_applied(revision)
    }

    fn incarnation(&self) -> u64 {
        self.view.incarnation()
    }

    fn level(&self) -> ClusterLevel {
        self.level.map_or(self.view.level(), |raised| raised.max(self.view.level()))
    }
}
