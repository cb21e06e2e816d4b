//! An in-memory store with one replica and no log, for domain and protocol tests and for the simulator's model.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use prost::Message;
use zeroize::Zeroizing;

use crate::apply::{self, Overlay, Position, Verdict};
use crate::changed::ChangedKeys;
use crate::check::check;
use crate::declared::Declared;
use crate::fill;
use crate::ids::{AttemptId, Level, Revision, TableId, Timestamp};
use crate::kv::{Batch, Keyspace, Kv, KvError, Pair, ReadKv, Write};
use crate::outcomes::Outcomes;
use crate::read::Abort;
use crate::seal::{SealError, Sealed, Sealer};
use crate::store::{Backend, BoxFuture, Done, Freshness, Request, StoreError, TxDecision, TxFn, ViewFn};
use crate::table::Table as _;
use crate::tx::Tx;
use crate::view::View;
use crate::wire;

mod tally;

use tally::{Counted, Tally};
pub use tally::{Reads, Written};

type Map = BTreeMap<(Keyspace, Vec<u8>), Vec<u8>>;

/// Ordered in-memory maps, with separate pending and durable state.
#[derive(Clone, Default)]
pub struct MemoryKv {
    pending: Arc<Mutex<Arc<Map>>>,
    durable: Arc<Mutex<Arc<Map>>>,
    changed: Arc<ChangedKeys>,
}

/// A snapshot of a [`MemoryKv`].
#[derive(Clone)]
pub struct MemorySnapshot(Arc<Map>, Arc<ChangedKeys>);

impl MemoryKv {
    /// Returns a snapshot of the current state.
    #[must_use]
    pub fn snapshot(&self) -> MemorySnapshot {
        MemorySnapshot(Arc::clone(&self.pending.lock()), Arc::clone(&self.changed))
    }

    /// Returns an independent copy.
    fn fork(&self) -> Self {
        let half = |map: &Mutex<Arc<Map>>| Arc::new(Mutex::new(Arc::clone(&map.lock())));
        Self { pending: half(&self.pending), durable: half(&self.durable), changed: Arc::default() }
    }

    /// Returns the state that would survive a power failure.
    #[must_use]
    pub fn after_power_cut(&self) -> Self {
        let durable = Arc::clone(&self.durable.lock());
        let pending = Arc::new(Mutex::new(Arc::clone(&durable)));
        Self { pending, durable: Arc::new(Mutex::new(durable)), changed: Arc::default() }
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
        self.changed.note(&batch);
        let mut pending = self.pending.lock();
        let map = Arc::make_mut(&mut pending);
        for write in batch.writes {
            match write {
                Write::Set(space, key, Some(value)) => {
                    map.insert((space, key), value);
                }
                Write::Set(space, key, None) => {
                    map.remove(&(space, key));
                }
                Write::DeleteRange(space, from, to) => {
                    let gone: Vec<_> = map.range((space, from)..(space, to)).map(|(key, _)| key.clone()).collect();
                    for key in gone {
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

    fn range(&self, space: Keyspace, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<Pair>, KvError> {
        if from >= to {
            return Ok(Vec::new());
        }
        let range = self.0.range((space, from.to_vec())..(space, to.to_vec()));
        Ok(range.take(limit).map(|((_, key), value)| (key.clone(), value.clone())).collect())
    }

    fn changed(&self, table: TableId, since: Revision) -> Option<Vec<Box<[u8]>>> {
        let position = Position::read(self).ok()?;
        self.1.between(table, since, position.applied)
    }
}

/// A sealer that does not encrypt, but binds a value to its record as the real one does. For tests only.
pub struct PlainSealer;

impl Sealer for PlainSealer {
    fn seal(&self, record: &[u8], plain: &[u8]) -> Result<Sealed, SealError> {
        let mut out = u32::try_from(record.len()).map_err(|_| SealError::Forged)?.to_be_bytes().to_vec();
        out.extend_from_slice(record);
        out.extend(plain.iter().map(|byte| byte ^ 0x5a));
        Ok(Sealed(out))
    }

    fn open(&self, record: &[u8], sealed: &Sealed) -> Result<Zeroizing<Vec<u8>>, SealError> {
        let (len, rest) = sealed.0.split_first_chunk::<4>().ok_or(SealError::Forged)?;
        let len = usize::try_from(u32::from_be_bytes(*len)).map_err(|_| SealError::Forged)?;
        let (bound, plain) = rest.split_at_checked(len).ok_or(SealError::Forged)?;
        if bound != record {
            return Err(SealError::Forged);
        }
        Ok(Zeroizing::new(plain.iter().map(|byte| byte ^ 0x5a).collect()))
    }
}

struct Replica {
    kv: MemoryKv,
    outcomes: Outcomes,
    position: Position,
    now: Timestamp,
    written: Written,
}

/// A [`Backend`] over one [`MemoryKv`]. Its clock advances only when it is set.
pub struct MemoryStore {
    replica: Mutex<Replica>,
    /// The declared tables. Writes to other tables are rejected, as a leader would reject them.
    tables: BTreeSet<TableId>,
    tally: Tally,
}

impl MemoryStore {
    /// Creates an empty store for these tables at the given cluster time.
    #[must_use]
    pub fn new(now: Timestamp, tables: impl IntoIterator<Item = Declared>) -> Arc<Self> {
        let position = Position { level: Level::FIRST, ..Position::default() };
        let (kv, outcomes) = (MemoryKv::default(), Outcomes::default());
        let replica = Mutex::new(Replica { kv, outcomes, position, now, written: Written::default() });
        let tables = tables.into_iter().map(|table| table.id).chain([fill::Fills::ID]).collect();
        let this = Self { replica, tables, tally: Tally::default() };
        this.begin();
        Arc::new(this)
    }

    /// Starts at the latest level, as a new cluster does. Then resets the position, so that a test's first transaction
    /// has revision 1.
    fn begin(&self) {
        let begun = self.run(|tx| fill::begin_cluster(tx).map(TxDecision::Commit));
        debug_assert!(begun.is_ok(), "the first write to an empty store cannot fail");
        let replica = &mut *self.replica.lock();
        (replica.outcomes, replica.written) = (Outcomes::default(), Written::default());
        replica.position = Position { level: replica.position.level, ..Position::default() };
        let written = replica.kv.write(Batch { writes: vec![replica.position.write()] });
        debug_assert!(written.is_ok(), "in-memory writes cannot fail");
    }

    /// Returns an independent store that continues from this store's state and time. Its next transaction has the
    /// revision `next`, as after a restore.
    #[must_use]
    pub fn fork(&self, next: Revision) -> Arc<Self> {
        let replica = self.replica.lock();
        let position = Position { applied: Revision(next.0.saturating_sub(1)), ..replica.position };
        let (kv, outcomes) = (replica.kv.fork(), Outcomes::default());
        let written = kv.write(Batch { writes: vec![position.write()] });
        debug_assert!(written.is_ok(), "in-memory writes cannot fail");
        let replica = Mutex::new(Replica { kv, outcomes, position, now: replica.now, written: Written::default() });
        Arc::new(Self { replica, tables: self.tables.clone(), tally: Tally::default() })
    }

    /// Sets the cluster level. A lower level simulates an upgrade that has not been finalised yet.
    pub fn set_level(&self, level: Level) {
        let mut replica = self.replica.lock();
        replica.position.level = level;
        let written = replica.kv.write(Batch { writes: vec![replica.position.write()] });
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
    pub fn reads(&self) -> Reads {
        self.tally.reads()
    }

    /// Returns the size of the last applied transaction.
    #[must_use]
    pub fn written(&self) -> Written {
        self.replica.lock().written
    }

    /// Runs a transaction synchronously.
    ///
    /// # Errors
    /// The same as [`crate::Store::transact`].
    pub fn run<A>(&self, mut f: impl FnMut(&mut Tx<'_>) -> Result<TxDecision<A>, Abort>) -> Result<A, StoreError> {
        let mut answer = None;
        let mut run = |tx: &mut Tx<'_>| {
            Ok(match f(tx)? {
                TxDecision::Commit(value) => {
                    answer = Some(value);
                    TxDecision::Commit(())
                }
                TxDecision::NoWrite(value) => {
                    answer = Some(value);
                    TxDecision::NoWrite(())
                }
            })
        };
        self.commit(&mut run)?;
        answer.ok_or(StoreError::Stopped)
    }

    /// Runs a read synchronously.
    ///
    /// # Errors
    /// The same as [`crate::Store::view`].
    pub fn look<A>(&self, f: impl FnOnce(&View<'_>) -> Result<A, Abort>) -> Result<A, StoreError> {
        let replica = self.replica.lock();
        let snapshot = replica.kv.snapshot();
        let now = replica.now;
        drop(replica);
        let counted = Counted { kv: &snapshot, tally: &self.tally };
        View::open(&counted, &PlainSealer, now).and_then(|view| f(&view)).map_err(|abort| error(&abort))
    }

    fn commit(&self, f: &mut dyn FnMut(&mut Tx<'_>) -> Result<TxDecision<()>, Abort>) -> Result<Done<()>, StoreError> {
        let mut replica = self.replica.lock();
        let snapshot = replica.kv.snapshot();
        let now = replica.now.max(replica.position.clock);
        let counted = Counted { kv: &snapshot, tally: &self.tally };
        let view = View::open(&counted, &PlainSealer, now).map_err(|abort| error(&abort))?;
        let mut tx = Tx::new(view);
        let index = Revision(replica.position.applied.0 + 1);
        match f(&mut tx).map_err(|abort| error(&abort))? {
            TxDecision::NoWrite(()) => Ok(Done { answer: (), revision: replica.position.applied, age: Duration::ZERO }),
            TxDecision::Commit(()) => {
                let mut attempt = [0; 16];
                attempt[..8].copy_from_slice(&index.0.to_be_bytes());
                let entry = tx.finish(AttemptId(attempt), now.plus_ms(5_000)).map_err(|abort| error(&abort))?;
                check(&entry, |table| self.tables.contains(&table)).map_err(|_| StoreError::Stopped)?;
                let bytes = entry.encode_to_vec();
                let mut entry = wire::Entry::decode(bytes.as_slice()).map_err(|_| StoreError::Stopped)?;
                entry.stamp_ms = now.0;
                let replica = &mut *replica;
                replica.written = Written::of(&entry, bytes.len());
                let mut overlay = Overlay::new(&snapshot);
                let applied = apply::apply(&mut overlay, &mut replica.outcomes, &mut replica.position, index, &entry)
                    .map_err(|_| StoreError::Stopped)?;
                overlay.push(replica.position.write());
                let batch = overlay.into_batch();
                // While a snapshot is held, this write would copy the whole map.
                drop(snapshot);
                replica.kv.write(batch).map_err(|_| StoreError::Stopped)?;
                match applied.verdict {
                    Verdict::Committed => Ok(Done { answer: (), revision: index, age: Duration::ZERO }),
                    _ => Err(StoreError::Contended),
                }
            }
        }
    }
}

fn error(abort: &Abort) -> StoreError {
    if abort.is_too_large() {
        StoreError::TooLarge
    } else if abort.is_sealed() {
        StoreError::Sealed
    } else if let Some(what) = abort.needs_level() {
        StoreError::Level(what)
    } else if let Some(why) = abort.denial() {
        StoreError::Denied(why)
    } else {
        StoreError::Stopped
    }
}

impl Backend for MemoryStore {
    fn transact<'a>(&'a self, _: &'a Request, f: &'a mut TxFn<'_>) -> BoxFuture<'a, Result<Done<()>, StoreError>> {
        let done = self.commit(f);
        Box::pin(std::future::ready(done))
    }

    fn view<'a>(
        &'a self,
        _: &'a Request,
        _: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<Done<()>, StoreError>> {
        let done = self.look(|view| {
            f(view)?;
            Ok(Done { answer: (), revision: view.position().applied, age: Duration::ZERO })
        });
        Box::pin(std::future::ready(done))
    }

    fn applied(&self) -> Option<Revision> {
        Some(self.replica.lock().position.applied)
    }
}
