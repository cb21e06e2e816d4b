//! Tests snapshots after a crash.

use std::path::Path;
use std::process::Command;
use std::time::Duration;

use raft_store::CompactionPolicy;
use raft_store_core::Freshness;
use tokio::time::Instant;

use crate::fixture::{TestMember, get, init_member, insert, join_member, new_item, wait_until};

/// Writes until the log is purged beyond every entry that it held before.
pub(crate) async fn write_until_purged(member: &TestMember, next_id: &mut u64) {
    let purged_index = || member.node().control().status().purged_index;
    let last = member.node().control().status().applied_index;
    let deadline = Instant::now() + Duration::from_secs(60);
    while purged_index() <= last {
        assert!(Instant::now() < deadline, "the log was not purged beyond entry {last:?}");
        assert!(insert(&member.store(), *next_id, new_item(*next_id)).await.unwrap());
        *next_id += 1;
    }
}

fn copy_directory(from: &Path, to: &Path) {
    assert!(Command::new("cp").arg("-a").args([from, to]).status().unwrap().success());
}

/// A crash between installing a snapshot and saving it leaves the node in this state.
#[tokio::test(flavor = "multi_thread")]
async fn a_leader_whose_snapshot_is_older_than_its_log_still_catches_up_a_follower() {
    let mut node1 = init_member(|options| {
        options.compaction.snapshot_bytes = 4 * 1024;
        options.compaction.retention_bytes = 1024;
    })
    .await;
    let snapshots = node1.options.data_dir.join("snapshots");
    let saved = tempfile::tempdir().unwrap();
    let old_snapshots = saved.path().join("snapshots");
    let mut written = 0;
    write_until_purged(&node1, &mut written).await;
    node1.stop().await;
    copy_directory(&snapshots, &old_snapshots);
    node1.start().await;
    wait_until("node 1 is the leader", || node1.node().control().status().state == "leader").await;
    write_until_purged(&node1, &mut written).await;
    node1.stop().await;
    std::fs::remove_dir_all(&snapshots).unwrap();
    copy_directory(&old_snapshots, &snapshots);

    // With the default settings, no snapshot is due during the test.
    node1.options.compaction = CompactionPolicy::default();
    node1.start().await;
    wait_until("node 1 is the leader", || node1.node().control().status().state == "leader").await;
    let mut node2 = join_member(&node1, |_| {}).await;
    let last = node1.node().control().status().applied_index;
    wait_until("the follower has caught up", || node2.node().control().status().applied_index >= last).await;
    assert_eq!(get(&node2.store(), Freshness::Local, written - 1).await.unwrap(), Some(new_item(written - 1)));
    node2.stop().await;
    node1.stop().await;
}
