//! The data directory of a member that has run for a while, and copies of it for tests to damage.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use raft_store::{Node, Options, StartError};
use raft_store_core::{Freshness, Read as _, Request, TxDecision};
use tempfile::TempDir;

use crate::world::{Things, free_port, options, thing};

/// Number of records in the directory: half of them in SST files, and half in the write-ahead log.
pub(crate) const THINGS: u64 = 3_000;
/// Number of records that one transaction writes.
const AT_ONCE: u64 = 100;

static LIFE: LazyLock<TempDir> = LazyLock::new(|| {
    // Some tests run within an async runtime, where `block_on` would panic, so this needs its own thread.
    std::thread::spawn(|| {
        let folder = tempfile::tempdir().unwrap();
        let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build().unwrap();
        runtime.block_on(live(folder.path()));
        folder
    })
    .join()
    .unwrap()
});

async fn fill(node: &Node, ids: std::ops::Range<u64>) {
    for from in ids.clone().step_by(usize::try_from(AT_ONCE).unwrap()) {
        let (store, request) = (node.store(), Request::new("test"));
        let written = store.transact(&request, |tx| {
            for id in from..(from + AT_ONCE).min(ids.end) {
                tx.insert::<Things>(id, thing(id))?.unwrap();
            }
            Ok(TxDecision::Commit(()))
        });
        written.await.unwrap();
    }
}

/// Runs the member twice. The writes of the first run end up in SST files, and those of the second in the write-ahead
/// log.
async fn live(folder: &Path) {
    let (node, _) = raft_store::init(options(folder, free_port())).await.unwrap();
    fill(&node, 0..THINGS / 2).await;
    node.shutdown().await;
    drop(node);
    let node = raft_store::start(options(folder, free_port())).await.unwrap();
    leads(&node).await;
    fill(&node, THINGS / 2..THINGS).await;
    node.shutdown().await;
}

async fn leads(node: &Node) {
    crate::world::until("it leads", || node.control().status().state == "leader").await;
}

fn copy(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let path = entry.unwrap().path();
        let target = to.join(path.file_name().unwrap());
        if path.is_dir() {
            copy(&path, &target);
        } else {
            fs::copy(&path, &target).unwrap();
        }
    }
}

/// A copy of the populated data directory.
pub(crate) struct Copy(TempDir);

impl Copy {
    pub(crate) fn new() -> Self {
        let folder = tempfile::tempdir().unwrap();
        copy(LIFE.path(), folder.path());
        Self(folder)
    }

    pub(crate) fn path(&self) -> &Path {
        self.0.path()
    }

    pub(crate) fn options(&self) -> Options {
        options(self.path(), free_port())
    }

    /// Returns the files in `db/` whose names match, with the largest last.
    pub(crate) fn files(&self, matching: impl Fn(&str) -> bool) -> Vec<PathBuf> {
        let entries = fs::read_dir(self.path().join("db")).unwrap().map(|entry| entry.unwrap().path());
        let mut found: Vec<PathBuf> =
            entries.filter(|path| matching(&path.file_name().unwrap().to_string_lossy())).collect();
        found.sort_by_key(|path| fs::metadata(path).unwrap().len());
        found
    }

    pub(crate) fn wal(&self) -> PathBuf {
        self.files(|name| name.ends_with(".log")).pop().expect("a write-ahead log")
    }

    pub(crate) fn start(&self) -> Result<Life, StartError> {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build().unwrap();
        let node = runtime.block_on(raft_store::start(self.options()))?;
        Ok(Life { runtime, node })
    }

    /// Expects the start to fail because of damage, and returns the error message.
    pub(crate) fn refused(&self) -> String {
        match self.start() {
            Ok(life) => panic!("it starts, with {} things", life.stop_counting()),
            Err(error @ StartError::Damaged { .. }) => error.to_string(),
            Err(error) => panic!("refused otherwise: {error:?}"),
        }
    }

    /// Starts the node, and asserts that all records are present.
    pub(crate) fn is_whole(&self) {
        let life = self.start().unwrap();
        assert_eq!(life.stop_counting(), THINGS);
    }
}

/// A running member.
pub(crate) struct Life {
    pub(crate) runtime: tokio::runtime::Runtime,
    pub(crate) node: Node,
}

impl Life {
    /// Waits until the node is the leader, counts the items by looking up each key, and stops the node.
    pub(crate) fn stop_counting(self) -> u64 {
        self.runtime.block_on(async {
            leads(&self.node).await;
            let (store, request) = (self.node.store(), Request::new("test"));
            let counted = store.view(&request, Freshness::Linearizable, |view| {
                let mut found = 0;
                for id in 0..THINGS {
                    found += u64::from(view.get::<Things>(&id)?.is_some());
                }
                Ok(found)
            });
            let found = counted.await.unwrap().answer;
            self.node.shutdown().await;
            found
        })
    }
}

/// Flips one bit of a file, at the fraction `at` / `of` of its length.
pub(crate) fn flip(file: &Path, at: usize, of: usize) {
    let mut bytes = fs::read(file).unwrap();
    let place = bytes.len() * at / of;
    bytes[place] ^= 0x10;
    fs::write(file, bytes).unwrap();
}
