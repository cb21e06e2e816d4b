//! A sorted run on disk: a directory of SST files, written with the options of the column family that will ingest them.
//! RocksDB keeps an ingested file unchanged until compaction rewrites it, which may never happen at the bottom level.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use rocksdb::{Cache, Options, SstFileWriter};

use super::engine::SortedRunWriter;
use super::{io_error, rocks};

/// Size at which the next file is started, in bytes. It matches the files that compaction produces.
const TARGET_FILE_BYTES: u64 = 64 * 1024 * 1024;

fn options() -> &'static Options {
    static OPTIONS: OnceLock<Options> = OnceLock::new();
    // Writing does not use the block cache.
    OPTIONS.get_or_init(|| rocks::state_family_options(&Cache::new_lru_cache(0)))
}

pub(super) struct SstRunWriter {
    path: PathBuf,
    /// The size at which the next file is started.
    max_file_bytes: u64,
    file_count: u32,
    writer: Option<SstFileWriter<'static>>,
}

impl SstRunWriter {
    pub(super) fn create(path: &Path) -> io::Result<Self> {
        Self::with_file_size(path, TARGET_FILE_BYTES)
    }

    fn with_file_size(path: &Path, max_file_bytes: u64) -> io::Result<Self> {
        fs::create_dir(path)?;
        Ok(Self { path: path.to_owned(), max_file_bytes, file_count: 0, writer: None })
    }
}

impl SortedRunWriter for SstRunWriter {
    fn put(&mut self, key: &[u8], value: &[u8]) -> io::Result<()> {
        if self.writer.as_ref().is_some_and(|open| open.file_size() >= self.max_file_bytes) {
            self.finish()?;
        }
        let open = match &mut self.writer {
            Some(open) => open,
            none => {
                let writer = SstFileWriter::create(options());
                writer.open(self.path.join(format!("{:06}.sst", self.file_count))).map_err(io_error)?;
                self.file_count += 1;
                none.insert(writer)
            }
        };
        open.put(key, value).map_err(io_error)
    }

    fn finish(&mut self) -> io::Result<()> {
        self.writer.take().map_or(Ok(()), |mut open| open.finish().map_err(io_error))
    }
}

/// Lists the files of a run.
pub(super) fn list_files(run: &Path) -> io::Result<Vec<PathBuf>> {
    fs::read_dir(run)?.map(|entry| Ok(entry?.path())).collect()
}

#[cfg(test)]
mod tests {
    use super::super::database::{Database, Generation};
    use super::super::engine::EngineReader as _;
    use super::super::rocks::RocksEngine;
    use super::super::wal::WalTail;
    use super::*;

    #[test]
    fn ingested_state_reads_like_locally_written_state() {
        let dir = tempfile::tempdir().unwrap();
        let run = dir.path().join("run");
        let mut writer = SstRunWriter::with_file_size(&run, 256 * 1024).unwrap();
        let key = |number: u32| [b"a key of some length ".as_slice(), &number.to_be_bytes()].concat();
        for number in 0..50_000 {
            writer.put(&key(number), format!("the value of {number}, which is some bytes long").as_bytes()).unwrap();
        }
        writer.finish().unwrap();
        assert!(list_files(&run).unwrap().len() > 2);
        drop(Database::open(dir.path()).unwrap());

        let generation = Generation::new(1);
        let family = generation.state_family();
        let rocks =
            RocksEngine::open(&dir.path().join("db"), &[], |name| name.starts_with("data."), WalTail::Intact).unwrap();
        super::super::engine::Engine::ingest(&rocks, family, &run).unwrap();
        for number in [0, 17, 25_000, 49_999] {
            assert!(rocks.get(family, &key(number)).unwrap().is_some());
        }
        let handle = rocks.db.cf_handle(family).unwrap();
        let tables = rocks.db.property_value_cf(&handle, "rocksdb.aggregated-table-properties").unwrap().unwrap();
        let parse_stat = |name: &str| -> f64 {
            let (_, after) = tables.split_once(&format!("{name}=")).unwrap_or_else(|| panic!("{name}: {tables}"));
            after.split(';').next().unwrap().trim().parse().unwrap()
        };
        assert!(parse_stat("filter block size") > 50_000.0, "{tables}");
        assert!(parse_stat("# index partitions") > 2.0, "{tables}");
    }
}
