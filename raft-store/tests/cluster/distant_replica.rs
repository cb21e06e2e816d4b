//! Tests a read replica that is 300 ms of round trip away from the only voter, and the timeouts that allow for that.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};

use raft_store_core::cluster::JoinOptions;
use raft_store_core::health::ClusterCondition;
use raft_store_core::{Freshness, Store, StoreError, StoreRequest, StoreResponse};
use tokio::task::block_in_place;

use crate::fixture::{
    Items, TestMember, get, init_member, insert, join_member_as, new_item, wait_for_leader, wait_until,
};
use crate::relay::{Relay, start_relayed_cluster};

const ROUND_TRIP: Duration = Duration::from_millis(300);
/// A maximum age that no test reaches.
const LONG: Freshness = Freshness::Bounded { max_age: Duration::from_secs(600) };
/// The number of attempts at something that must end before a timeout, which a busy machine can prevent.
const ATTEMPTS: usize = 5;

/// Returns the voter, the replica once it has confirmed its state, and the relays in front of both.
async fn start_distant_pair() -> (TestMember, TestMember, Vec<Relay>) {
    let relays = Mutex::new(Vec::new());
    let add_relay = |options: &mut raft_store::NodeOptions| {
        let relay = Relay::in_front_of(options);
        relay.set_round_trip(ROUND_TRIP);
        relays.lock().unwrap().push(relay);
    };
    let voter = init_member(add_relay).await;
    let replica = join_member_as(&voter, JoinOptions { read_replica: true, replaces: None }, add_relay).await;
    wait_until("the replica has confirmed its state", || replica.node().health().quorum_age.is_some()).await;
    (voter, replica, relays.into_inner().unwrap())
}

async fn has_item(store: &Store, freshness: Freshness, id: u64) -> Result<StoreResponse<bool>, StoreError> {
    store.view(&StoreRequest::new("test"), freshness, |view| Ok(view.get::<Items>(&id)?.is_some())).await
}

#[tokio::test(flavor = "multi_thread")]
async fn distant_replica_joins_reads_and_writes() {
    let (mut voter, mut replica, _relays) = start_distant_pair().await;
    let store = replica.store();
    assert!(replica.node().health().is_learner && !voter.node().health().is_learner);
    assert!(insert(&store, 1, new_item(1)).await.unwrap());
    // Without a grace period, an issuing read succeeds only with a confirmation.
    for (id, freshness) in [(2, Freshness::Linearizable), (3, Freshness::Issuing { grace: Duration::ZERO })] {
        assert!(insert(&voter.store(), id, new_item(id)).await.unwrap());
        assert_eq!(get(&store, freshness, id).await.unwrap(), Some(new_item(id)));
    }
    wait_until("both members report a healthy cluster", || {
        [&voter, &replica].iter().all(|member| {
            let status = member.node().control().status();
            status.health.condition == ClusterCondition::Healthy
                && status.members.iter().all(|entry| entry.missed_calls == 0)
        })
    })
    .await;

    // No confirmation can be younger than a round trip.
    let short = Freshness::Bounded { max_age: ROUND_TRIP / 2 };
    assert_eq!(has_item(&store, short, 3).await.unwrap().age, Duration::ZERO);
    let local = has_item(&store, LONG, 3).await.unwrap();
    assert!(local.value && local.age >= ROUND_TRIP, "{local:?}");
    replica.stop().await;
    voter.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn cut_off_replica_serves_bounded_reads_only_within_their_age_and_not_after_a_restart() {
    let (mut voter, mut replica, relays) = start_distant_pair().await;
    for relay in &relays {
        relay.set_closed(true);
    }
    let cut_at = Instant::now();
    let max_age = Duration::from_secs(1);
    tokio::time::sleep(max_age).await;
    assert!(insert(&voter.store(), 1, new_item(1)).await.unwrap(), "the voter needs no replica");

    let store = replica.store();
    let elapsed = cut_at.elapsed();
    let stale = has_item(&store, LONG, 1).await.unwrap();
    assert!(!stale.value && stale.age >= elapsed, "{stale:?}");
    let request = StoreRequest { timeout: ROUND_TRIP, ..StoreRequest::new("test") };
    let too_old = store.view(&request, Freshness::Bounded { max_age }, |_| Ok(())).await;
    assert!(matches!(too_old, Err(StoreError::Unavailable { .. })), "{too_old:?}");

    drop(store);
    replica.stop().await;
    replica.start().await;
    let restarted = replica.store().view(&request, LONG, |_| Ok(())).await;
    assert!(matches!(restarted, Err(StoreError::Unavailable { .. })), "{restarted:?}");

    for relay in &relays {
        relay.set_closed(false);
    }
    wait_until("the replica has confirmed its state again", || replica.node().health().quorum_age.is_some()).await;
    assert!(has_item(&replica.store(), LONG, 1).await.unwrap().value);
    replica.stop().await;
    voter.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn query_waits_longer_for_a_replica_than_for_a_voter() {
    let mut voter = init_member(|_| {}).await;
    let mut replica = join_member_as(&voter, JoinOptions { read_replica: true, replaces: None }, |_| {}).await;
    wait_until("the replica has confirmed its state", || replica.node().health().quorum_age.is_some()).await;
    replica.node().control().set_query_handler(Arc::new(|_: &str| {
        // A query to a voter times out after one second.
        block_in_place(|| std::thread::sleep(Duration::from_millis(1_100)));
        Some("late".to_owned())
    }));
    let mut responses = Vec::new();
    for _ in 0..ATTEMPTS {
        responses = voter.node().control().query_members("version").await;
        if !responses.is_empty() {
            break;
        }
    }
    assert_eq!(responses, [(replica.node().control().status().node, "late".to_owned())]);
    replica.stop().await;
    voter.stop().await;
}

/// Starts a read at a replica while the leader receives nothing, and then replaces the leader. Returns whether the read
/// succeeded.
async fn read_across_leader_change() -> bool {
    let (mut voters, relays) = start_relayed_cluster().await;
    let mut replica = join_member_as(&voters[0], JoinOptions { read_replica: true, replaces: None }, |_| {}).await;
    wait_until("the replica has confirmed its state", || replica.node().health().quorum_age.is_some()).await;
    let leader = wait_for_leader(&voters).await;
    let store = replica.store();
    relays[leader].set_delay(Duration::from_secs(60));
    // Neither the call's timeout nor a ping, which has one second, ends the call to the old leader in this time.
    let request = StoreRequest { timeout: Duration::from_millis(900), ..StoreRequest::new("test") };
    let transfer = async {
        tokio::time::sleep(Duration::from_millis(50)).await;
        voters[leader].node().control().transfer_leadership(&StoreRequest::new("test"), None).await
    };
    let (read, _) = tokio::join!(store.view(&request, Freshness::Linearizable, |_| Ok(())), transfer);
    relays[leader].set_closed(true);
    drop(store);
    replica.stop().await;
    for voter in &mut voters {
        voter.stop().await;
    }
    read.is_ok()
}

#[tokio::test(flavor = "multi_thread")]
async fn replica_abandons_its_read_index_when_the_leader_changes() {
    for _ in 0..ATTEMPTS {
        if Box::pin(read_across_leader_change()).await {
            return;
        }
    }
    panic!("the replica kept waiting for the old leader");
}
