//! Tests rotation of the cluster key and the CA.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use raft_store::proto::HelloRequest;
use raft_store::trust::ca::{CertificateRequest, NODE_LIFETIME_MS};
use raft_store::trust::{CaPin, ClusterKey, NodeIdentity, NodeKey, PeerIdentity, RecoveryBundle};
use raft_store_core::cluster::{ClusterControl, JoinOptions, MemberData};
use raft_store_core::health::SILENCE_TIMEOUT;
use raft_store_core::{Freshness, NodeId, Store, StoreRequest, Timestamp};

use crate::fixture::{
    TestMember, get, insert, new_item, start_cluster_with_bundle, test_options, wait_for_leader, wait_until,
};
use crate::peers::connect_peer_as;

fn control(member: &TestMember) -> Arc<dyn ClusterControl> {
    member.node().control()
}

fn pending_nodes(member: &TestMember) -> Vec<Vec<NodeId>> {
    control(member).status().trust.rotations.into_iter().map(|rotation| rotation.waiting_for).collect()
}

async fn wait_until_finished(members: &[TestMember]) {
    let running_members = || members.iter().filter(|member| member.node.is_some());
    wait_until("no rotation is in progress", || running_members().all(|member| pending_nodes(member).is_empty())).await;
    wait_until("the files have settled", || {
        running_members().all(|member| !member.options.data_dir.join("cluster.key.next").exists())
    })
    .await;
}

fn load_cluster_key(member: &TestMember) -> ClusterKey {
    ClusterKey::load(&member.options.data_dir.join("cluster.key")).unwrap().unwrap()
}

fn load_identity(member: &TestMember) -> NodeIdentity {
    NodeIdentity::load(&member.options.data_dir.join("peer")).unwrap().unwrap()
}

fn issuer_pin(member: &TestMember) -> Option<CaPin> {
    load_identity(member).chain().get(1).and_then(CaPin::from_certificate)
}

async fn rotate_key(member: &TestMember) -> RecoveryBundle {
    let text = control(member).rotate_key(&StoreRequest::new("test")).await.unwrap();
    RecoveryBundle::from_text(&text).unwrap()
}

async fn rotate_ca(member: &TestMember) -> RecoveryBundle {
    let text = control(member).rotate_ca(&StoreRequest::new("test")).await.unwrap();
    RecoveryBundle::from_text(&text).unwrap()
}

/// Writes continuously until it is stopped. Every write must succeed.
struct WriteLoad {
    stop: Arc<AtomicBool>,
    written: Arc<AtomicU64>,
    tasks: Vec<tokio::task::JoinHandle<()>>,
}

impl WriteLoad {
    fn start(stores: Vec<Store>) -> Self {
        let stop = Arc::new(AtomicBool::new(false));
        let written = Arc::new(AtomicU64::new(0));
        let spawn_writer = |(index, store): (usize, Store)| {
            let stop = Arc::clone(&stop);
            let written = Arc::clone(&written);
            tokio::spawn(async move {
                let mut id = 1_000_000 * (index as u64 + 1);
                while !stop.load(Ordering::Relaxed) {
                    id += 1;
                    assert!(insert(&store, id, new_item(id)).await.unwrap());
                    written.fetch_add(1, Ordering::Relaxed);
                    tokio::time::sleep(Duration::from_millis(5)).await;
                }
            })
        };
        let tasks = stores.into_iter().enumerate().map(spawn_writer).collect();
        Self { stop, written, tasks }
    }

    async fn finish(self) -> u64 {
        self.stop.store(true, Ordering::Relaxed);
        for task in self.tasks {
            task.await.unwrap();
        }
        self.written.load(Ordering::Relaxed)
    }
}

async fn stop_all(members: &mut [TestMember]) {
    for member in members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn both_rotate_under_load_and_no_write_fails() {
    let (mut members, first) = start_cluster_with_bundle(|_| {}).await;
    control(&members[0]).confirm_custody(&StoreRequest::new("test")).await.unwrap();
    let load = WriteLoad::start(members.iter().map(TestMember::store).collect());
    let term = control(&members[0]).status().term;

    let second = rotate_key(&members[1]).await;
    assert_ne!(second.cluster_key.id(), first.cluster_key.id());
    assert_eq!(second.ca.pin(), first.ca.pin());
    // A node other than the one that received the request learns of it shortly afterwards.
    wait_until("there is a new bundle to keep", || !control(&members[0]).status().custody_confirmed).await;
    wait_until_finished(&members).await;
    for member in &members {
        assert_eq!(load_cluster_key(member).id(), second.cluster_key.id());
    }

    let third = rotate_ca(&members[2]).await;
    assert_eq!(third.cluster_key.id(), second.cluster_key.id());
    assert_ne!(third.ca.pin(), first.ca.pin());
    wait_until_finished(&members).await;
    for member in &members {
        assert_eq!(issuer_pin(member), Some(third.ca.pin()));
    }
    assert!(load.finish().await > 20);
    assert_eq!(control(&members[0]).status().term, term, "no election was started");

    stop_all(&mut members).await;
    for member in &mut members {
        member.start().await;
    }
    wait_until("all are unsealed and have a leader", || {
        members.iter().all(|member| {
            let status = control(member).status();
            !status.sealed && status.leader.is_some()
        })
    })
    .await;
    assert!(insert(&members[0].store(), 1, new_item(1)).await.unwrap());

    // One rotation supersedes another whose key is already in use, although not on the node that receives the request.
    let abandoned = rotate_key(&members[1]).await;
    let last = rotate_key(&members[2]).await;
    let earlier: Vec<_> = last.earlier_keys.iter().map(ClusterKey::id).collect();
    assert!(
        [&first, &third, &abandoned].iter().all(|bundle| earlier.contains(&bundle.cluster_key.id())),
        "{earlier:?}"
    );
    stop_all(&mut members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn node_that_was_down_during_both_rotations_can_return() {
    let (mut members, first) = start_cluster_with_bundle(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let stopped_index = (leader + 1) % 3;
    let running_index = (leader + 2) % 3;
    let id = control(&members[stopped_index]).status().node;
    members[stopped_index].stop().await;
    rotate_key(&members[running_index]).await;
    wait_until("the rotation waits for the stopped member", || pending_nodes(&members[leader]) == [vec![id]]).await;
    let last = rotate_ca(&members[running_index]).await;
    wait_until("both wait for the one that is down", || pending_nodes(&members[leader]) == [vec![id], vec![id]]).await;
    assert!(insert(&members[leader].store(), 1, new_item(1)).await.unwrap());

    // The leader may change, and processes may restart, in the meantime.
    members[running_index].stop().await;
    members[running_index].start().await;
    wait_until("two are up", || control(&members[running_index]).status().leader.is_some()).await;
    assert!(insert(&members[running_index].store(), 2, new_item(2)).await.unwrap());

    members[stopped_index].start().await;
    wait_until_finished(&members).await;
    for member in &members {
        assert_eq!(issuer_pin(member), Some(last.ca.pin()));
        assert_eq!(load_cluster_key(member).id(), last.cluster_key.id());
        assert!(!control(member).status().sealed);
    }
    assert_ne!(last.cluster_key.id(), first.cluster_key.id());
    assert_eq!(get(&members[stopped_index].store(), Freshness::Linearizable, 2).await.unwrap(), Some(new_item(2)));
    stop_all(&mut members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn node_left_behind_is_locked_out_and_the_rotation_continues() {
    let (mut members, _) = start_cluster_with_bundle(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let stopped_index = (leader + 1) % 3;
    let running_index = (leader + 2) % 3;
    let id = control(&members[stopped_index]).status().node;
    let finish = || {
        let control = control(&members[running_index]);
        async move { control.finish_rotation(&StoreRequest::new("test")).await }
    };
    rotate_ca(&members[running_index]).await;
    assert!(finish().await.is_err(), "all members must respond");
    wait_until_finished(&members).await;
    members[stopped_index].stop().await;
    rotate_ca(&members[running_index]).await;
    wait_until("the rotation waits for the stopped member", || pending_nodes(&members[running_index]) == [vec![id]])
        .await;
    tokio::time::sleep(Duration::from_millis(3_500)).await;
    let control = control(&members[running_index]);
    assert_eq!(control.finish_rotation(&StoreRequest::new("test")).await.unwrap(), [id]);
    wait_until("the rotation has finished", || {
        pending_nodes(&members[running_index]).is_empty() && pending_nodes(&members[leader]).is_empty()
    })
    .await;
    members[stopped_index].start().await;
    assert!(insert(&members[leader].store(), 1, new_item(1)).await.unwrap());
    assert!(get(&members[stopped_index].store(), Freshness::Linearizable, 1).await.is_err());
    stop_all(&mut members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn node_left_behind_by_a_key_rotation_is_sealed_until_it_gets_the_key() {
    let (mut members, _) = start_cluster_with_bundle(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let stopped_index = (leader + 1) % 3;
    let id = control(&members[stopped_index]).status().node;
    members[stopped_index].stop().await;
    rotate_key(&members[leader]).await;
    wait_until("the rotation waits for the stopped member", || pending_nodes(&members[leader]) == [vec![id]]).await;
    assert_eq!(control(&members[leader]).finish_rotation(&StoreRequest::new("test")).await.unwrap(), [id]);
    wait_until_finished(&members).await;

    members[stopped_index].start().await;
    wait_until("the member is sealed", || control(&members[stopped_index]).status().sealed).await;

    let term = control(&members[leader]).status().term;
    while control(&members[leader]).status().term == term {
        // The request can fail although the transfer succeeds, because the member leads only for a moment.
        drop(control(&members[leader]).transfer_leadership(&StoreRequest::new("test"), Some(id)).await);
    }
    wait_until("the sealed member has passed leadership on", || {
        let status = control(&members[stopped_index]).status();
        status.term > term && status.leader.is_some_and(|leader| leader != id)
    })
    .await;

    let key_file = |index: usize| members[index].options.data_dir.join("cluster.key");
    std::fs::copy(key_file(leader), key_file(stopped_index)).unwrap();
    wait_until("the member is unsealed", || !control(&members[stopped_index]).status().sealed).await;
    stop_all(&mut members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn refused_removal_keeps_the_key_of_the_running_rotation() {
    let (mut members, _) = start_cluster_with_bundle(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let (removed_index, blocked_index) = ((leader + 1) % 3, (leader + 2) % 3);
    let [removed_id, blocked_id] = [removed_index, blocked_index].map(|index| control(&members[index]).status().node);
    // A file in place of its directory keeps the member from storing a certificate of the new CA.
    let peer_dir = members[blocked_index].options.data_dir.join("peer");
    std::fs::remove_dir_all(&peer_dir).unwrap();
    std::fs::write(&peer_dir, "").unwrap();

    let (control, request) = (control(&members[leader]), StoreRequest::new("test"));
    let text = control.remove(&request, removed_id, MemberData::MayExist).await.unwrap().unwrap();
    members[removed_index].stop().await;
    wait_until("the new CA issues certificates", || {
        control.status().trust.rotations.iter().any(|rotation| rotation.stage.contains("gets a certificate"))
    })
    .await;
    let error = control.remove(&request, blocked_id, MemberData::MayExist).await.unwrap_err();
    assert!(error.to_string().contains("the CA is being rotated"), "{error}");

    std::fs::remove_file(&peer_dir).unwrap();
    wait_until_finished(&members).await;
    let key = RecoveryBundle::from_text(&text).unwrap().cluster_key;
    for index in [leader, blocked_index] {
        assert_eq!(load_cluster_key(&members[index]).id(), key.id());
    }
    drop(control);
    stop_all(&mut members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn repeated_removal_keeps_the_key_of_the_first() {
    let (mut members, _) = start_cluster_with_bundle(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let (removed_index, remaining_index) = ((leader + 1) % 3, (leader + 2) % 3);
    let id = control(&members[removed_index]).status().node;

    let (control, request) = (control(&members[leader]), StoreRequest::new("test"));
    let remove = || control.remove(&request, id, MemberData::MayExist);
    let results: [_; 2] = tokio::join!(remove(), remove()).into();
    let bundles: Vec<_> = results.into_iter().flatten().flatten().collect();
    assert_eq!(bundles.len(), 1, "only one request may start a rotation");
    members[removed_index].stop().await;

    wait_until_finished(&members).await;
    let key = RecoveryBundle::from_text(&bundles[0]).unwrap().cluster_key;
    for index in [leader, remaining_index] {
        assert_eq!(load_cluster_key(&members[index]).id(), key.id());
    }
    drop(control);
    stop_all(&mut members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn no_node_is_left_behind_without_a_quorum_or_while_it_restarts() {
    let (mut members, _) = start_cluster_with_bundle(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let (stopped_index, other_index) = ((leader + 1) % 3, (leader + 2) % 3);
    let id = control(&members[stopped_index]).status().node;
    members[stopped_index].stop().await;
    rotate_ca(&members[leader]).await;
    wait_until("the rotation waits for the stopped member", || pending_nodes(&members[leader]) == [vec![id]]).await;
    members[other_index].stop().await;
    tokio::time::sleep(SILENCE_TIMEOUT).await;
    let (control, request) = (control(&members[leader]), StoreRequest::new("test"));
    let error = control.finish_rotation(&request).await.unwrap_err();
    assert!(error.to_string().contains("this node reaches no quorum"), "{error}");

    members[other_index].start().await;
    wait_for_leader(&members).await;
    let restart = async {
        let started = Instant::now();
        members[stopped_index].start().await;
        started.elapsed()
    };
    let (skipped, restart_time) = tokio::join!(biased; control.finish_rotation(&request), restart);
    // On an overloaded machine, the node may really have been silent for too long.
    assert!(skipped.is_err() || restart_time > SILENCE_TIMEOUT / 2, "{skipped:?}");
    wait_until_finished(&members).await;
    drop(control);
    stop_all(&mut members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn secrets_of_a_removed_node_are_useless() {
    let (mut members, first) = start_cluster_with_bundle(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let removed_index = (leader + 1) % 3;
    let remaining_index = (leader + 2) % 3;
    let id = control(&members[removed_index]).status().node;
    let token = control(&members[remaining_index])
        .create_join_token(&StoreRequest::new("test"), Duration::from_secs(60), JoinOptions::default())
        .await
        .unwrap();

    // A certificate in the leader's name, issued by the CA that the removed node knows.
    let key = NodeKey::generate().unwrap();
    let name: PeerIdentity = load_identity(&members[remaining_index]).name();
    let certificate = first
        .ca
        .issue(&CertificateRequest {
            csr: &key.create_csr().unwrap(),
            node: name,
            address: &"127.0.0.1:1".parse().unwrap(),
            now: Timestamp(control(&members[remaining_index]).status().clock.0),
            serial: [9; 16],
            lifetime_ms: NODE_LIFETIME_MS,
        })
        .unwrap();
    let forged = NodeIdentity::new(key, vec![certificate, first.ca.certificate().clone()]).unwrap();
    let hello = HelloRequest {
        cluster_id: control(&members[remaining_index]).status().cluster_id,
        node: name.node.0,
        last: None,
        supported_level: 1,
        version: String::new(),
        ..HelloRequest::default()
    };
    let mut before = connect_peer_as(&forged, first.ca.certificate(), &members[leader]).await.unwrap();
    assert!(before.hello(hello.clone()).await.is_ok(), "the old certificate is accepted until the rotation");

    let text = control(&members[remaining_index])
        .remove(&StoreRequest::new("test"), id, MemberData::MayExist)
        .await
        .unwrap()
        .unwrap();
    let bundle = RecoveryBundle::from_text(&text).unwrap();
    members[removed_index].stop().await;
    wait_until_finished(&members).await;
    for index in [leader, remaining_index] {
        assert_eq!(load_cluster_key(&members[index]).id(), bundle.cluster_key.id());
        assert_eq!(issuer_pin(&members[index]), Some(bundle.ca.pin()));
    }
    assert!(bundle.cluster_key.id() != first.cluster_key.id() && bundle.ca.pin() != first.ca.pin());
    wait_until("no member trusts the old CA", || {
        [leader, remaining_index].iter().all(|index| {
            let trusted = std::fs::read(members[*index].options.data_dir.join("ca.der")).unwrap();
            trusted == bundle.ca.certificate().as_ref()
        })
    })
    .await;

    // Neither the existing connection nor a new one is served.
    let mut is_closed = false;
    for _ in 0..100 {
        is_closed = before.hello(hello.clone()).await.is_err();
        if is_closed {
            break;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert!(is_closed, "the open connection must be closed");
    if let Ok(mut new_connection) = connect_peer_as(&forged, bundle.ca.certificate(), &members[leader]).await {
        assert!(new_connection.hello(hello).await.is_err());
    }
    let dir = tempfile::tempdir().unwrap();
    let joiner_options = test_options(dir.path(), crate::fixture::free_port());
    assert!(
        raft_store::join(joiner_options, &token.token).await.is_err(),
        "join tokens from before the rotation must be invalid"
    );
    assert!(insert(&members[remaining_index].store(), 1, new_item(1)).await.unwrap());
    stop_all(&mut members).await;
}
