//! Tests members that restart with different peer addresses.

use std::collections::BTreeMap;

use raft_store_core::Freshness;
use tokio::net::TcpListener;

use crate::fixture::{TestMember, free_port, get, insert, new_item, start_cluster, wait_until};

/// Gives a stopped member another port.
fn change_address(member: &mut TestMember) {
    member.options.peer_listen.set_port(free_port());
    member.options.peer_advertise = member.options.peer_listen.to_string();
}

fn known_addresses(member: &TestMember) -> Vec<String> {
    member.node().control().status().members.iter().map(|member| member.peer_address.clone()).collect()
}

async fn wait_until_addresses_are_known(members: &[TestMember]) {
    let expected: Vec<String> = members.iter().map(|member| member.options.peer_advertise.clone()).collect();
    wait_until("all know where all are", || members.iter().all(|member| known_addresses(member) == expected)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_with_a_new_address_is_found_again() {
    let mut members = start_cluster(|_| {}).await;
    for index in [2, 0] {
        members[index].stop().await;
        change_address(&mut members[index]);
        members[index].start().await;
        wait_until_addresses_are_known(&members).await;
        let id = 10 + index as u64;
        assert!(insert(&members[1].store(), id, new_item(id)).await.unwrap());
        assert_eq!(get(&members[index].store(), Freshness::Linearizable, id).await.unwrap(), Some(new_item(id)));
    }
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn when_all_addresses_change_configuring_one_member_is_enough() {
    let mut members = start_cluster(|_| {}).await;
    assert!(insert(&members[0].store(), 1, new_item(1)).await.unwrap());
    for member in &mut members {
        member.stop().await;
        change_address(member);
    }
    let advertised_address = |index: usize| (index as u64 + 1, members[index].options.peer_advertise.clone());
    members[0].options.peer_addresses = BTreeMap::from([advertised_address(1), advertised_address(2)]);
    for member in &mut members {
        member.start().await;
    }
    wait_until_addresses_are_known(&members).await;
    // From here on, no member needs configured addresses.
    members[0].options.peer_addresses.clear();
    members[0].stop().await;
    members[0].start().await;
    for member in &members {
        while get(&member.store(), Freshness::Linearizable, 1).await != Ok(Some(new_item(1))) {}
    }
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn address_at_which_a_member_does_not_respond_is_not_accepted() {
    let mut members = start_cluster(|_| {}).await;
    let recorded = known_addresses(&members[0]);
    let dummy_listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    members[2].stop().await;
    members[2].options.peer_advertise = dummy_listener.local_addr().unwrap().to_string();
    members[2].start().await;
    // Both other members try that address, and find no member there.
    for _ in 0..2 {
        drop(dummy_listener.accept().await.unwrap());
    }
    assert!(insert(&members[1].store(), 1, new_item(1)).await.unwrap());
    assert_eq!(get(&members[2].store(), Freshness::Linearizable, 1).await.unwrap(), Some(new_item(1)));
    assert_eq!(known_addresses(&members[2]), recorded);
    for member in &mut members {
        member.stop().await;
    }
}
