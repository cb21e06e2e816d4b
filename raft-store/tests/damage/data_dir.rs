//! The data directory of a member that has run for a while, and copies of it for tests to damage.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use raft_store::{Node, NodeOptions, StartError};
use raft_store_core::{Freshness, StoreRequest, TxDecision};
use tempfile::TempDir;

use crate::fixture::{Items, free_port, new_item, test_options};

/// Number of records in the directory: half of them in SST files, and half in the write-ahead log.
pub(crate) const ITEM_COUNT: u64 = 3_000;
/// Number of records that one transaction writes.
const ITEMS_PER_TRANSACTION: u64 = 100;

static TEMPLATE_DIR: LazyLock<TempDir> = LazyLock::new(|| {
    // Some tests run within an async runtime, where `block_on` would panic, so this needs its own thread.
    std::thread::spawn(|| {
        let dir = tempfile::tempdir().unwrap();
        let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build().unwrap();
        runtime.block_on(populate(dir.path()));
        dir
    })
    .join()
    .unwrap()
});

async fn insert_items(node: &Node, ids: std::ops::Range<u64>) {
    for from in ids.clone().step_by(usize::try_from(ITEMS_PER_TRANSACTION).unwrap()) {
        let store = node.store();
        let request = StoreRequest::new("test");
        let written = store.transact(&request, |tx| {
            for id in from..(from + ITEMS_PER_TRANSACTION).min(ids.end) {
                tx.insert::<Items>(id, new_item(id))?.unwrap();
            }
            Ok(TxDecision::Commit(()))
        });
        written.await.unwrap();
    }
}

/// Runs the member twice. The writes of the first run end up in SST files, and those of the second in the write-ahead
/// log.
async fn populate(dir: &Path) {
    let (node, _) = raft_store::init(test_options(dir, free_port())).await.unwrap();
    insert_items(&node, 0..ITEM_COUNT / 2).await;
    node.shutdown().await;
    drop(node);
    let node = raft_store::start(test_options(dir, free_port())).await.unwrap();
    wait_until_leader(&node).await;
    insert_items(&node, ITEM_COUNT / 2..ITEM_COUNT).await;
    node.shutdown().await;
}

async fn wait_until_leader(node: &Node) {
    crate::fixture::wait_until("the node is the leader", || node.control().status().state == "leader").await;
}

fn copy_dir(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for entry in fs::read_dir(from).unwrap() {
        let path = entry.unwrap().path();
        let target = to.join(path.file_name().unwrap());
        if path.is_dir() {
            copy_dir(&path, &target);
        } else {
            fs::copy(&path, &target).unwrap();
        }
    }
}

/// A copy of the populated data directory.
pub(crate) struct DataDirCopy(TempDir);

impl DataDirCopy {
    pub(crate) fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        copy_dir(TEMPLATE_DIR.path(), dir.path());
        Self(dir)
    }

    pub(crate) fn path(&self) -> &Path {
        self.0.path()
    }

    pub(crate) fn options(&self) -> NodeOptions {
        test_options(self.path(), free_port())
    }

    /// Returns the files in `db/` whose names match, with the largest last.
    pub(crate) fn db_files(&self, matching: impl Fn(&str) -> bool) -> Vec<PathBuf> {
        let entries = fs::read_dir(self.path().join("db")).unwrap().map(|entry| entry.unwrap().path());
        let mut matching_files: Vec<PathBuf> =
            entries.filter(|path| matching(&path.file_name().unwrap().to_string_lossy())).collect();
        matching_files.sort_by_key(|path| fs::metadata(path).unwrap().len());
        matching_files
    }

    pub(crate) fn wal(&self) -> PathBuf {
        self.db_files(|name| name.ends_with(".log")).pop().expect("no write-ahead log")
    }

    pub(crate) fn start(&self) -> Result<RunningNode, StartError> {
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build().unwrap();
        let node = runtime.block_on(raft_store::start(self.options()))?;
        Ok(RunningNode { runtime, node })
    }

    /// Expects the start to fail because of damage, and returns the error message.
    pub(crate) fn expect_rejection(&self) -> String {
        match self.start() {
            Ok(running) => panic!("the node started with {} items, but must fail", running.count_items_and_stop()),
            Err(error @ StartError::Damaged { .. }) => error.to_string(),
            Err(error) => panic!("rejected for another reason: {error:?}"),
        }
    }

    /// Starts the node, and asserts that all records are present.
    pub(crate) fn assert_intact(&self) {
        let running = self.start().unwrap();
        assert_eq!(running.count_items_and_stop(), ITEM_COUNT);
    }
}

/// A running member.
pub(crate) struct RunningNode {
    pub(crate) runtime: tokio::runtime::Runtime,
    pub(crate) node: Node,
}

impl RunningNode {
    /// Waits until the node is the leader, counts the items by looking up each key, and stops the node.
    pub(crate) fn count_items_and_stop(self) -> u64 {
        self.runtime.block_on(async {
            wait_until_leader(&self.node).await;
            let store = self.node.store();
            let request = StoreRequest::new("test");
            let counted = store.view(&request, Freshness::Linearizable, |view| {
                let mut item_count = 0;
                for id in 0..ITEM_COUNT {
                    item_count += u64::from(view.get::<Items>(&id)?.is_some());
                }
                Ok(item_count)
            });
            let item_count = counted.await.unwrap().value;
            self.node.shutdown().await;
            item_count
        })
    }
}

/// Flips one bit of a file, at the fraction `numerator` / `denominator` of its length.
pub(crate) fn flip_bit(file: &Path, numerator: usize, denominator: usize) {
    let mut bytes = fs::read(file).unwrap();
    let offset = bytes.len() * numerator / denominator;
    bytes[offset] ^= 0x10;
    fs::write(file, bytes).unwrap();
}
