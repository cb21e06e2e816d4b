//! Tests how many syncs a series of appends needs.

use std::path::Path;
use std::sync::Arc;
use std::sync::mpsc::{self, Receiver, Sender};

use openraft::EntryPayload;
use openraft::storage::{IOFlushed, RaftLogStorage};
use openraft::type_config::TypeConfigExt;
use openraft::vote::RaftLeaderId;
use parking_lot::Mutex;

use super::{Database, FakeDisk, LogStore, SyncThread};
use crate::types::{Entry, LeaderId, LogId, TypeConfig};

/// Makes each sync of this disk signal the returned receiver, and then wait for a message from the returned sender.
fn pause_syncs(disk: &FakeDisk) -> (Receiver<()>, Sender<()>) {
    let (started_tx, started) = mpsc::channel();
    let (resume, resume_rx) = mpsc::channel();
    let resume_rx = Mutex::new(resume_rx);
    disk.before_sync(move || {
        let _ = started_tx.send(());
        let _ = resume_rx.lock().recv();
    });
    (started, resume)
}

#[tokio::test]
async fn appends_that_arrive_during_a_sync_share_exactly_one_more() {
    const LATE: u64 = 64;
    let disk = FakeDisk::default();
    let database = Arc::new(Database::fake(&disk, Path::new("/node")).unwrap());
    let sync = SyncThread::start(Arc::clone(&database), None).unwrap();
    let mut log = LogStore::open(Arc::clone(&database), Arc::clone(&sync)).unwrap();
    let mut append = async |index, flushed| {
        let log_id = LogId::new(LeaderId::new(1, 1), index);
        let entry = Entry { log_id, payload: EntryPayload::Blank };
        log.append([entry], IOFlushed::signal(flushed)).await.unwrap();
    };
    let (started, resume) = pause_syncs(&disk);
    let before = disk.syncs();

    let (flushed, early_flush) = TypeConfig::oneshot();
    append(1, flushed).await;
    started.recv().unwrap();
    let mut late_flushes = Vec::new();
    for index in 2..2 + LATE {
        let (flushed, receiver) = TypeConfig::oneshot();
        append(index, flushed).await;
        late_flushes.push(receiver);
    }
    resume.send(()).unwrap();
    early_flush.await.unwrap().unwrap();
    started.recv().unwrap();
    assert!(
        late_flushes.iter_mut().all(|late_flushes| late_flushes.try_recv().is_err()),
        "writes that arrive during a flush must wait for the next one"
    );
    // From here on, syncs are no longer paused.
    drop(resume);
    for late_flush in late_flushes {
        late_flush.await.unwrap().unwrap();
    }
    sync.stop();
    assert_eq!(disk.syncs() - before, 2);
    database.close();
}
