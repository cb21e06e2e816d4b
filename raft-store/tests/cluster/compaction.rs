//! Tests that a compaction removes deleted data from every file of a data directory.

use std::collections::HashSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use data_encoding::BASE64URL_NOPAD;
use raft_store::NodeOptions;
use raft_store::backup::BackupLogRetention;
use raft_store::env::SharedEnv;
use raft_store_core::cluster::{ClusterError, CompactionState, CompactionStatus};
use raft_store_core::{Freshness, NodeId, Revision, StoreRequest, TxDecision};
use tokio::time::Instant;

use crate::fixture::{
    Item, Items, TestMember, get, init_member, insert, new_item, start_cluster, wait_for_leader, wait_until,
};

/// The length of the part of each random text that is searched for.
const NEEDLE_BYTES: usize = 32;
/// The number of items that are written and deleted. Their IDs start at zero.
const DELETED_ITEMS: u64 = 40;
/// The ID of an item that is not deleted.
const KEPT_ITEM: u64 = 1000;

type Needles = HashSet<Vec<u8>>;

/// Keeps the disk reserve small, because it is searched too.
fn small_reserve(options: &mut NodeOptions) {
    options.watermarks.reserve_bytes = 4096;
}

/// Generates text that compression leaves unchanged.
fn random_text(bytes: usize) -> String {
    let mut buffer = vec![0; bytes];
    SharedEnv::system().fill_random(&mut buffer);
    BASE64URL_NOPAD.encode(&buffer)
}

/// Writes items with random names, which are stored in values and in index keys. Returns a part of each name.
async fn write_items(member: &TestMember, ids: std::ops::Range<u64>) -> Needles {
    let mut needles = Needles::new();
    for id in ids {
        let name = random_text(150);
        // The start of a key can be shared with the previous key, and is then not stored again.
        needles.insert(name.as_bytes()[64..64 + NEEDLE_BYTES].to_vec());
        assert!(insert(&member.store(), id, Item { name, ..new_item(id) }).await.unwrap());
    }
    needles
}

async fn delete_items(member: &TestMember) {
    let store = member.store();
    let request = StoreRequest::new("test");
    let deletion = store.transact(&request, |tx| {
        for id in 0..DELETED_ITEMS {
            tx.delete::<Items>(&id)?;
        }
        Ok(TxDecision::Commit(()))
    });
    deletion.await.unwrap();
}

/// Returns the files under `dir` that contain a needle. A running node may remove files during the search.
fn search(dir: &Path, needles: &Needles) -> Vec<PathBuf> {
    let contains_needle = |bytes: Vec<u8>| bytes.windows(NEEDLE_BYTES).any(|window| needles.contains(window));
    let mut files = Vec::new();
    for path in fs::read_dir(dir).into_iter().flatten().flatten().map(|entry| entry.path()) {
        if path.is_dir() {
            files.extend(search(&path, needles));
        } else if fs::read(&path).is_ok_and(contains_needle) {
            files.push(path);
        }
    }
    files
}

fn assert_absent(member: &TestMember, needles: &Needles) {
    assert_eq!(search(&member.options.data_dir, needles), Vec::<PathBuf>::new());
}

fn node_id(member: &TestMember) -> NodeId {
    member.node().control().status().node
}

async fn prepare(via: &TestMember) -> Revision {
    via.node().control().prepare_compaction(&StoreRequest::new("test")).await.unwrap()
}

/// Repeats the request until the member has a result.
async fn compact(via: &TestMember, node: NodeId, index: Revision) -> CompactionStatus {
    let deadline = Instant::now() + Duration::from_secs(60);
    loop {
        let status = via.node().control().compact_member(node, index).await.unwrap();
        if status.state != CompactionState::Running {
            return status;
        }
        assert!(Instant::now() < deadline, "{status:?}");
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
}

/// Compacts a member of a cluster without backups.
async fn compact_fully(via: &TestMember, member: &TestMember, index: Revision) {
    member.node().backup().set_log_retention(None);
    let status = compact(via, node_id(member), index).await;
    assert_eq!(status.state, CompactionState::Done, "{status:?}");
    assert!(status.bytes_before.is_some() && status.bytes_after.is_some(), "{status:?}");
}

async fn wait_until_applied(member: &TestMember, index: Revision) {
    wait_until("the member has caught up", || member.node().control().status().applied_index >= index.0).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn deleted_data_leaves_every_file_and_a_stopped_member_catches_up() {
    let mut members = start_cluster(small_reserve).await;
    let leader = wait_for_leader(&members).await;
    let (follower, stopped) = ((leader + 1) % 3, (leader + 2) % 3);
    let kept = write_items(&members[leader], KEPT_ITEM..KEPT_ITEM + 1).await;
    // The first half is in SST files and a snapshot, the second half only in the write-ahead log.
    let mut deleted = write_items(&members[leader], 0..DELETED_ITEMS / 2).await;
    for member in &members {
        member.node().backup().copy_state(&StoreRequest::new("test")).await.unwrap();
    }
    deleted.extend(write_items(&members[leader], DELETED_ITEMS / 2..DELETED_ITEMS).await);
    let stopped_id = node_id(&members[stopped]);
    members[stopped].stop().await;
    delete_items(&members[leader]).await;
    for member in &members {
        for dir in ["db", "snapshots"] {
            assert!(!search(&member.options.data_dir.join(dir), &deleted).is_empty(), "{dir}");
        }
    }

    let index = prepare(&members[follower]).await;
    assert_eq!(compact(&members[follower], stopped_id, index).await.state, CompactionState::Unreachable);
    let unknown = members[follower].node().control().compact_member(NodeId(99), index).await;
    assert_eq!(unknown, Err(ClusterError::MemberNotFound(NodeId(99))));
    for member in [follower, leader] {
        compact_fully(&members[follower], &members[member], index).await;
        assert_absent(&members[member], &deleted);
        assert!(!search(&members[member].options.data_dir, &kept).is_empty());
    }
    assert!(insert(&members[follower].store(), 2000, new_item(2000)).await.unwrap());

    // The log that the stopped member lacks is purged, so it is sent a snapshot.
    members[stopped].start().await;
    let index = prepare(&members[leader]).await;
    compact_fully(&members[stopped], &members[stopped], index).await;
    assert_absent(&members[stopped], &deleted);

    members[follower].stop().await;
    members[follower].start().await;
    let index = prepare(&members[leader]).await;
    for member in &members {
        wait_until_applied(member, index).await;
        assert_eq!(get(&member.store(), Freshness::Local, 2000).await.unwrap(), Some(new_item(2000)));
        assert!(get(&member.store(), Freshness::Local, KEPT_ITEM).await.unwrap().is_some());
        assert_eq!(get(&member.store(), Freshness::Local, 0).await.unwrap(), None);
        assert_absent(member, &deleted);
    }
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn log_is_not_purged_until_it_is_backed_up() {
    let mut member = init_member(small_reserve).await;
    let deleted = write_items(&member, 0..DELETED_ITEMS).await;
    delete_items(&member).await;
    let index = prepare(&member).await;
    let source = member.node().backup();
    let control = member.node().control();
    let node = node_id(&member);
    control.compact_member(node, index).await.unwrap();
    // First the node does not know yet what backups need, as after a restart. Then they lack one entry.
    for last_saved_index in [index.0 - 2, index.0 - 1] {
        tokio::time::sleep(Duration::from_millis(500)).await;
        assert_eq!(control.compact_member(node, index).await.unwrap().state, CompactionState::Running);
        assert_eq!(control.status().purged_index, 0);
        source.set_log_retention(Some(BackupLogRetention { last_saved_index, max_bytes: 0 }));
    }
    assert_eq!(compact(&member, node, index).await.state, CompactionState::Done);
    assert_absent(&member, &deleted);
    assert_eq!(source.copy_log(index.0 - 1, 4096).await.unwrap().unwrap().first_index, index.0);
    drop((source, control));
    member.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn conflicts_leave_no_key_behind() {
    let mut member = init_member(small_reserve).await;
    let name = random_text(150);
    let needles = Needles::from([name.as_bytes()[64..64 + NEEDLE_BYTES].to_vec()]);
    let store = member.store();
    // All are evaluated before the first is applied, and then conflict on the name's index entry.
    let inserts = (0..8).map(|id| insert(&store, id, Item { name: name.clone(), ..new_item(id) }));
    let inserted = futures::future::join_all(inserts).await;
    assert_eq!(inserted.iter().filter(|result| matches!(result, Ok(true))).count(), 1, "{inserted:?}");
    drop(store);
    delete_items(&member).await;
    let index = prepare(&member).await;
    compact_fully(&member, &member, index).await;
    assert_absent(&member, &needles);
    member.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn old_copy_of_the_data_is_reported_and_kept() {
    let mut member = init_member(small_reserve).await;
    let copy = member.options.data_dir.join("damaged-earlier");
    fs::create_dir(&copy).unwrap();
    member.node().backup().set_log_retention(None);
    let index = prepare(&member).await;
    let status = compact(&member, node_id(&member), index).await;
    assert_eq!(status.state, CompactionState::Incomplete, "{status:?}");
    assert!(status.message.contains("damaged-earlier") && copy.exists(), "{status:?}");
    member.stop().await;
}
