//! RocksDB as an [`Engine`]: options, handles, batches.

use std::cell::Cell;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use raft_store_core::Mutant;
use rocksdb::checkpoint::Checkpoint;
use rocksdb::{
    BlockBasedIndexType, BlockBasedOptions, BoundColumnFamily, Cache, ColumnFamilyDescriptor, DBCompressionType,
    DBRecoveryMode, DBWithThreadMode, Direction, IngestExternalFileOptions, IteratorMode, LogLevel, LruCacheOptions,
    MultiThreaded, Options, PerfContext, PerfMetric, ReadOptions, SnapshotWithThreadMode, WriteBatch, WriteOptions,
};

use super::engine::{Durability, Engine, EngineBatch, EngineReader, EngineSnapshot, FamilySlot, PairIter, RawPair};
use super::rewrite::{MANIFEST_BYTES, Rewrite};
use super::wal::WalTail;
use super::{io_error, sorted_run};

pub(super) type Db = DBWithThreadMode<MultiThreaded>;
type FamilyHandle<'a> = Arc<BoundColumnFamily<'a>>;

/// Size of the block cache, in bytes. It is small, because an empty node must stay under 80 MiB.
const BLOCK_CACHE_BYTES: usize = 32 * 1024 * 1024;
/// The cache has four shards. With RocksDB's default of 64, no block larger than 0.5 MiB would be cached.
const CACHE_SHARD_BITS: i32 = 2;
/// Size of an index or filter partition, in bytes: the same as a block.
const METADATA_BLOCK_BYTES: usize = 4096;
/// Size at which a memtable is flushed, in bytes.
const MEMTABLE_BYTES: usize = 16 * 1024 * 1024;
/// All column families are flushed when the write-ahead log reaches this size, so that an idle family does not pin it.
const MAX_WAL_BYTES: u64 = 128 * 1024 * 1024;

pub(super) fn db_options(wal_tail: WalTail) -> Options {
    let mut options = Options::default();
    options.create_if_missing(true);
    options.create_missing_column_families(true);
    // The default mode, point-in-time recovery, silently rolls back past a corrupt record, which would lose
    // acknowledged, synced entries. It is used only for a WAL whose tail may be torn.
    options.set_wal_recovery_mode(if wal_tail == WalTail::Torn || Mutant::DefaultRecovery.is_active() {
        DBRecoveryMode::PointInTime
    } else {
        DBRecoveryMode::TolerateCorruptedTailRecords
    });
    // During a flush there are two WAL files. A truncated older file would be mistaken for an incomplete last record,
    // and the newer file would be replayed after the hole.
    options.set_track_and_verify_wals_in_manifest(true);
    options.set_atomic_flush(true);
    options.set_max_total_wal_size(MAX_WAL_BYTES);
    options.set_max_background_jobs(2);
    options.set_bytes_per_sync(1024 * 1024);
    options.set_keep_log_file_num(4);
    // At the default level, a manual compaction logs the keys at which it splits its work, which may be deleted ones.
    options.set_log_level(LogLevel::Warn);
    options.set_max_manifest_file_size(MANIFEST_BYTES);
    options.set_max_open_files(512);
    options.set_stats_dump_period_sec(0);
    configure_family(&mut options, None, FamilyKind::Other);
    options
}

/// The contents of a column family.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum FamilyKind {
    /// State, which is compressed and has a Bloom filter.
    State,
    /// The log, or the default column family.
    Other,
}

fn configure_family(options: &mut Options, cache: Option<&Cache>, kind: FamilyKind) {
    options.set_write_buffer_size(MEMTABLE_BYTES);
    options.set_max_write_buffer_number(3);
    options.set_compression_type(if kind == FamilyKind::State {
        DBCompressionType::Lz4
    } else {
        DBCompressionType::None
    });
    // A write stall in any column family stalls Raft appends.
    options.set_level_zero_slowdown_writes_trigger(40);
    options.set_level_zero_stop_writes_trigger(80);
    let mut table = BlockBasedOptions::default();
    if let Some(cache) = cache {
        table.set_block_cache(cache);
        // Index and filter blocks are charged to the cache, in block-sized partitions. Unpartitioned ones grow with the
        // file, and one that does not fit in the cache is read and checksummed on every get.
        table.set_cache_index_and_filter_blocks(true);
        table.set_index_type(BlockBasedIndexType::TwoLevelIndexSearch);
        table.set_partition_filters(true);
        table.set_metadata_block_size(METADATA_BLOCK_BYTES);
        table.set_pin_top_level_index_and_filter(true);
        table.set_pin_l0_filter_and_index_blocks_in_cache(true);
    }
    if kind == FamilyKind::State {
        table.set_bloom_filter(10.0, false);
    }
    options.set_block_based_table_factory(&table);
}

/// Returns the options for column families that hold state, and for SST files written for them.
pub(super) fn state_family_options(cache: &Cache) -> Options {
    let mut options = Options::default();
    configure_family(&mut options, Some(cache), FamilyKind::State);
    options
}

/// Returns the options for a read-only checkpoint. Its manifest may list WAL files, which RocksDB removes from it
/// unless WAL tracking is enabled. In a read-only database, that attempt crashes.
pub(super) fn checkpoint_options() -> Options {
    let mut options = Options::default();
    options.set_track_and_verify_wals_in_manifest(true);
    options
}

/// An open RocksDB.
pub(crate) struct RocksEngine {
    pub(super) db: Db,
    path: PathBuf,
    /// The options of the column families that hold state.
    state_options: Options,
}

impl RocksEngine {
    /// Opens or creates the database at `path`. A new one gets the column families in `initial_families`. Families for
    /// which `holds_state` is true are tuned for random reads, the others for sequential reads.
    pub(super) fn open(
        path: &Path,
        initial_families: &[&str],
        holds_state: fn(&str) -> bool,
        wal_tail: WalTail,
    ) -> Result<Self, rocksdb::Error> {
        let base = db_options(wal_tail);
        let mut cache = LruCacheOptions::default();
        cache.set_capacity(BLOCK_CACHE_BYTES);
        cache.set_num_shard_bits(CACHE_SHARD_BITS);
        let cache = Cache::new_lru_cache_opts(&cache);
        let state_options = state_family_options(&cache);
        let mut log = Options::default();
        configure_family(&mut log, None, FamilyKind::Other);
        let names = if path.join("CURRENT").exists() {
            Db::list_cf(&base, path)?
        } else {
            std::iter::once("default").chain(initial_families.iter().copied()).map(str::to_owned).collect()
        };
        let families = names.into_iter().map(|name| {
            let options = if holds_state(&name) { &state_options } else { &log };
            ColumnFamilyDescriptor::new(name, options.clone())
        });
        let db = Db::open_cf_descriptors(&base, path, families)?;
        Ok(Self { db, path: path.to_owned(), state_options })
    }
}

fn family_handle<'a>(db: &'a Db, name: &str) -> io::Result<FamilyHandle<'a>> {
    db.cf_handle(name).ok_or_else(|| io::Error::other(format!("no column family {name}")))
}

/// The handles of two column families.
struct FamilyPair<'a>([FamilyHandle<'a>; 2]);

impl<'a> FamilyPair<'a> {
    fn resolve(db: &'a Db, [first, second]: [&str; 2]) -> io::Result<Self> {
        Ok(Self([family_handle(db, first)?, family_handle(db, second)?]))
    }

    const fn get(&self, slot: FamilySlot) -> &FamilyHandle<'a> {
        let [first, second] = &self.0;
        match slot {
            FamilySlot::First => first,
            FamilySlot::Second => second,
        }
    }
}

fn bounded_read_options(to: Option<&[u8]>) -> ReadOptions {
    let mut options = ReadOptions::default();
    if let Some(to) = to {
        options.set_iterate_upper_bound(to);
    }
    options
}

/// Readahead for a scrub, in bytes: many blocks per read, because a scrub reads all of them.
const SCRUB_READAHEAD_BYTES: usize = 1024 * 1024;

fn scrub_read_options() -> ReadOptions {
    let mut options = ReadOptions::default();
    options.set_verify_checksums(true);
    options.fill_cache(false);
    options.set_readahead_size(SCRUB_READAHEAD_BYTES);
    options
}

struct RocksSnapshot<'a> {
    snapshot: SnapshotWithThreadMode<'a, Db>,
    families: FamilyPair<'a>,
}

impl EngineSnapshot for RocksSnapshot<'_> {
    fn get(&self, slot: FamilySlot, key: &[u8]) -> io::Result<Option<Vec<u8>>> {
        self.snapshot.get_cf(self.families.get(slot), key).map_err(io_error)
    }

    fn scan<'a>(&'a self, slot: FamilySlot, from: &[u8], to: Option<&[u8]>) -> PairIter<'a> {
        let mode = IteratorMode::From(from, Direction::Forward);
        let pairs = self.snapshot.iterator_cf_opt(self.families.get(slot), bounded_read_options(to), mode);
        Box::new(pairs.map(|pair| pair.map_err(io_error)))
    }

    /// Uses a raw iterator, because the ordinary one reads a pair ahead, over all the tombstones behind a full page.
    fn scan_counting<'a>(
        &'a self,
        slot: FamilySlot,
        from: &'a [u8],
        to: &[u8],
        tombstones: &'a Cell<u64>,
    ) -> PairIter<'a> {
        let mut iterator = self.snapshot.raw_iterator_cf_opt(self.families.get(slot), bounded_read_options(Some(to)));
        let mut seek_key = Some(from);
        // The counter belongs to this thread, and RocksDB maintains it by default.
        let perf_context = PerfContext::default();
        let read_counter = move || perf_context.metric(PerfMetric::InternalDeleteSkippedCount);
        Box::new(std::iter::from_fn(move || {
            let earlier_count = read_counter();
            match seek_key.take() {
                Some(key) => iterator.seek(key),
                None if iterator.valid() => iterator.next(),
                None => return None,
            }
            tombstones.update(|count| count + read_counter().saturating_sub(earlier_count));
            match iterator.item() {
                Some((key, value)) => Some(Ok((key.into(), value.into()))),
                None => iterator.status().err().map(|error| Err(io_error(error))),
            }
        }))
    }

    fn scrub(&self, slot: FamilySlot) -> PairIter<'_> {
        let pairs = self.snapshot.iterator_cf_opt(self.families.get(slot), scrub_read_options(), IteratorMode::Start);
        Box::new(pairs.map(|pair| pair.map_err(io_error)))
    }
}

struct RocksBatch<'a> {
    db: &'a Db,
    families: FamilyPair<'a>,
    batch: WriteBatch,
}

impl EngineBatch for RocksBatch<'_> {
    fn put(&mut self, slot: FamilySlot, key: &[u8], value: &[u8]) {
        self.batch.put_cf(self.families.get(slot), key, value);
    }

    fn delete(&mut self, slot: FamilySlot, key: &[u8]) {
        self.batch.delete_cf(self.families.get(slot), key);
    }

    fn delete_range(&mut self, slot: FamilySlot, from: &[u8], to: &[u8]) {
        self.batch.delete_range_cf(self.families.get(slot), from, to);
    }

    fn size_bytes(&self) -> usize {
        self.batch.size_in_bytes()
    }

    fn commit(self: Box<Self>, durability: Durability) -> io::Result<()> {
        if durability == Durability::Unsynced {
            return self.db.write(self.batch).map_err(io_error);
        }
        let mut options = WriteOptions::default();
        options.set_sync(true);
        self.db.write_opt(self.batch, &options).map_err(io_error)
    }
}

/// Opens a consistent snapshot of two column families of a live database or a checkpoint.
pub(super) fn open_snapshot<'a>(db: &'a Db, families: [&str; 2]) -> io::Result<Box<dyn EngineSnapshot + 'a>> {
    Ok(Box::new(RocksSnapshot { families: FamilyPair::resolve(db, families)?, snapshot: db.snapshot() }))
}

pub(super) fn get(db: &Db, family: &str, key: &[u8]) -> io::Result<Option<Vec<u8>>> {
    db.get_cf(&family_handle(db, family)?, key).map_err(io_error)
}

impl EngineReader for RocksEngine {
    fn get(&self, family: &str, key: &[u8]) -> io::Result<Option<Vec<u8>>> {
        get(&self.db, family, key)
    }

    fn open_snapshot<'a>(&'a self, families: [&str; 2]) -> io::Result<Box<dyn EngineSnapshot + 'a>> {
        open_snapshot(&self.db, families)
    }
}

impl Engine for RocksEngine {
    fn families(&self) -> io::Result<Vec<String>> {
        // This reads the manifest, which RocksDB may replace at the same time.
        let list = || Db::list_cf(&self.state_options, &self.path);
        list().or_else(|_| list()).map_err(io_error)
    }

    fn scan<'a>(&'a self, family: &str, from: &[u8], to: Option<&[u8]>) -> io::Result<PairIter<'a>> {
        let mode = IteratorMode::From(from, Direction::Forward);
        let pairs = self.db.iterator_cf_opt(&family_handle(&self.db, family)?, bounded_read_options(to), mode);
        Ok(Box::new(pairs.map(|pair| pair.map_err(io_error))))
    }

    fn scrub<'a>(&'a self, family: &str) -> io::Result<PairIter<'a>> {
        let pairs =
            self.db.iterator_cf_opt(&family_handle(&self.db, family)?, scrub_read_options(), IteratorMode::Start);
        Ok(Box::new(pairs.map(|pair| pair.map_err(io_error))))
    }

    fn last(&self, family: &str) -> io::Result<Option<RawPair>> {
        self.db.iterator_cf(&family_handle(&self.db, family)?, IteratorMode::End).next().transpose().map_err(io_error)
    }

    fn batch<'a>(&'a self, families: [&str; 2]) -> io::Result<Box<dyn EngineBatch + 'a>> {
        Ok(Box::new(RocksBatch {
            db: &self.db,
            families: FamilyPair::resolve(&self.db, families)?,
            batch: WriteBatch::default(),
        }))
    }

    fn sequence_number(&self) -> Option<u64> {
        Some(self.db.latest_sequence_number())
    }

    fn sync(&self) -> io::Result<()> {
        self.db.flush_wal(true).map_err(io_error)
    }

    fn create_family(&self, family: &str) -> io::Result<()> {
        self.db.create_cf(family, &self.state_options).map_err(io_error)
    }

    fn drop_family(&self, family: &str) -> io::Result<()> {
        self.db.drop_cf(family).map_err(io_error)
    }

    fn ingest(&self, family: &str, run: &Path) -> io::Result<()> {
        let mut options = IngestExternalFileOptions::default();
        options.set_move_files(true);
        let family = family_handle(&self.db, family)?;
        self.db.ingest_external_file_cf_opts(&family, &options, sorted_run::list_files(run)?).map_err(io_error)
    }

    fn checkpoint(&self, path: &Path) -> io::Result<()> {
        Checkpoint::new(&self.db).map_err(io_error)?.create_checkpoint(path).map_err(io_error)
    }

    fn reclaim(&self, family: &str, to: &[u8]) -> io::Result<()> {
        self.db.delete_file_in_range_cf(&family_handle(&self.db, family)?, &[][..], to).map_err(io_error)
    }

    fn remove_deleted_data(&self, is_cancelled: &dyn Fn() -> bool) -> io::Result<()> {
        Rewrite { db: &self.db, path: &self.path, is_cancelled }.run(&self.families()?)
    }

    fn property(&self, family: &str, name: &str) -> Option<u64> {
        self.db.property_int_value_cf(&self.db.cf_handle(family)?, name).ok().flatten()
    }

    fn close(&self) {
        self.db.cancel_all_background_work(true);
    }
}
