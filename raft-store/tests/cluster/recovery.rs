//! Tests recovery from a lost quorum into a new incarnation.

use std::fs;
use std::path::Path;

use raft_store::recovery::{RecoveryError, RecoveryStep, SurvivorReport, recover, survey};
use raft_store_core::{AbortError, Freshness, StoreRequest, View};

use crate::fixture::{
    Items, TestMember, get, insert, join_member, new_item, start_cluster, wait_for_leader, wait_until,
};

/// The revisions of the second incarnation start here.
const SECOND_INCARNATION: u64 = 1 << 44;

#[expect(clippy::unnecessary_wraps, reason = "what a recovery is given may fail")]
fn no_steps(_: &View<'_>) -> Result<Vec<RecoveryStep<'static>>, AbortError> {
    Ok(Vec::new())
}

async fn stop_all(members: &mut [TestMember]) {
    for member in members {
        member.stop().await;
    }
}

async fn recover_member(member: &TestMember, report: &SurvivorReport) {
    let (before, bundle) = recover(member.options.clone(), &report.cluster, &no_steps).await.unwrap();
    assert_eq!(&before, report);
    assert_ne!(bundle.cluster.to_string(), report.cluster);
}

async fn wait_until_sole_leader(member: &TestMember) {
    wait_until("the member is the only voter and the leader", || {
        let status = member.node().control().status();
        status.state == "leader" && status.members.len() == 1
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn survivor_starts_a_new_incarnation_and_old_members_stay_out() {
    let mut members = start_cluster(|_| {}).await;
    for id in 1..20 {
        assert!(insert(&members[0].store(), id, new_item(id)).await.unwrap());
    }
    let old = members[0].node().control().status().cluster_id;
    let wait = members[0].node().control().status().applied_index;
    wait_until("all have applied it", || members.iter().all(|m| m.node().control().status().applied_index >= wait))
        .await;
    stop_all(&mut members).await;

    let report = survey(members[0].options.clone()).await.unwrap();
    assert!(!report.has_quorum && report.is_voter && report.cluster == old);
    assert!(report.other_voters.len() == 2 && report.other_voters.iter().all(|voter| !voter.reachable));
    let error = recover(members[0].options.clone(), "another", &no_steps).await;
    assert!(matches!(error, Err(RecoveryError::NotConfirmed(_))));
    let build_steps = |_: &View<'_>| -> Result<Vec<RecoveryStep>, AbortError> {
        Ok(vec![Box::new(|tx| {
            let _ = tx.insert::<Items>(99, new_item(99))?;
            Ok(())
        })])
    };
    recover(members[0].options.clone(), &report.cluster, &build_steps).await.unwrap();

    members[0].start().await;
    wait_until_sole_leader(&members[0]).await;
    let first_store = members[0].store();
    for id in (1..20).chain([99]) {
        assert_eq!(get(&first_store, Freshness::Linearizable, id).await.unwrap(), Some(new_item(id)));
    }
    let result = first_store
        .view(&StoreRequest::new("test"), Freshness::Linearizable, |_| Ok::<_, AbortError>(()))
        .await
        .unwrap();
    assert!(result.revision.0 > SECOND_INCARNATION);
    let status = members[0].node().control().status();
    assert!(status.cluster_id != old && status.trust.incarnation == 1 && !status.custody_confirmed);

    // An old member finds no peers, and does not disturb the new cluster.
    members[1].start().await;
    assert!(insert(&first_store, 20, new_item(20)).await.unwrap());
    assert!(insert(&members[1].store(), 21, new_item(21)).await.is_err());
    assert!(get(&members[1].store(), Freshness::Linearizable, 1).await.is_err());
    let now = members[0].node().control().status();
    assert_eq!((now.term, now.members.len()), (status.term, 1));
    members[1].stop().await;

    let mut node2 = join_member(&members[0], |_| {}).await;
    let mut node3 = join_member(&members[0], |_| {}).await;
    wait_until("three voters again", || {
        [&node2, &node3].iter().all(|member| {
            let status = member.node().control().status();
            status.members.iter().filter(|member| member.voter).count() == 3
        })
    })
    .await;
    assert_eq!(get(&node2.store(), Freshness::Linearizable, 20).await.unwrap(), Some(new_item(20)));
    assert!(node2.node().control().status().node.0 > 3, "node IDs are never reused");
    members[0].stop().await;
    assert!(insert(&node3.store(), 22, new_item(22)).await.is_ok());
    node2.stop().await;
    node3.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn recovery_is_rejected_while_a_quorum_is_reachable() {
    let mut members = start_cluster(|_| {}).await;
    assert!(insert(&members[0].store(), 1, new_item(1)).await.unwrap());
    let cluster = members[0].node().control().status().cluster_id;
    members[2].stop().await;
    let report = survey(members[2].options.clone()).await.unwrap();
    assert!(report.has_quorum && report.other_voters.iter().all(|voter| voter.reachable && voter.applied.is_some()));
    let error = recover(members[2].options.clone(), &cluster, &no_steps).await;
    assert!(matches!(error, Err(RecoveryError::QuorumAvailable { reachable: 3, voters: 3 })));
    let busy = survey(members[1].options.clone()).await;
    assert!(matches!(busy, Err(RecoveryError::Start(_))), "a running node locks its directory");
    members[2].start().await;
    wait_until("the restarted member knows the leader", || members[2].node().control().status().leader.is_some()).await;
    assert_eq!(get(&members[2].store(), Freshness::Linearizable, 1).await.unwrap(), Some(new_item(1)));
    stop_all(&mut members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn uncommitted_entries_in_the_survivors_log_are_kept() {
    let mut members = start_cluster(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    assert!(insert(&members[leader].store(), 1, new_item(1)).await.unwrap());
    for index in (0..3).filter(|index| *index != leader) {
        members[index].stop().await;
    }
    // The entry is appended here, but no other member is running to acknowledge it.
    assert!(insert(&members[leader].store(), 2, new_item(2)).await.is_err());
    members[leader].stop().await;
    let report = survey(members[leader].options.clone()).await.unwrap();
    assert!(report.last_index > report.applied_index);
    recover_member(&members[leader], &report).await;
    members[leader].start().await;
    wait_until_sole_leader(&members[leader]).await;
    let store = members[leader].store();
    for id in [1, 2] {
        assert_eq!(get(&store, Freshness::Linearizable, id).await.unwrap(), Some(new_item(id)));
    }
    drop(store);
    members[leader].stop().await;
    let report = survey(members[leader].options.clone()).await.unwrap();
    assert!(report.has_quorum, "a single-node cluster has a quorum");
}

/// Moves the files that are stored next to the database.
fn move_member_files(from: &Path, to: &Path) {
    fs::create_dir_all(to).unwrap();
    for name in ["member", "ca.der", "peer"] {
        fs::rename(from.join(name), to.join(name)).unwrap();
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_interrupted_recovery_is_finished_or_undone_by_the_next_start() {
    let mut members = start_cluster(|_| {}).await;
    assert!(insert(&members[0].store(), 1, new_item(1)).await.unwrap());
    let dir = members[0].options.data_dir.clone();
    members[0].stop().await;

    // A crash before the atomic write: the staged files are discarded.
    fs::create_dir(dir.join("recovery")).unwrap();
    fs::write(dir.join("recovery/member"), "1 0123").unwrap();
    members[0].start().await;
    wait_until("the member knows the leader of the old cluster", || {
        members[0].node().control().status().leader.is_some()
    })
    .await;
    assert!(!dir.join("recovery").exists());
    stop_all(&mut members).await;

    // A crash after the atomic write: the files still belong to the old member.
    let old = tempfile::tempdir().unwrap();
    let report = survey(members[0].options.clone()).await.unwrap();
    for name in ["member", "ca.der"] {
        fs::copy(dir.join(name), old.path().join(name)).unwrap();
    }
    fs::create_dir(old.path().join("peer")).unwrap();
    fs::copy(dir.join("peer/peer.pem"), old.path().join("peer/peer.pem")).unwrap();
    recover_member(&members[0], &report).await;
    move_member_files(&dir, &dir.join("recovery"));
    for name in ["member", "ca.der"] {
        fs::copy(old.path().join(name), dir.join(name)).unwrap();
    }
    fs::create_dir(dir.join("peer")).unwrap();
    fs::copy(old.path().join("peer/peer.pem"), dir.join("peer/peer.pem")).unwrap();
    members[0].start().await;
    wait_until_sole_leader(&members[0]).await;
    let status = members[0].node().control().status();
    assert!(status.cluster_id != report.cluster && !dir.join("recovery").exists());
    assert_eq!(get(&members[0].store(), Freshness::Linearizable, 1).await.unwrap(), Some(new_item(1)));
    members[0].stop().await;
}
