//! openraft's own storage suite, on RocksDB and on the simulation's disk.

use std::path::Path;
use std::sync::Arc;

use openraft::StorageError;
use openraft::testing::log::{StoreBuilder, Suite};
use raft_store_core::memory::PlainSealer;
use tempfile::TempDir;

use super::{Database, FakeDisk, LogStore, SyncThread};
use crate::env::SharedEnv;
use crate::machine::StateMachine;
use crate::types::TypeConfig;

struct StorageGuard {
    _dir: Option<TempDir>,
    database: Arc<Database>,
    sync_thread: Arc<SyncThread>,
}

impl Drop for StorageGuard {
    fn drop(&mut self) {
        self.sync_thread.stop();
        self.database.close();
    }
}

struct TestStoreBuilder {
    simulated: bool,
}

impl StoreBuilder<TypeConfig, LogStore, StateMachine, StorageGuard> for TestStoreBuilder {
    async fn build(&self) -> Result<(StorageGuard, LogStore, StateMachine), StorageError<TypeConfig>> {
        let (dir, database) = if self.simulated {
            (None, Database::fake(&FakeDisk::default(), Path::new("/node")).unwrap())
        } else {
            let dir = tempfile::tempdir().unwrap();
            let database = Database::open(dir.path()).unwrap();
            (Some(dir), database)
        };
        let database = Arc::new(database);
        let sync_thread = SyncThread::start(Arc::clone(&database), None).unwrap();
        let log = LogStore::open(Arc::clone(&database), Arc::clone(&sync_thread)).unwrap();
        let machine = StateMachine::open(Arc::clone(&database), SharedEnv::system(), Arc::new(PlainSealer)).unwrap();
        Ok((StorageGuard { _dir: dir, database, sync_thread }, log, machine))
    }
}

fn run_suite(builder: TestStoreBuilder) {
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build().unwrap();
    runtime.block_on(Suite::test_all(builder)).unwrap();
}

#[test]
fn openraft_storage_suite_passes() {
    run_suite(TestStoreBuilder { simulated: false });
}

#[test]
fn openraft_storage_suite_passes_on_the_simulated_disk() {
    run_suite(TestStoreBuilder { simulated: true });
}
