//! An in-memory store with one replica and no log, for domain and protocol tests and for the simulator's model.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use prost::Message;
use zeroize::Zeroizing;

use crate::abort::AbortError;
use crate::apply::{self, ApplyPosition, ApplyVerdict, Overlay};
use crate::backfill;
use crate::changed_keys::ChangedKeys;
use crate::descriptor::TableDescriptor;
use crate::ids::{AttemptId, ClusterLevel, Revision, TableId, Timestamp};
use crate::kv::{Batch, Keyspace, Kv, KvError, KvPair, ReadKv, RevisionIndex, WriteOp};
use crate::outcomes::Outcomes;
use crate::recent_writes::RecentWrites;
use crate::seal::{SealError, SealedValue, Sealer};
use crate::store::{Backend, BoxFuture, Freshness, StoreError, StoreRequest, StoreResponse, TxDecision, TxFn, ViewFn};
use crate::table::Table as _;
use crate::tx::Tx;
use crate::validate_entry::validate_entry;
use crate::view::View;
use crate::wire;

mod counters;

use counters::{CountingKv, ReadCounters};
pub use counters::{EntrySize, ReadCounts};

type KvMap = BTreeMap<(Keyspace, Vec<u8>), Vec<u8>>;

/// Ordered in-memory maps, with separate pending and durable state.
#[derive(Clone, Default)]
pub struct MemoryKv {
    pending: Arc<Mutex<Arc<KvMap>>>,
    durable: Arc<Mutex<Arc<KvMap>>>,
    changed_keys: Arc<ChangedKeys>,
    recent_writes: Arc<RecentWrites>,
}

/// A snapshot of a [`MemoryKv`].
#[derive(Clone)]
pub struct MemorySnapshot(Arc<KvMap>, Arc<ChangedKeys>, Arc<RecentWrites>);

impl MemoryKv {
    /// Returns a snapshot of the current state.
    #[must_use]
    pub fn snapshot(&self) -> MemorySnapshot {
        MemorySnapshot(
            Arc::clone(&self.pending.lock()),
            Arc::clone(&self.changed_keys),
            Arc::clone(&self.recent_writes),
        )
    }

    /// Returns an independent copy.
    fn fork(&self) -> Self {
        let copy_map = |map: &Mutex<Arc<KvMap>>| Arc::new(Mutex::new(Arc::clone(&map.lock())));
        Self { pending: copy_map(&self.pending), durable: copy_map(&self.durable), ..Self::default() }
    }

    /// Returns the state that would survive a power failure.
    #[must_use]
    pub fn after_power_cut(&self) -> Self {
        let durable = Arc::clone(&self.durable.lock());
        let pending = Arc::new(Mutex::new(Arc::clone(&durable)));
        Self { pending, durable: Arc::new(Mutex::new(durable)), ..Self::default() }
    }

    /// Returns every pair, for comparing replicas byte by byte.
    #[must_use]
    pub fn dump(&self) -> Vec<(Keyspace, Vec<u8>, Vec<u8>)> {
        let map = Arc::clone(&self.pending.lock());
        map.iter().map(|((space, key), value)| (*space, key.clone(), value.clone())).collect()
    }
}

impl Kv for MemoryKv {
    type Snapshot<'a> = MemorySnapshot;

    fn snapshot(&self) -> Result<MemorySnapshot, KvError> {
        Ok(Self::snapshot(self))
    }

    fn write(&self, batch: Batch) -> Result<(), KvError> {
        self.changed_keys.record_batch(&batch);
        self.recent_writes.record_batch(&batch);
        let mut pending = self.pending.lock();
        let map = Arc::make_mut(&mut pending);
        for write in batch.writes {
            match write {
                WriteOp::Set(space, key, Some(value)) => {
                    map.insert((space, key), value);
                }
                WriteOp::Set(space, key, None) => {
                    map.remove(&(space, key));
                }
                WriteOp::DeleteRange(space, from, to) => {
                    let deleted: Vec<_> = map.range((space, from)..(space, to)).map(|(key, _)| key.clone()).collect();
                    for key in deleted {
                        map.remove(&key);
                    }
                }
            }
        }
        Ok(())
    }

    fn sync(&self) -> Result<(), KvError> {
        *self.durable.lock() = Arc::clone(&self.pending.lock());
        Ok(())
    }
}

impl ReadKv for MemorySnapshot {
    fn get(&self, space: Keyspace, key: &[u8]) -> Result<Option<Vec<u8>>, KvError> {
        Ok(self.0.get(&(space, key.to_vec())).cloned())
    }

    fn range(&self, space: Keyspace, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<KvPair>, KvError> {
        if from >= to {
            return Ok(Vec::new());
        }
        let range = self.0.range((space, from.to_vec())..(space, to.to_vec()));
        Ok(range.take(limit).map(|((_, key), value)| (key.clone(), value.clone())).collect())
    }

    fn changed_keys(&self, table: TableId, since: Revision) -> Option<Vec<Box<[u8]>>> {
        let position = ApplyPosition::read(self).ok()?;
        self.1.between(table, since, position.applied)
    }

    fn revision_index(&self) -> Option<&dyn RevisionIndex> {
        Some(&*self.2)
    }
}

/// A sealer that does not encrypt, but binds a value to its record as the real one does. For tests only.
pub struct PlainSealer;

impl Sealer for PlainSealer {
    fn seal(&self, record: &[u8], plaintext: &[u8]) -> Result<SealedValue, SealError> {
        let mut out = u32::try_from(record.len()).map_err(|_| SealError::InvalidCiphertext)?.to_be_bytes().to_vec();
        out.extend_from_slice(record);
        out.extend(plaintext.iter().map(|byte| byte ^ 0x5a));
        Ok(SealedValue(out))
    }

    fn open(&self, record: &[u8], sealed: &SealedValue) -> Result<Zeroizing<Vec<u8>>, SealError> {
        let (len, rest) = sealed.0.split_first_chunk::<4>().ok_or(SealError::InvalidCiphertext)?;
        let len = usize::try_from(u32::from_be_bytes(*len)).map_err(|_| SealError::InvalidCiphertext)?;
        let (bound, plaintext) = rest.split_at_checked(len).ok_or(SealError::InvalidCiphertext)?;
        if bound != record {
            return Err(SealError::InvalidCiphertext);
        }
        Ok(Zeroizing::new(plaintext.iter().map(|byte| byte ^ 0x5a).collect()))
    }
}

struct MemoryReplica {
    kv: MemoryKv,
    outcomes: Outcomes,
    position: ApplyPosition,
    now: Timestamp,
    last_entry_size: EntrySize,
}

/// A [`Backend`] over one [`MemoryKv`]. Its clock advances only when it is set.
pub struct MemoryStore {
    replica: Mutex<MemoryReplica>,
    /// The declared tables. Writes to other tables are rejected, as a leader would reject them.
    tables: BTreeSet<TableId>,
    counters: ReadCounters,
}

impl MemoryStore {
    /// Creates an empty store for these tables at the given cluster time.
    #[must_use]
    pub fn new(now: Timestamp, tables: impl IntoIterator<Item = TableDescriptor>) -> Arc<Self> {
        let position = ApplyPosition { level: ClusterLevel::FIRST, ..ApplyPosition::default() };
        let kv = MemoryKv::default();
        let outcomes = Outcomes::default();
        let replica = Mutex::new(MemoryReplica { kv, outcomes, position, now, last_entry_size: EntrySize::default() });
        let tables = tables.into_iter().map(|table| table.id).chain([backfill::Backfills::ID]).collect();
        let this = Self { replica, tables, counters: ReadCounters::default() };
        this.initialise();
        Arc::new(this)
    }

    /// Starts at the latest level, as a new cluster does. Then resets the position, so that a test's first transaction
    /// has revision 1.
    fn initialise(&self) {
        let result = self.run(|tx| backfill::init_cluster_level(tx).map(TxDecision::Commit));
        debug_assert!(result.is_ok(), "the first write to an empty store cannot fail");
        let replica = &mut *self.replica.lock();
        replica.outcomes = Outcomes::default();
        replica.last_entry_size = EntrySize::default();
        replica.position = ApplyPosition { level: replica.position.level, ..ApplyPosition::default() };
        let written = replica.kv.write(Batch { writes: vec![replica.position.to_write_op()] });
        debug_assert!(written.is_ok(), "in-memory writes cannot fail");
    }

    /// Returns an independent store that continues from this store's state and time. Its next transaction has the
    /// revision `next`, as after a restore.
    #[must_use]
    pub fn fork(&self, next: Revision) -> Arc<Self> {
        let replica = self.replica.lock();
        let position = ApplyPosition { applied: Revision(next.0.saturating_sub(1)), ..replica.position };
        let kv = replica.kv.fork();
        let outcomes = Outcomes::default();
        let written = kv.write(Batch { writes: vec![position.to_write_op()] });
        debug_assert!(written.is_ok(), "in-memory writes cannot fail");
        let replica = Mutex::new(MemoryReplica {
            kv,
            outcomes,
            position,
            now: replica.now,
            last_entry_size: EntrySize::default(),
        });
        Arc::new(Self { replica, tables: self.tables.clone(), counters: ReadCounters::default() })
    }

    /// Sets the cluster level. A lower level simulates an upgrade that has not been finalised yet.
    pub fn set_level(&self, level: ClusterLevel) {
        let mut replica = self.replica.lock();
        replica.position.level = level;
        let written = replica.kv.write(Batch { writes: vec![replica.position.to_write_op()] });
        debug_assert!(written.is_ok(), "in-memory writes cannot fail");
    }

    /// Sets the cluster time.
    pub fn set_now(&self, now: Timestamp) {
        self.replica.lock().now = now;
    }

    /// Returns the underlying key-value store.
    #[must_use]
    pub fn kv(&self) -> MemoryKv {
        self.replica.lock().kv.clone()
    }

    /// Returns the number of reads so far.
    #[must_use]
    pub fn read_counts(&self) -> ReadCounts {
        self.counters.reads()
    }

    /// Returns the number of point reads so far, plus the number of pairs that range reads have returned.
    #[must_use]
    pub fn pairs_read(&self) -> u64 {
        self.counters.pairs()
    }

    /// From now on, [`pairs_read`](Self::pairs_read) also counts each removed key that a range read passes. `RocksDB`
    /// visits the tombstones of such keys until they are compacted.
    pub fn count_tombstones(&self) {
        self.counters.keep_tombstones();
    }

    /// Returns the size of the last applied transaction.
    #[must_use]
    pub fn last_entry_size(&self) -> EntrySize {
        self.replica.lock().last_entry_size
    }

    /// Runs a transaction synchronously.
    ///
    /// # Errors
    /// The same as [`crate::Store::transact`].
    pub fn run<A>(&self, mut f: impl FnMut(&mut Tx<'_>) -> Result<TxDecision<A>, AbortError>) -> Result<A, StoreError> {
        let mut result = None;
        let mut run = |tx: &mut Tx<'_>| {
            Ok(match f(tx)? {
                TxDecision::Commit(value) => {
                    result = Some(value);
                    TxDecision::Commit(())
                }
                TxDecision::NoWrite(value) => {
                    result = Some(value);
                    TxDecision::NoWrite(())
                }
            })
        };
        self.commit(&mut run)?;
        result.ok_or(StoreError::Stopped)
    }

    /// Runs a read synchronously.
    ///
    /// # Errors
    /// The same as [`crate::Store::view`].
    pub fn with_view<A>(&self, f: impl FnOnce(&View<'_>) -> Result<A, AbortError>) -> Result<A, StoreError> {
        let replica = self.replica.lock();
        let snapshot = replica.kv.snapshot();
        let now = replica.now;
        drop(replica);
        let counted = CountingKv { kv: &snapshot, counters: &self.counters };
        View::open(&counted, &PlainSealer, now).and_then(|view| f(&view)).map_err(|abort| to_store_error(&abort))
    }

    fn commit(
        &self,
        f: &mut dyn FnMut(&mut Tx<'_>) -> Result<TxDecision<()>, AbortError>,
    ) -> Result<StoreResponse<()>, StoreError> {
        let mut replica = self.replica.lock();
        let snapshot = replica.kv.snapshot();
        let now = replica.now.max(replica.position.clock);
        let counted = CountingKv { kv: &snapshot, counters: &self.counters };
        let view = View::open(&counted, &PlainSealer, now).map_err(|abort| to_store_error(&abort))?;
        let mut tx = Tx::new(view);
        let index = Revision(replica.position.applied.0 + 1);
        match f(&mut tx).map_err(|abort| to_store_error(&abort))? {
            TxDecision::NoWrite(()) => {
                Ok(StoreResponse { value: (), revision: replica.position.applied, age: Duration::ZERO })
            }
            TxDecision::Commit(()) => {
                let mut attempt = [0; 16];
                attempt[..8].copy_from_slice(&index.0.to_be_bytes());
                let entry =
                    tx.finish(AttemptId(attempt), now.plus_ms(5_000)).map_err(|abort| to_store_error(&abort))?;
                validate_entry(&entry, |table| self.tables.contains(&table)).map_err(|_| StoreError::Stopped)?;
                let bytes = entry.encode_to_vec();
                let mut entry = wire::TxEntry::decode(bytes.as_slice()).map_err(|_| StoreError::Stopped)?;
                entry.timestamp_ms = now.0;
                let replica = &mut *replica;
                replica.last_entry_size = EntrySize::from_entry(&entry, bytes.len());
                let mut overlay = Overlay::new(&snapshot);
                let applied = apply::apply(&mut overlay, &mut replica.outcomes, &mut replica.position, index, &entry)
                    .map_err(|_| StoreError::Stopped)?;
                overlay.push(replica.position.to_write_op());
                let batch = overlay.into_batch();
                // While a snapshot is held, this write would copy the whole map.
                drop(snapshot);
                self.counters.record_tombstones(&batch);
                replica.kv.write(batch).map_err(|_| StoreError::Stopped)?;
                match applied.verdict {
                    ApplyVerdict::Committed => Ok(StoreResponse { value: (), revision: index, age: Duration::ZERO }),
                    _ => Err(StoreError::Contended),
                }
            }
        }
    }
}

fn to_store_error(abort: &AbortError) -> StoreError {
    if abort.is_too_large() {
        StoreError::TooLarge
    } else if abort.is_sealed() {
        StoreError::Sealed
    } else if let Some(name) = abort.needs_level() {
        StoreError::LevelTooLow(name)
    } else if let Some(reason) = abort.denial() {
        StoreError::Denied(reason)
    } else {
        StoreError::Stopped
    }
}

impl Backend for MemoryStore {
    fn transact<'a>(
        &'a self,
        _: &'a StoreRequest,
        f: &'a mut TxFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        let result = self.commit(f);
        Box::pin(std::future::ready(result))
    }

    fn view<'a>(
        &'a self,
        _: &'a StoreRequest,
        _: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        let result = self.with_view(|view| {
            f(view)?;
            Ok(StoreResponse { value: (), revision: view.position().applied, age: Duration::ZERO })
        });
        Box::pin(std::future::ready(result))
    }

    fn applied(&self) -> Option<Revision> {
        Some(self.replica.lock().position.applied)
    }
}
