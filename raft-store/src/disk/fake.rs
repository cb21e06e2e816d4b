//! An in-memory disk for the simulation, which loses unsynced writes in a crash (docs/internals/store.md, rule 16).

use std::cell::Cell;
use std::collections::{BTreeMap, VecDeque};
use std::fmt;
use std::io;
use std::iter::from_fn;
use std::ops::Bound;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use bytes::Bytes;
use parking_lot::Mutex;

use super::engine::{Durability, Engine, EngineBatch, EngineReader, EngineSnapshot, FamilySlot, PairIter, RawPair};
use super::range_read::MIN_TOMBSTONES;

mod volume;

/// The pairs of a column family. Snapshots and checkpoints share them until the next write.
type FamilyMap = Arc<BTreeMap<Bytes, Bytes>>;
type Families = BTreeMap<String, FamilyMap>;

#[derive(Clone)]
enum FakeWrite {
    Set(Bytes, Option<Bytes>),
    DeleteRange(Bytes, Bytes),
}

type BatchWrites = Vec<(String, FakeWrite)>;
type BeforeSyncHook = Arc<dyn Fn() + Send + Sync>;

fn apply(families: &mut Families, writes: &BatchWrites) {
    for (family, write) in writes {
        // Dropping a column family takes effect immediately, while earlier batches may still be pending.
        let Some(map) = families.get_mut(family) else { continue };
        let map = Arc::make_mut(map);
        match write {
            FakeWrite::Set(key, Some(value)) => drop(map.insert(key.clone(), value.clone())),
            FakeWrite::Set(key, None) => drop(map.remove(key)),
            FakeWrite::DeleteRange(from, to) => {
                let deleted_keys: Vec<Bytes> = range(map, from, Some(&to[..])).map(|(key, _)| key.clone()).collect();
                for key in &deleted_keys {
                    map.remove(key);
                }
            }
        }
    }
}

fn range<'a>(
    map: &'a BTreeMap<Bytes, Bytes>,
    from: &[u8],
    to: Option<&[u8]>,
) -> impl Iterator<Item = (&'a Bytes, &'a Bytes)> + use<'a> {
    let empty = to.is_some_and(|to| from >= to);
    let to = if empty { Bound::Excluded(from) } else { to.map_or(Bound::Unbounded, Bound::Excluded) };
    map.range::<[u8], _>((Bound::Included(from), to))
}

fn to_raw_pair((key, value): (&Bytes, &Bytes)) -> RawPair {
    (Box::from(&key[..]), Box::from(&value[..]))
}

fn not_found_error(name: &dyn fmt::Display) -> io::Error {
    io::Error::new(io::ErrorKind::NotFound, format!("there is no {name}"))
}

#[derive(Default)]
struct FakeDiskState {
    /// The state that is guaranteed to survive a crash.
    durable: Families,
    /// The state that reads see.
    current: Families,
    /// Batches that are only in `current`, oldest first.
    pending: VecDeque<BatchWrites>,
    files: BTreeMap<PathBuf, volume::FakeFile>,
    /// The number of crashes. An engine opened before a crash can no longer access the disk.
    boot_count: u64,
    syncs: u64,
    before_sync: Option<BeforeSyncHook>,
}

impl FakeDiskState {
    fn sync(&mut self) {
        for writes in std::mem::take(&mut self.pending) {
            apply(&mut self.durable, &writes);
        }
        self.syncs += 1;
    }
}

/// The disk of one simulated node, which outlives the node's crashes. Cheap to clone; all clones share one disk.
#[derive(Clone, Default)]
pub struct FakeDisk(Arc<Mutex<FakeDiskState>>);

impl fmt::Debug for FakeDisk {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("FakeDisk")
    }
}

impl FakeDisk {
    /// Simulates a crash. `surviving_count` receives the number of unsynced batches and returns how many of the oldest
    /// survive. Returns the number of batches lost.
    pub fn crash(&self, surviving_count: impl FnOnce(usize) -> usize) -> usize {
        let mut inner = self.0.lock();
        let surviving_count = surviving_count(inner.pending.len()).min(inner.pending.len());
        let lost = inner.pending.len() - surviving_count;
        for writes in std::mem::take(&mut inner.pending).into_iter().take(surviving_count) {
            apply(&mut inner.durable, &writes);
        }
        inner.current = inner.durable.clone();
        inner.boot_count += 1;
        lost
    }

    /// Returns the number of syncs so far.
    #[must_use]
    pub fn syncs(&self) -> u64 {
        self.0.lock().syncs
    }

    /// Sets a hook that runs at the start of each sync. The sync continues when the hook returns.
    #[cfg(test)]
    pub(crate) fn before_sync(&self, before: impl Fn() + Send + Sync + 'static) {
        self.0.lock().before_sync = Some(Arc::new(before));
    }

    /// Opens the disk's database. A new one gets the column families in `initial_families`.
    pub(crate) fn open(&self, initial_families: &[&str]) -> FakeEngine {
        let mut inner = self.0.lock();
        if inner.current.is_empty() {
            for family in initial_families {
                inner.current.insert((*family).to_owned(), FamilyMap::default());
                inner.durable.insert((*family).to_owned(), FamilyMap::default());
            }
        }
        FakeEngine { disk: self.clone(), boot_count: inner.boot_count }
    }
}

/// The database on a [`FakeDisk`], usable until the next crash.
pub(crate) struct FakeEngine {
    disk: FakeDisk,
    boot_count: u64,
}

impl FakeEngine {
    fn with_state<T>(&self, f: impl FnOnce(&mut FakeDiskState) -> io::Result<T>) -> io::Result<T> {
        let mut inner = self.disk.0.lock();
        if inner.boot_count != self.boot_count {
            return Err(io::Error::other("the machine has crashed"));
        }
        f(&mut inner)
    }

    fn map(&self, family: &str) -> io::Result<FamilyMap> {
        self.with_state(|inner| inner.current.get(family).cloned().ok_or_else(|| not_found_error(&family)))
    }
}

struct FakeSnapshot([FamilyMap; 2]);

impl FakeSnapshot {
    const fn family(&self, slot: FamilySlot) -> &FamilyMap {
        let [first, second] = &self.0;
        match slot {
            FamilySlot::First => first,
            FamilySlot::Second => second,
        }
    }
}

impl EngineSnapshot for FakeSnapshot {
    fn get(&self, slot: FamilySlot, key: &[u8]) -> io::Result<Option<Vec<u8>>> {
        Ok(self.family(slot).get(key).map(|value| value.to_vec()))
    }

    fn scan<'a>(&'a self, slot: FamilySlot, from: &[u8], to: Option<&[u8]>) -> PairIter<'a> {
        Box::new(range(self.family(slot), from, to).map(|pair| Ok(to_raw_pair(pair))))
    }

    /// Reports many tombstones at both ends of each scan, so that simulations exercise the cache of empty ranges.
    fn scan_counting<'a>(
        &'a self,
        slot: FamilySlot,
        from: &'a [u8],
        to: &[u8],
        tombstones: &'a Cell<u64>,
    ) -> PairIter<'a> {
        let add_tombstones = move || {
            tombstones.update(|count| count + MIN_TOMBSTONES);
            None
        };
        Box::new(from_fn(add_tombstones).chain(self.scan(slot, from, Some(to))).chain(from_fn(add_tombstones)))
    }
}

struct FakeBatch<'a> {
    engine: &'a FakeEngine,
    families: [String; 2],
    writes: BatchWrites,
    bytes: usize,
}

impl FakeBatch<'_> {
    fn push(&mut self, slot: FamilySlot, bytes: usize, write: FakeWrite) {
        let [first, second] = &self.families;
        let family = if slot == FamilySlot::First { first } else { second };
        self.bytes += bytes;
        self.writes.push((family.clone(), write));
    }
}

impl EngineBatch for FakeBatch<'_> {
    fn put(&mut self, slot: FamilySlot, key: &[u8], value: &[u8]) {
        let write = FakeWrite::Set(Bytes::copy_from_slice(key), Some(Bytes::copy_from_slice(value)));
        self.push(slot, key.len() + value.len(), write);
    }

    fn delete(&mut self, slot: FamilySlot, key: &[u8]) {
        self.push(slot, key.len(), FakeWrite::Set(Bytes::copy_from_slice(key), None));
    }

    fn delete_range(&mut self, slot: FamilySlot, from: &[u8], to: &[u8]) {
        let write = FakeWrite::DeleteRange(Bytes::copy_from_slice(from), Bytes::copy_from_slice(to));
        self.push(slot, from.len() + to.len(), write);
    }

    fn size_bytes(&self) -> usize {
        self.bytes
    }

    fn commit(self: Box<Self>, durability: Durability) -> io::Result<()> {
        let writes = self.writes;
        self.engine.with_state(|inner| {
            apply(&mut inner.current, &writes);
            inner.pending.push_back(writes);
            if durability == Durability::Synced {
                inner.sync();
            }
            Ok(())
        })
    }
}

impl EngineReader for FakeEngine {
    fn get(&self, family: &str, key: &[u8]) -> io::Result<Option<Vec<u8>>> {
        Ok(self.map(family)?.get(key).map(|value| value.to_vec()))
    }

    fn open_snapshot<'a>(&'a self, [first, second]: [&str; 2]) -> io::Result<Box<dyn EngineSnapshot + 'a>> {
        Ok(Box::new(FakeSnapshot([self.map(first)?, self.map(second)?])))
    }
}

impl Engine for FakeEngine {
    fn families(&self) -> io::Result<Vec<String>> {
        self.with_state(|inner| Ok(inner.current.keys().cloned().collect()))
    }

    fn scan<'a>(&'a self, family: &str, from: &[u8], to: Option<&[u8]>) -> io::Result<PairIter<'a>> {
        let pairs: Vec<_> = range(&*self.map(family)?, from, to).map(|pair| Ok(to_raw_pair(pair))).collect();
        Ok(Box::new(pairs.into_iter()))
    }

    fn last(&self, family: &str) -> io::Result<Option<RawPair>> {
        Ok(self.map(family)?.last_key_value().map(to_raw_pair))
    }

    fn batch<'a>(&'a self, families: [&str; 2]) -> io::Result<Box<dyn EngineBatch + 'a>> {
        Ok(Box::new(FakeBatch { engine: self, families: families.map(str::to_owned), writes: Vec::new(), bytes: 0 }))
    }

    fn sync(&self) -> io::Result<()> {
        let before = self.disk.0.lock().before_sync.clone();
        if let Some(before) = before {
            before();
        }
        self.with_state(|inner| {
            inner.sync();
            Ok(())
        })
    }

    fn create_family(&self, family: &str) -> io::Result<()> {
        self.with_state(|inner| {
            inner.current.insert(family.to_owned(), FamilyMap::default());
            inner.durable.insert(family.to_owned(), FamilyMap::default());
            Ok(())
        })
    }

    fn drop_family(&self, family: &str) -> io::Result<()> {
        self.with_state(|inner| {
            inner.durable.remove(family);
            inner.current.remove(family).map(drop).ok_or_else(|| not_found_error(&family))
        })
    }

    fn ingest(&self, family: &str, run: &Path) -> io::Result<()> {
        self.with_state(|inner| {
            let map = volume::take_run(&mut inner.files, run)?;
            if inner.current.get(family).is_none_or(|entries| !entries.is_empty()) {
                return Err(io::Error::other("a sorted run can be ingested only into an empty column family"));
            }
            inner.current.insert(family.to_owned(), Arc::clone(&map));
            inner.durable.insert(family.to_owned(), map);
            Ok(())
        })
    }

    fn checkpoint(&self, path: &Path) -> io::Result<()> {
        self.with_state(|inner| {
            inner.sync();
            inner.files.insert(path.to_owned(), volume::FakeFile::Checkpoint(inner.current.clone()));
            Ok(())
        })
    }

    fn reclaim(&self, family: &str, to: &[u8]) -> io::Result<()> {
        self.with_state(|inner| {
            for families in [&mut inner.durable, &mut inner.current] {
                if let Some(map) = families.get_mut(family) {
                    let tail = Arc::make_mut(map).split_off(to);
                    *map = Arc::new(tail);
                }
            }
            Ok(())
        })
    }

    fn remove_deleted_data(&self, _: &dyn Fn() -> bool) -> io::Result<()> {
        self.sync()
    }

    fn property(&self, _: &str, _: &str) -> Option<u64> {
        None
    }

    fn close(&self) {}
}
