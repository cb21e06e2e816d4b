//! Tests peer certificates that have expired, belong to another node, or are renewed.

use std::fs;
use std::path::PathBuf;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use raft_store::trust::ca::CertificateRequest;
use raft_store::trust::{NodeIdentity, NodeKey, PeerIdentity};
use raft_store::{RecoveryBundle, StartError};
use raft_store_core::{DAY_MS, Freshness, Timestamp};

use crate::fixture::{
    TestMember, get, insert, new_item, start_cluster, start_cluster_with_bundle, wait_for_leader, wait_until,
};

/// Long enough for three nodes to form a cluster, and short enough to wait for the expiry.
const SHORT_LIFETIME: Duration = Duration::from_secs(4);

fn now() -> Timestamp {
    Timestamp(u64::try_from(SystemTime::now().duration_since(UNIX_EPOCH).unwrap().as_millis()).unwrap())
}

fn peer_dir(member: &TestMember) -> PathBuf {
    member.options.data_dir.join("peer")
}

fn load_identity(member: &TestMember) -> NodeIdentity {
    NodeIdentity::load(&peer_dir(member)).unwrap().unwrap()
}

/// Stores a certificate that expired yesterday in a stopped member's data directory.
fn install_expired_certificate(member: &TestMember, bundle: &RecoveryBundle) {
    let name = load_identity(member).name();
    let key = NodeKey::generate().unwrap();
    let certificate = bundle
        .ca
        .issue(&CertificateRequest {
            csr: &key.create_csr().unwrap(),
            node: PeerIdentity { ..name },
            address: &member.options.peer_advertise.parse().unwrap(),
            now: Timestamp(now().0 - 2 * DAY_MS),
            serial: [7; 16],
            lifetime_ms: DAY_MS,
        })
        .unwrap();
    let chain = vec![certificate, bundle.ca.certificate().clone()];
    NodeIdentity::new(key, chain).unwrap().store(&peer_dir(member)).unwrap();
}

#[tokio::test(flavor = "multi_thread")]
async fn cluster_whose_certificates_have_all_expired_recovers_without_help() {
    let mut members = start_cluster(|options| options.debug_certificate_lifetime = Some(SHORT_LIFETIME)).await;
    assert!(insert(&members[0].store(), 1, new_item(1)).await.unwrap());
    for member in &mut members {
        member.stop().await;
    }
    wait_until("all have expired", || members.iter().all(|member| load_identity(member).not_after() < now())).await;
    for member in &mut members {
        member.options.debug_certificate_lifetime = None;
        member.start().await;
    }
    wait_until("a leader", || members.iter().all(|member| member.node().control().status().leader.is_some())).await;
    assert!(insert(&members[wait_for_leader(&members).await].store(), 2, new_item(2)).await.unwrap());
    for member in &mut members {
        assert!(load_identity(member).not_after().0 > now().0 + 80 * DAY_MS);
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_certificate_is_renewed_while_the_node_runs() {
    let mut members = start_cluster(|options| options.debug_certificate_lifetime = Some(SHORT_LIFETIME)).await;
    let first: Vec<Timestamp> = members.iter().map(|member| load_identity(member).not_after()).collect();
    wait_until("all have new ones", || {
        members.iter().zip(&first).all(|(member, first)| {
            let status = member.node().control().status();
            status.trust.certificate_expires_at > *first && *first < now()
        })
    })
    .await;
    assert!(insert(&members[0].store(), 1, new_item(1)).await.unwrap());
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn only_the_node_that_cannot_renew_drops_out_and_it_recovers_without_a_restart() {
    let (mut members, bundle) = start_cluster_with_bundle(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let out = (leader + 1) % 3;
    let other = (leader + 2) % 3;
    members[out].stop().await;
    install_expired_certificate(&members[out], &bundle);
    let key = members[out].options.data_dir.join("cluster.key");
    let moved_key = key.with_extension("aside");
    fs::rename(&key, &moved_key).unwrap();
    members[out].start().await;

    assert!(insert(&members[other].store(), 1, new_item(1)).await.unwrap());
    let item = get(&members[other].store(), Freshness::Linearizable, 1).await.unwrap();
    assert_eq!(item, Some(new_item(1)));
    assert!(get(&members[out].store(), Freshness::Linearizable, 1).await.is_err());
    let status = members[out].node().control().status();
    assert!(status.trust.certificate_expires_at < now() && status.sealed);
    assert_eq!(members[out].node().health().quorum_age, None, "the node must have no contact with its peers");
    let term = members[leader].node().control().status().term;

    fs::rename(&moved_key, &key).unwrap();
    let store = members[out].store();
    wait_until("the member has renewed its certificate", || {
        members[out].node().control().status().trust.certificate_expires_at > now()
    })
    .await;
    wait_until("the member knows the leader", || members[out].node().control().status().leader.is_some()).await;
    assert!(insert(&store, 2, new_item(2)).await.unwrap());
    assert_eq!(get(&store, Freshness::Linearizable, 1).await.unwrap(), Some(new_item(1)));
    assert_eq!(members[leader].node().control().status().term, term, "the node must not cause an election");
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn node_with_the_certificate_of_another_node_does_not_start() {
    let mut members = start_cluster(|_| {}).await;
    let first_index = 0;
    let second_index = 1;
    members[first_index].stop().await;
    members[second_index].stop().await;
    let moved_dir = peer_dir(&members[first_index]).with_extension("aside");
    fs::rename(peer_dir(&members[first_index]), &moved_dir).unwrap();
    fs::rename(peer_dir(&members[second_index]), peer_dir(&members[first_index])).unwrap();
    let error = raft_store::start(members[first_index].options.clone()).await;
    assert!(matches!(error, Err(StartError::MismatchedFiles(_))));
    fs::rename(peer_dir(&members[first_index]), peer_dir(&members[second_index])).unwrap();
    fs::rename(&moved_dir, peer_dir(&members[first_index])).unwrap();
    members[first_index].start().await;
    members[second_index].start().await;
    wait_until("a leader", || members.iter().all(|member| member.node().control().status().leader.is_some())).await;
    for member in &mut members {
        member.stop().await;
    }
}
