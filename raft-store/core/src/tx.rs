//! A transaction under evaluation. It records guards for its reads and buffers its writes.

mod evaluated;
mod finish;
mod forget;
mod import;
mod partition;
mod reads;
mod scan;

pub use evaluated::EvaluatedTx;
pub use partition::RemovalPosition;

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};

use crate::abort::{AbortCause, AbortError};
use crate::audit::{AuditChain, EncodedEvent};
use crate::ids::{ClusterLevel, Revision, Timestamp};
use crate::key::Key;
use crate::kv::{Keyspace, ReadKv};
use crate::layout;
use crate::mutant::Mutant;
use crate::raw_read::RawRecord;
use crate::read::Read;
use crate::row::{Row, preserve_unknown_fields};
use crate::seal::SealedValue;
use crate::table::{BlindWriteTable, DuplicateKeyError, IndexEntry, IndexSet, Marker, SetList, Table};
use crate::view::View;
use crate::wire;

/// Every key that was read, with its revision (`None`: absent).
#[derive(Default)]
struct ReadSet {
    keys: BTreeMap<Vec<u8>, Option<Revision>>,
    before: Option<Timestamp>,
    not_before: Option<Timestamp>,
}

/// A buffered write of this transaction.
#[derive(Clone)]
enum PendingWrite {
    Put { fields: Vec<u8>, expires_at: Option<Timestamp> },
    Deleted,
}

impl PendingWrite {
    fn put<T: Table>(fields: Vec<u8>, row: &T::Row) -> Self {
        // On disk, an expiry of zero means never.
        Self::Put { fields, expires_at: T::expires(row).map(|expires_at| expires_at.max(Timestamp(1))) }
    }
}

/// An existing record that is about to be replaced or deleted.
struct ExistingRecord {
    fields: Vec<u8>,
    live: bool,
}

/// A transaction that records guards for its reads and buffers its writes. Reads see the transaction's own writes.
pub struct Tx<'a> {
    view: View<'a>,
    reads: RefCell<ReadSet>,
    rows: BTreeMap<Vec<u8>, PendingWrite>,
    index: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    touched_keys: BTreeSet<Vec<u8>>,
    forgotten_keys: BTreeSet<Vec<u8>>,
    level: Option<ClusterLevel>,
    audit_events: Vec<wire::AuditEvent>,
    audit_mutations: Vec<wire::mutation::Kind>,
}

impl<'a> Tx<'a> {
    /// Starts an evaluation on a view.
    #[must_use]
    pub const fn new(view: View<'a>) -> Self {
        Self {
            view,
            reads: RefCell::new(ReadSet { keys: BTreeMap::new(), before: None, not_before: None }),
            rows: BTreeMap::new(),
            index: BTreeMap::new(),
            touched_keys: BTreeSet::new(),
            forgotten_keys: BTreeSet::new(),
            level: None,
            audit_events: Vec::new(),
            audit_mutations: Vec::new(),
        }
    }

    /// Returns whether a commit would change anything.
    #[must_use]
    pub fn has_written(&self) -> bool {
        let written = !self.rows.is_empty() || !self.index.is_empty() || !self.touched_keys.is_empty();
        let has_other_writes =
            !self.forgotten_keys.is_empty() || !self.audit_events.is_empty() || !self.audit_mutations.is_empty();
        written || has_other_writes || self.level.is_some()
    }

    fn guard(&self, key: Vec<u8>, revision: Option<Revision>) {
        if Mutant::ReadThenWrite.is_active() {
            return;
        }
        self.reads.borrow_mut().keys.entry(key).or_insert(revision);
    }

    /// Adds a guard that the record is still live, or still expired, at commit time, whichever it was when it was read.
    fn guard_time(&self, raw: &RawRecord) {
        let Some(expires_at) = raw.expires_at.filter(|_| !Mutant::ReadThenWrite.is_active()) else { return };
        let mut reads = self.reads.borrow_mut();
        if raw.is_live(self.view.now()) {
            reads.before = Some(reads.before.map_or(expires_at, |before| before.min(expires_at)));
        } else {
            reads.not_before = Some(reads.not_before.map_or(expires_at, |after| after.max(expires_at)));
        }
    }

    /// Reads and guards a record from the view, expired or not, ignoring this transaction's own writes.
    fn read_base(&self, physical: &[u8]) -> Result<Option<RawRecord>, AbortError> {
        let raw = self.view.get_raw(physical)?;
        self.guard(physical.to_vec(), raw.as_ref().map(|raw| raw.revision));
        if let Some(raw) = &raw {
            self.guard_time(raw);
        }
        Ok(raw)
    }

    /// Creates a record.
    ///
    /// # Errors
    /// The inner result is [`DuplicateKeyError`] when a live record has the same key or unique index key; nothing is
    /// written then. The outer result is an [`AbortError`], to be propagated with `?`.
    pub fn insert<T: Table>(&mut self, key: T::Key, row: T::Row) -> Result<Result<(), DuplicateKeyError>, AbortError> {
        if self.get::<T>(&key)?.is_some() {
            return Ok(Err(DuplicateKeyError { index: T::NAME }));
        }
        self.put::<T>(key, row)
    }

    /// Creates or replaces a record, and updates its index entries and the epochs of its sets.
    ///
    /// # Errors
    /// The inner result is [`DuplicateKeyError`] when another live record has the same unique index key; nothing is
    /// written then. The outer result is an [`AbortError`], to be propagated with `?`.
    #[allow(clippy::needless_pass_by_value, reason = "writing a record consumes it")]
    pub fn put<T: Table>(&mut self, key: T::Key, row: T::Row) -> Result<Result<(), DuplicateKeyError>, AbortError> {
        if self.level() < T::SINCE {
            return Err(AbortCause::LevelTooLow(T::NAME).into());
        }
        let encoded_key = key.to_bytes();
        let physical = layout::row_key(T::ID, &encoded_key);
        let old = self.find_existing(&physical)?;
        let old_row = old.as_ref().map(|old| decode::<T>(&old.fields)).transpose()?;

        let mut new_entries = Vec::new();
        let level = self.level();
        T::Indexes::entries(&key, &row, level, &mut new_entries);
        let mut old_entries = Vec::new();
        if let Some(old_row) = &old_row {
            T::Indexes::entries(&key, old_row, level, &mut old_entries);
        }
        let mut expired = Vec::new();
        for entry in new_entries.iter().filter(|entry| entry.unique && !old_entries.contains(entry)) {
            let Some(owner) = self.find_unique_key_owner(&entry.key)?.filter(|owner| *owner != encoded_key) else {
                continue;
            };
            let owner = T::Key::from_bytes(&owner)?;
            if self.get::<T>(&owner)?.is_some() {
                return Ok(Err(DuplicateKeyError { index: entry.name }));
            }
            expired.push(owner);
        }
        for owner in expired {
            self.delete::<T>(&owner)?;
        }
        self.update_index(&encoded_key, &old_entries, &new_entries);
        self.touch_sets::<T>(&key, old_row.as_ref());
        self.touch_sets::<T>(&key, Some(&row));
        let mut fields = row.encode_fields();
        // Fields unknown to this version are preserved only from a live record: an expired one counts as absent.
        if let Some(old) = old.filter(|old| old.live) {
            fields = preserve_unknown_fields::<T::Row>(&old.fields, fields);
        }
        self.write_row(physical, PendingWrite::put::<T>(fields, &row));
        Ok(Ok(()))
    }

    /// Writes a record without reading it first. Only for tables without indexes or sets.
    ///
    /// # Errors
    /// An [`AbortError`], to be passed on with `?`.
    pub fn put_blind<T: BlindWriteTable>(&mut self, key: &T::Key, row: &T::Row) -> Result<(), AbortError> {
        if self.level() < T::SINCE {
            return Err(AbortCause::LevelTooLow(T::NAME).into());
        }
        let physical = layout::row_key(T::ID, &key.to_bytes());
        self.write_row(physical, PendingWrite::put::<T>(row.encode_fields(), row));
        Ok(())
    }

    /// Deletes a record. Returns whether a live record existed.
    ///
    /// # Errors
    /// An [`AbortError`], to be passed on with `?`.
    pub fn delete<T: Table>(&mut self, key: &T::Key) -> Result<bool, AbortError> {
        let physical = layout::row_key(T::ID, &key.to_bytes());
        let live = self.get::<T>(key)?.is_some();
        if let Some(old) = self.find_existing(&physical)? {
            self.remove::<T>(key, physical, &old.fields)?;
        }
        Ok(live)
    }

    /// Sets a marker's revision to that of this transaction's commit.
    pub fn touch<M: Marker>(&mut self, key: &M::Key) {
        self.touched_keys.insert(layout::marker_key(M::ID, &key.to_bytes()));
    }

    /// Adds an event to a chain. It is written only if the transaction commits.
    pub fn audit(&mut self, chain: &AuditChain, event: EncodedEvent) {
        self.audit_events.push(wire::AuditEvent { chain: chain.name().to_owned(), body: event.0 });
    }

    /// Removes the events `from` to `last_pruned_number` of a chain, at most [`crate::audit::MAX_PRUNED`] of them. Does nothing
    /// unless `from` is the oldest remaining event. `checkpoint` attests to the head after `last_pruned_number`.
    pub fn prune_audit(&mut self, chain: &AuditChain, from: u64, last_pruned_number: u64, checkpoint: Vec<u8>) {
        let chain = chain.name().to_owned();
        self.audit_mutations.push(wire::mutation::Kind::AuditPrune(wire::AuditPrune {
            chain,
            first_number: from,
            last_number: last_pruned_number,
            checkpoint,
        }));
    }

    /// Removes the body of an event; the chain can still be verified.
    pub fn erase_audit(&mut self, chain: &AuditChain, number: u64) {
        let chain = chain.name().to_owned();
        self.audit_mutations.push(wire::mutation::Kind::AuditErase(wire::AuditErase { chain, number }));
    }

    /// Seals a field of the record of `T` at `key`, with a fresh nonce on every attempt.
    ///
    /// # Errors
    /// When the node is sealed.
    pub fn seal<T: Table>(&self, key: &T::Key, plaintext: &[u8]) -> Result<SealedValue, AbortError> {
        Ok(self.view.sealer.seal(&layout::row_key(T::ID, &key.to_bytes()), plaintext)?)
    }

    /// Raises the cluster level; a lower or equal one changes nothing. Later writes of this transaction already use the
    /// new level.
    pub fn raise_level(&mut self, level: ClusterLevel) {
        self.level = Some(level);
    }

    /// Returns the view's state without this transaction's own writes. Reading it records no guards.
    pub(crate) fn kv(&self) -> &dyn ReadKv {
        self.view.kv
    }

    /// Adds index entries for an existing record, without changing the record.
    pub(crate) fn add_index_entries(
        &mut self,
        physical: Vec<u8>,
        encoded_key: &[u8],
        entries: Vec<IndexEntry>,
    ) -> Result<(), AbortError> {
        let revision = self.view.get_raw(&physical)?.map(|raw| raw.revision);
        self.guard(physical, revision);
        self.index.extend(entries.into_iter().map(|entry| (entry.key, Some(encoded_key.to_vec()))));
        Ok(())
    }

    /// Returns the record at a physical key as this transaction sees it, including expired records.
    fn find_existing(&self, physical: &[u8]) -> Result<Option<ExistingRecord>, AbortError> {
        let now = self.view.now();
        Ok(match self.rows.get(physical) {
            Some(PendingWrite::Put { fields, expires_at }) => Some(ExistingRecord {
                fields: fields.clone(),
                live: expires_at.is_none_or(|expires_at| now < expires_at),
            }),
            Some(PendingWrite::Deleted) => None,
            None => self.read_base(physical)?.map(|raw| ExistingRecord { live: raw.is_live(now), fields: raw.fields }),
        })
    }

    /// Returns the typed key of the record that owns a unique index key, expired or not. Guards the index entry.
    fn find_unique_key_owner(&self, entry: &[u8]) -> Result<Option<Vec<u8>>, AbortError> {
        if let Some(pending) = self.index.get(entry) {
            return Ok(pending.clone());
        }
        let value = self.view.kv.get(Keyspace::State, entry)?;
        self.guard(entry.to_vec(), value.as_deref().and_then(layout::parse_revision));
        Ok(value.map(|value| layout::parse_index_target(&value).to_vec()))
    }

    fn remove<T: Table>(&mut self, key: &T::Key, physical: Vec<u8>, old: &[u8]) -> Result<(), AbortError> {
        let row = decode::<T>(old)?;
        let mut entries = Vec::new();
        T::Indexes::entries(key, &row, self.level(), &mut entries);
        self.update_index(&[], &entries, &[]);
        self.touch_sets::<T>(key, Some(&row));
        self.write_row(physical, PendingWrite::Deleted);
        Ok(())
    }

    fn touch_sets<T: Table>(&mut self, key: &T::Key, row: Option<&T::Row>) {
        let mut epochs = Vec::new();
        if let Some(row) = row.filter(|_| !Mutant::EpochUntouched.is_active()) {
            T::Sets::epochs(key, row, self.level(), &mut epochs);
        }
        self.touch_keys(epochs);
    }

    // The following methods are not generic, so that they are compiled once and not for each table.

    fn touch_keys(&mut self, keys: Vec<Vec<u8>>) {
        self.touched_keys.extend(keys);
    }

    fn write_row(&mut self, physical: Vec<u8>, write: PendingWrite) {
        self.rows.insert(physical, write);
    }

    /// Replaces the index entries of the record with this typed key.
    fn update_index(&mut self, encoded_key: &[u8], old_entries: &[IndexEntry], new_entries: &[IndexEntry]) {
        for entry in old_entries.iter().filter(|entry| !new_entries.contains(entry)) {
            self.index.insert(entry.key.clone(), None);
        }
        for entry in new_entries.iter().filter(|entry| !old_entries.contains(entry)) {
            self.index.insert(entry.key.clone(), Some(encoded_key.to_vec()));
        }
    }
}

fn decode<T: Table>(fields: &[u8]) -> Result<T::Row, AbortError> {
    T::Row::decode_fields(fields).map_err(|_| AbortError::corrupt(T::NAME))
}
