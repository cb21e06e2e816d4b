//! Tests members that restart with different peer addresses.

use std::collections::BTreeMap;

use raft_store_core::Freshness;
use tokio::net::TcpListener;

use crate::world::{Member, free_port, get, insert, thing, three, until};

/// Gives a stopped member another port.
fn moves(member: &mut Member) {
    member.options.peer_listen.set_port(free_port());
    member.options.peer_advertise = member.options.peer_listen.to_string();
}

fn addresses(member: &Member) -> Vec<String> {
    member.node().control().status().members.iter().map(|member| member.peer_address.clone()).collect()
}

async fn all_are_known_where_they_are(members: &[Member]) {
    let wanted: Vec<String> = members.iter().map(|member| member.options.peer_advertise.clone()).collect();
    until("all know where all are", || members.iter().all(|member| addresses(member) == wanted)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_member_with_a_new_address_is_found_again() {
    let mut members = three(|_| {}).await;
    for at in [2, 0] {
        members[at].stop().await;
        moves(&mut members[at]);
        members[at].start().await;
        all_are_known_where_they_are(&members).await;
        let id = 10 + at as u64;
        assert!(insert(&members[1].store(), id, thing(id)).await.unwrap());
        assert_eq!(get(&members[at].store(), Freshness::Linearizable, id).await.unwrap(), Some(thing(id)));
    }
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn when_all_have_new_addresses_one_is_told_of_the_others() {
    let mut members = three(|_| {}).await;
    assert!(insert(&members[0].store(), 1, thing(1)).await.unwrap());
    for member in &mut members {
        member.stop().await;
        moves(member);
    }
    let given = |at: usize| (at as u64 + 1, members[at].options.peer_advertise.clone());
    members[0].options.peer_addresses = BTreeMap::from([given(1), given(2)]);
    for member in &mut members {
        member.start().await;
    }
    all_are_known_where_they_are(&members).await;
    // From here on, no member needs configured addresses.
    members[0].options.peer_addresses.clear();
    members[0].stop().await;
    members[0].start().await;
    for member in &members {
        while get(&member.store(), Freshness::Linearizable, 1).await != Ok(Some(thing(1))) {}
    }
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_address_at_which_a_member_does_not_answer_is_not_taken() {
    let mut members = three(|_| {}).await;
    let known = addresses(&members[0]);
    let nobody = TcpListener::bind("127.0.0.1:0").await.unwrap();
    members[2].stop().await;
    members[2].options.peer_advertise = nobody.local_addr().unwrap().to_string();
    members[2].start().await;
    // Both other members try that address, and find no member there.
    for _ in 0..2 {
        drop(nobody.accept().await.unwrap());
    }
    assert!(insert(&members[1].store(), 1, thing(1)).await.unwrap());
    assert_eq!(get(&members[2].store(), Freshness::Linearizable, 1).await.unwrap(), Some(thing(1)));
    assert_eq!(addresses(&members[2]), known);
    for member in &mut members {
        member.stop().await;
    }
}
