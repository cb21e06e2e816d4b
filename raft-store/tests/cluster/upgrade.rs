//! Tests raising the level of a cluster that the first release created.

use std::path::Path;
use std::process::Command;

use raft_store_core::StoreRequest;
use raft_store_core::cluster::ClusterError;

use crate::fixture::{TestMember, free_port, join_member, test_options, wait_until};

/// Starts this version on the data that a node of the first release has stored.
async fn start_from_first_release() -> TestMember {
    let dir = tempfile::tempdir().unwrap();
    let stored = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tests/released/bcc1b0a/data.tar.gz");
    let unpacked = Command::new("tar").arg("xzf").arg(stored).arg("-C").arg(dir.path()).status().unwrap();
    assert!(unpacked.success());
    let options = test_options(&dir.path().join("data"), free_port());
    let node = raft_store::start(options.clone()).await.unwrap();
    TestMember::new(dir, node, options)
}

/// The member might be restarted with an older version, which would be locked out.
#[tokio::test(flavor = "multi_thread")]
async fn cluster_level_is_not_raised_while_a_just_stopped_member_is_down() {
    let mut node1 = start_from_first_release().await;
    wait_until("the membership has node 1's current address", || {
        node1.node().control().status().members.iter().any(|member| member.peer_address == node1.options.peer_advertise)
    })
    .await;
    let mut node2 = join_member(&node1, |_| {}).await;
    let mut node3 = join_member(&node1, |_| {}).await;
    let control = node1.node().control();
    wait_until("three vote", || control.status().members.iter().filter(|member| member.voter).count() == 3).await;
    wait_until("all can do more", || control.upgrade_plan().reachable_level > control.status().level).await;

    node3.stop().await;
    let error = control.raise_level(&StoreRequest::new("test")).await;
    assert!(
        matches!(&error, Err(ClusterError::Unsafe(reason)) if reason.contains("node 3 does not respond")),
        "{error:?}"
    );
    node3.start().await;
    wait_until("the cluster level can be raised", || control.upgrade_plan().reachable_level > control.status().level)
        .await;
    let raised = control.raise_level(&StoreRequest::new("test")).await;
    assert_eq!(raised, Ok(control.upgrade_plan().supported_level));
    for member in [&mut node1, &mut node2, &mut node3] {
        member.stop().await;
    }
}
