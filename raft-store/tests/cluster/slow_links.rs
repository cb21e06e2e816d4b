//! Tests members that are far apart, on slow links, or unreachable.

use std::sync::Mutex;
use std::time::Duration;

use raft_store::NodeOptions;
use raft_store_core::health::ClusterCondition;
use raft_store_core::{Freshness, StoreRequest, TxDecision};

use crate::fixture::{
    Item, Items, TestMember, get, init_member, insert, join_member, new_item, start_cluster, wait_for_leader,
    wait_until,
};
use crate::relay::{Relay, start_relayed_cluster};
use crate::snapshots::write_until_purged;

/// The one-way latency between two sites.
const ONE_WAY_DELAY: Duration = Duration::from_millis(50);

async fn stop_all(mut members: Vec<TestMember>) {
    for member in &mut members {
        member.stop().await;
    }
}

/// While there are no writes, reads and the leader lease depend only on heartbeats.
#[tokio::test(flavor = "multi_thread")]
async fn idle_cluster_of_distant_sites_keeps_its_leader_and_serves_reads() {
    let (members, relays) = start_relayed_cluster().await;
    assert!(insert(&members[0].store(), 1, new_item(1)).await.unwrap());
    for relay in &relays {
        relay.set_delay(ONE_WAY_DELAY);
    }
    let term = members[0].node().control().status().term;
    for _ in 0..6 {
        for member in &members {
            assert_eq!(get(&member.store(), Freshness::Linearizable, 1).await.unwrap(), Some(new_item(1)));
        }
    }
    assert_eq!(members[0].node().control().status().term, term, "another leader was elected");

    // Broken connections are re-established with the same latency.
    for closed in [true, false] {
        for relay in &relays {
            relay.set_closed(closed);
        }
    }
    let store = members[wait_for_leader(&members).await].store();
    while !insert(&store, 2, new_item(2)).await.is_ok_and(|new| new) {
        if get(&store, Freshness::Linearizable, 2).await.is_ok_and(|item| item.is_some()) {
            break;
        }
    }
    for member in &members {
        while get(&member.store(), Freshness::Linearizable, 2).await != Ok(Some(new_item(2))) {}
    }
    stop_all(members).await;
}

/// The bandwidth of the link to a joining member, in bytes per second.
const JOIN_LINK_RATE: u32 = 1024 * 1024;

fn keep_short_log(options: &mut NodeOptions) {
    options.compaction.snapshot_bytes = 32 * 1024;
    options.compaction.retention_bytes = 8 * 1024;
}

/// Writes about 3 MB.
async fn write_large_state(member: &TestMember) {
    let store = member.store();
    let request = StoreRequest::new("test");
    for id in 0..30 {
        let filled = store.transact(&request, |tx| {
            for id in id * 100..id * 100 + 100 {
                let long = Item { name: format!("{id:0>500}"), ..new_item(id) };
                let _ = tx.put::<Items>(id, long)?;
            }
            Ok(TxDecision::Commit(()))
        });
        filled.await.unwrap();
    }
}

async fn join_over_slow_link(leader: &TestMember, rate: u32) -> (TestMember, Relay) {
    let relay = Mutex::new(None);
    let member = join_member(leader, |options| {
        keep_short_log(options);
        let link = Relay::in_front_of(options);
        link.limit_bandwidth(rate);
        *relay.lock().unwrap() = Some(link);
    })
    .await;
    (member, relay.into_inner().unwrap().unwrap())
}

/// Without a quorum, openraft interrupts a transfer after 1.6 s.
#[tokio::test(flavor = "multi_thread")]
async fn a_slow_snapshot_arrives_while_the_leader_has_no_quorum() {
    let mut members = start_cluster(keep_short_log).await;
    write_large_state(&members[0]).await;
    let mut leader = members.swap_remove(wait_for_leader(&members).await);
    let status = || leader.node().control().status();
    write_until_purged(&leader, &mut 10_000).await;
    let (mut learner, _relay) = join_over_slow_link(&leader, JOIN_LINK_RATE / 2).await;
    wait_until("the learner is a member", || status().members.len() == 4).await;
    stop_all(members).await;
    wait_until("the learner has acknowledged the snapshot", || status().members[3].matched_index > Some(30)).await;
    learner.stop().await;
    leader.stop().await;
}

/// By the time the member has received the snapshot, the others have built the next one.
#[tokio::test(flavor = "multi_thread")]
async fn a_member_whose_snapshot_takes_longer_than_the_log_is_kept_catches_up() {
    let mut node1 = init_member(keep_short_log).await;
    write_large_state(&node1).await;
    let store = node1.store();
    let writes = tokio::spawn(async move {
        for id in 10_000..=u64::MAX {
            drop(insert(&store, id, new_item(id)).await);
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    });
    wait_until("the log is purged", || node1.node().control().status().purged_index > 30).await;
    let (mut node2, _relay) = join_over_slow_link(&node1, JOIN_LINK_RATE).await;
    wait_until("node 2 is a voter", || {
        node1.node().control().status().members.iter().filter(|member| member.voter).count() == 2
    })
    .await;
    writes.abort();
    node2.stop().await;
    node1.stop().await;
}

/// The bandwidth, in bytes per second, at which the entry of [`write_large_entry`] takes about three seconds. A ping
/// times out after one second.
const SLOW_LINK_RATE: u32 = 100_000;

/// Writes an entry of about 300 kB, and retries for a minute.
async fn write_large_entry(member: &TestMember) {
    let store = member.store();
    let write = async || {
        let request = StoreRequest::new("test");
        let written = store.transact(&request, |tx| {
            for id in 0..100 {
                let _ = tx.put::<Items>(id, Item { name: format!("{id:0>1000}"), ..new_item(id) })?;
            }
            Ok(TxDecision::Commit(()))
        });
        written.await
    };
    let retry = async { while write().await.is_err() {} };
    assert!(tokio::time::timeout(Duration::from_secs(60), retry).await.is_ok(), "the entry was never committed");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_receives_an_entry_that_takes_longer_than_the_ping_timeout() {
    let (members, relays) = start_relayed_cluster().await;
    let leader = wait_for_leader(&members).await;
    let follower = (leader + 1) % members.len();
    relays[follower].limit_bandwidth(SLOW_LINK_RATE);
    write_large_entry(&members[leader]).await;
    let status = |member: usize| members[member].node().control().status();
    let entry = status(leader).last_log_index;
    wait_until("the follower has applied the entry", || status(follower).applied_index >= entry).await;
    stop_all(members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_forwards_an_entry_that_takes_longer_than_the_ping_timeout() {
    let (members, relays) = start_relayed_cluster().await;
    let leader = wait_for_leader(&members).await;
    relays[leader].limit_bandwidth(SLOW_LINK_RATE);
    write_large_entry(&members[(leader + 1) % members.len()]).await;
    stop_all(members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn unreachable_leader_transfers_leadership() {
    let (members, relays) = start_relayed_cluster().await;
    let leader = wait_for_leader(&members).await;
    relays[leader].set_closed(true);
    let others: Vec<&TestMember> =
        members.iter().enumerate().filter(|(index, _)| *index != leader).map(|(_, entry)| entry).collect();
    let old = members[leader].node().control().status().node;
    wait_until("another leads, and its predecessor knows", || {
        members.iter().all(|member| member.node().control().status().leader.is_some_and(|leads| leads != old))
    })
    .await;
    // They keep receiving the leader's calls, and report that it does not respond to theirs.
    for member in &others {
        let status = || member.node().control().status();
        wait_until("the member reports missed calls to the old leader", || {
            status().members.iter().any(|entry| entry.id == old && entry.missed_calls >= 3)
        })
        .await;
        let has_heard_from_all =
            status().members.iter().all(|entry| entry.disk.is_some() && (entry.missed_calls < 3 || entry.id == old));
        assert!(has_heard_from_all, "{:?}", status().members);
        let health = status().health;
        let is_reported = health.findings.iter().any(|entry| entry.code == "unanswered" && entry.node == Some(old.0));
        assert!(health.condition == ClusterCondition::Degraded && is_reported, "{health:?}");
    }
    for (id, member) in (1..).zip(&others) {
        assert!(insert(&member.store(), id, new_item(id)).await.unwrap());
    }
    relays[leader].set_closed(false);
    let store = members[leader].store();
    while get(&store, Freshness::Linearizable, 1).await != Ok(Some(new_item(1))) {}
    stop_all(members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn transfer_by_an_unreachable_leader_succeeds() {
    let (members, relays) = start_relayed_cluster().await;
    let leader = wait_for_leader(&members).await;
    relays[leader].set_closed(true);
    let to = members[leader].node().control().transfer_leadership(&StoreRequest::new("test"), None).await.unwrap();
    wait_until("all know", || members.iter().all(|member| member.node().control().status().leader == Some(to))).await;
    stop_all(members).await;
}

/// Returns the number of a member's RPCs of this kind that have failed.
fn count_rpc_failures(member: &TestMember, kind: &str) -> f64 {
    let families = member.node().collectors().into_iter().flat_map(|part| part.collect());
    let failures = families.filter(|family| family.name() == "woad_rpc_failures_total");
    let metrics = failures.flat_map(|family| family.get_metric().to_vec());
    let matching_metrics = metrics.filter(|metric| metric.get_label().iter().any(|label| label.value() == kind));
    matching_metrics.map(|metric| metric.get_counter().get_value()).sum()
}

/// A peer that does not respond to a pre-vote has not granted it. Otherwise a member that returns after a partition
/// would depose the leader with its higher term.
#[tokio::test(flavor = "multi_thread")]
async fn isolated_member_does_not_increase_its_term() {
    let mut members = start_cluster(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let isolated = (leader + 1) % members.len();
    // The leader stops last, because otherwise the two followers might elect the one that keeps running.
    for index in [(leader + 2) % members.len(), leader] {
        members[index].stop().await;
    }
    let term = || members[isolated].node().control().status().term;
    let before = term();
    let vote_failures = count_rpc_failures(&members[isolated], "vote");
    wait_until("the isolated member has requested votes repeatedly", || {
        count_rpc_failures(&members[isolated], "vote") > vote_failures + 4.0
    })
    .await;
    assert_eq!(term(), before);
    stop_all(members).await;
}
