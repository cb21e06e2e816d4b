//! Tests the removal of members that are running, are down, or never started.

use std::time::{Duration, Instant};

use raft_store_core::cluster::{ClusterError, JoinOptions, MemberData};
use raft_store_core::{Freshness, NodeId, StoreRequest};

use crate::fixture::{
    TestMember, get, init_member, insert, join_member, new_item, start_cluster, test_options, wait_for_leader,
    wait_until,
};

fn node_id(member: &TestMember) -> NodeId {
    member.node().control().status().node
}

async fn remove(via_member: &TestMember, node: NodeId) -> Result<(), ClusterError> {
    via_member.node().control().remove(&StoreRequest::new("test"), node, MemberData::Destroyed).await.map(drop)
}

fn voter_count(via_member: &TestMember) -> usize {
    via_member.node().control().status().members.iter().filter(|member| member.voter).count()
}

async fn start_two_voters() -> (TestMember, TestMember) {
    let node1 = init_member(|_| {}).await;
    let node2 = join_member(&node1, |_| {}).await;
    wait_until("two voters", || voter_count(&node1) == 2 && voter_count(&node2) == 2).await;
    (node1, node2)
}

#[tokio::test(flavor = "multi_thread")]
async fn stopped_member_can_be_removed() {
    let mut members = start_cluster(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let removed_index = (leader + 1) % 3;
    let other = (leader + 2) % 3;
    let node = node_id(&members[removed_index]);
    members[removed_index].stop().await;
    remove(&members[other], node).await.unwrap();
    wait_until("two voters", || voter_count(&members[leader]) == 2 && voter_count(&members[other]) == 2).await;
    assert!(insert(&members[other].store(), 1, new_item(1)).await.unwrap());
    // The member never learnt of its removal. When it returns, it is rejected and does not disturb the cluster.
    let leader_status = members[leader].node().control().status();
    members[removed_index].start().await;
    assert!(insert(&members[removed_index].store(), 2, new_item(2)).await.is_err());
    assert!(get(&members[removed_index].store(), Freshness::Linearizable, 1).await.is_err());
    let now = members[leader].node().control().status();
    assert_eq!((now.term, now.leader), (leader_status.term, leader_status.leader));
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn removed_leader_transfers_leadership_first() {
    let mut members = start_cluster(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let node = node_id(&members[leader]);
    let start = Instant::now();
    remove(&members[leader], node).await.unwrap();
    assert!(start.elapsed() < Duration::from_secs(5));
    let remaining_indexes: Vec<usize> = (0..3).filter(|index| *index != leader).collect();
    wait_until("two voters", || remaining_indexes.iter().all(|index| voter_count(&members[*index]) == 2)).await;
    assert!(insert(&members[remaining_indexes[0]].store(), 1, new_item(1)).await.unwrap());
    assert!(insert(&members[leader].store(), 2, new_item(2)).await.is_err());
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn either_of_two_voters_can_be_removed_while_both_respond() {
    let (mut node1, mut node2) = start_two_voters().await;
    assert!(insert(&node2.store(), 1, new_item(1)).await.unwrap());
    let node = node_id(&node1);
    remove(&node2, node).await.unwrap();
    wait_until("one voter", || voter_count(&node2) == 1).await;
    assert!(insert(&node2.store(), 2, new_item(2)).await.unwrap());
    assert!(
        matches!(remove(&node2, node_id(&node2)).await, Err(ClusterError::Unsafe(_))),
        "the last voter cannot be removed"
    );
    assert!(matches!(remove(&node2, NodeId(77)).await, Err(ClusterError::MemberNotFound(_))));
    node1.stop().await;
    node2.stop().await;
    node2.start().await;
    wait_until("node 2 is the leader", || node2.node().control().status().state == "leader").await;
    assert_eq!(get(&node2.store(), Freshness::Linearizable, 1).await.unwrap(), Some(new_item(1)));
    node2.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn removal_without_a_quorum_fails_immediately() {
    let (mut node1, mut node2) = start_two_voters().await;
    let node = node_id(&node2);
    node2.stop().await;
    tokio::time::sleep(Duration::from_millis(3_200)).await;
    let start = Instant::now();
    let result = remove(&node1, node).await;
    assert!(matches!(result, Err(ClusterError::Unsafe(_))), "{result:?}");
    assert!(start.elapsed() < Duration::from_secs(1));
    node2.start().await;
    for _ in 0..100 {
        if insert(&node2.store(), 5, new_item(5)).await.is_ok() {
            break;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert_eq!(get(&node1.store(), Freshness::Linearizable, 5).await.unwrap(), Some(new_item(5)));
    node1.stop().await;
    node2.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn admitted_node_that_never_started_is_harmless_and_can_be_removed() {
    let mut node1 = init_member(|_| {}).await;
    let control = node1.node().control();
    let token = control
        .create_join_token(&StoreRequest::new("test"), Duration::from_secs(60), JoinOptions::default())
        .await
        .unwrap();
    // The node cannot listen on its address, so it is admitted but then fails to start.
    let dir = tempfile::tempdir().unwrap();
    let busy_port = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let ghost = test_options(dir.path(), busy_port.local_addr().unwrap().port());
    assert!(raft_store::join(ghost.clone(), &token.token).await.is_err());
    wait_until("node 2 is a learner", || control.status().members.len() == 2).await;
    assert!(insert(&node1.store(), 1, new_item(1)).await.unwrap());
    assert_eq!(voter_count(&node1), 1);

    // The token is used up, but the directory already belongs to a member, so the node only needs to be started.
    drop(busy_port);
    let node = raft_store::start(ghost.clone()).await.unwrap();
    wait_until("node 2 is a voter", || voter_count(&node1) == 2).await;
    let mut node2 = TestMember::new(dir, node, ghost);
    remove(&node1, node_id(&node2)).await.unwrap();
    node2.stop().await;

    let token = control
        .create_join_token(&StoreRequest::new("test"), Duration::from_secs(60), JoinOptions::default())
        .await
        .unwrap();
    let dir = tempfile::tempdir().unwrap();
    let busy_port = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let ghost = test_options(dir.path(), busy_port.local_addr().unwrap().port());
    assert!(raft_store::join(ghost, &token.token).await.is_err());
    wait_until("node 3 is a learner", || control.status().members.len() == 2).await;
    remove(&node1, NodeId(3)).await.unwrap();
    assert_eq!(control.status().members.len(), 1);
    assert!(insert(&node1.store(), 2, new_item(2)).await.unwrap());
    node1.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_voter_that_has_just_failed_does_not_count_towards_the_remaining_quorum() {
    let mut members = start_cluster(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let failed = (leader + 1) % 3;
    let other = node_id(&members[(leader + 2) % 3]);
    members[failed].stop().await;
    let force = true;
    let demoted = members[leader].node().control().demote(&StoreRequest::new("test"), other, force).await;
    for result in [demoted, remove(&members[leader], other).await] {
        assert!(matches!(result, Err(ClusterError::Unsafe(_))), "{result:?}");
    }
    assert!(insert(&members[leader].store(), 1, new_item(1)).await.unwrap());
    assert_eq!(voter_count(&members[leader]), 3);
    for member in &mut members {
        member.stop().await;
    }
}
