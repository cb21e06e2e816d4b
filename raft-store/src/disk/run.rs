//! A sorted run on disk: a directory of SST files, written with the options of the column family that will ingest them.
//! RocksDB keeps an ingested file unchanged until compaction rewrites it, which may never happen at the bottom level.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use rocksdb::{Cache, Options, SstFileWriter};

use super::engine::SortedRun;
use super::{io_error, rocks};

/// Size at which the next file is started, in bytes. It matches the files that compaction produces.
const FILE: u64 = 64 * 1024 * 1024;

fn options() -> &'static Options {
    static OPTIONS: OnceLock<Options> = OnceLock::new();
    // Writing does not use the block cache.
    OPTIONS.get_or_init(|| rocks::of_state(&Cache::new_lru_cache(0)))
}

pub(super) struct RunFolder {
    path: PathBuf,
    /// The size at which the next file is started.
    full: u64,
    files: u32,
    open: Option<SstFileWriter<'static>>,
}

impl RunFolder {
    pub(super) fn create(path: &Path) -> io::Result<Self> {
        Self::with_files_of(path, FILE)
    }

    fn with_files_of(path: &Path, full: u64) -> io::Result<Self> {
        fs::create_dir(path)?;
        Ok(Self { path: path.to_owned(), full, files: 0, open: None })
    }
}

impl SortedRun for RunFolder {
    fn put(&mut self, key: &[u8], value: &[u8]) -> io::Result<()> {
        if self.open.as_ref().is_some_and(|open| open.file_size() >= self.full) {
            self.finish()?;
        }
        let open = match &mut self.open {
            Some(open) => open,
            none => {
                let writer = SstFileWriter::create(options());
                writer.open(self.path.join(format!("{:06}.sst", self.files))).map_err(io_error)?;
                self.files += 1;
                none.insert(writer)
            }
        };
        open.put(key, value).map_err(io_error)
    }

    fn finish(&mut self) -> io::Result<()> {
        self.open.take().map_or(Ok(()), |mut open| open.finish().map_err(io_error))
    }
}

/// Lists the files of a run.
pub(super) fn files(run: &Path) -> io::Result<Vec<PathBuf>> {
    fs::read_dir(run)?.map(|entry| Ok(entry?.path())).collect()
}

#[cfg(test)]
mod tests {
    use super::super::database::{Database, Generation};
    use super::super::engine::Reader as _;
    use super::super::rocks::Rocks;
    use super::super::wal::End;
    use super::*;

    #[test]
    fn a_received_state_is_read_like_one_that_was_written_here() {
        let folder = tempfile::tempdir().unwrap();
        let run = folder.path().join("run");
        let mut writer = RunFolder::with_files_of(&run, 256 * 1024).unwrap();
        let key = |number: u32| [b"a key of some length ".as_slice(), &number.to_be_bytes()].concat();
        for number in 0..50_000 {
            writer.put(&key(number), format!("the value of {number}, which is some bytes long").as_bytes()).unwrap();
        }
        writer.finish().unwrap();
        assert!(files(&run).unwrap().len() > 2);
        drop(Database::open(folder.path()).unwrap());

        let generation = Generation::new(1);
        let family = generation.state();
        let rocks = Rocks::open(&folder.path().join("db"), &[], |name| name.starts_with("data."), End::Whole).unwrap();
        super::super::engine::Engine::ingest(&rocks, family, &run).unwrap();
        for number in [0, 17, 25_000, 49_999] {
            assert!(rocks.get(family, &key(number)).unwrap().is_some());
        }
        let handle = rocks.db.cf_handle(family).unwrap();
        let tables = rocks.db.property_value_cf(&handle, "rocksdb.aggregated-table-properties").unwrap().unwrap();
        let figure = |name: &str| -> f64 {
            let (_, after) = tables.split_once(&format!("{name}=")).unwrap_or_else(|| panic!("{name}: {tables}"));
            after.split(';').next().unwrap().trim().parse().unwrap()
        };
        assert!(figure("filter block size") > 50_000.0, "{tables}");
        assert!(figure("# index partitions") > 2.0, "{tables}");
    }
}
