//! Tests members that are far apart, on slow links, or unreachable.

use std::sync::Mutex;
use std::time::Duration;

use raft_store::Options;
use raft_store_core::health::Condition;
use raft_store_core::{Freshness, Request, TxDecision};

use crate::relay::{Relay, three_relayed};
use crate::snapshots::write_until_purged;
use crate::world::{Member, Thing, Things, another, first, get, insert, leader_of, thing, three, until};

/// The one-way latency between two sites.
const FAR: Duration = Duration::from_millis(50);

async fn stop(mut members: Vec<Member>) {
    for member in &mut members {
        member.stop().await;
    }
}

/// While there are no writes, reads and the leader lease depend only on heartbeats.
#[tokio::test(flavor = "multi_thread")]
async fn an_idle_cluster_of_distant_sites_keeps_its_leader_and_is_read() {
    let (members, relays) = three_relayed().await;
    assert!(insert(&members[0].store(), 1, thing(1)).await.unwrap());
    for relay in &relays {
        relay.delay(FAR);
    }
    let term = members[0].node().control().status().term;
    for _ in 0..6 {
        for member in &members {
            assert_eq!(get(&member.store(), Freshness::Linearizable, 1).await.unwrap(), Some(thing(1)));
        }
    }
    assert_eq!(members[0].node().control().status().term, term, "another leader was elected");

    // Broken connections are re-established with the same latency.
    for closed in [true, false] {
        for relay in &relays {
            relay.close(closed);
        }
    }
    let store = members[leader_of(&members).await].store();
    while !insert(&store, 2, thing(2)).await.is_ok_and(|new| new) {
        if get(&store, Freshness::Linearizable, 2).await.is_ok_and(|found| found.is_some()) {
            break;
        }
    }
    for member in &members {
        while get(&member.store(), Freshness::Linearizable, 2).await != Ok(Some(thing(2))) {}
    }
    stop(members).await;
}

/// The bandwidth of the link to a joining member, in bytes per second.
const NARROW: u32 = 1024 * 1024;

fn keep_short_log(options: &mut Options) {
    options.compaction.snapshot_bytes = 32 * 1024;
    options.compaction.keep_bytes = 8 * 1024;
}

/// Writes about 3 MB.
async fn write_large_state(member: &Member) {
    let (store, request) = (member.store(), Request::new("test"));
    for id in 0..30 {
        let filled = store.transact(&request, |tx| {
            for id in id * 100..id * 100 + 100 {
                let long = Thing { name: format!("{id:0>500}"), ..thing(id) };
                let _ = tx.put::<Things>(id, long)?;
            }
            Ok(TxDecision::Commit(()))
        });
        filled.await.unwrap();
    }
}

async fn join_over_narrow_link(leader: &Member, rate: u32) -> (Member, Relay) {
    let relay = Mutex::new(None);
    let member = another(leader, |options| {
        keep_short_log(options);
        let link = Relay::before(options);
        link.narrow(rate);
        *relay.lock().unwrap() = Some(link);
    })
    .await;
    (member, relay.into_inner().unwrap().unwrap())
}

/// Without a quorum, openraft interrupts a transfer after 1.6 s.
#[tokio::test(flavor = "multi_thread")]
async fn a_slow_snapshot_arrives_while_the_leader_has_no_quorum() {
    let mut members = three(keep_short_log).await;
    write_large_state(&members[0]).await;
    let mut leader = members.swap_remove(leader_of(&members).await);
    let status = || leader.node().control().status();
    write_until_purged(&leader, &mut 10_000).await;
    let (mut learner, _relay) = join_over_narrow_link(&leader, NARROW / 2).await;
    until("it is a member", || status().members.len() == 4).await;
    stop(members).await;
    until("it has acknowledged the snapshot", || status().members[3].matched > Some(30)).await;
    learner.stop().await;
    leader.stop().await;
}

/// By the time the member has received the snapshot, the others have built the next one.
#[tokio::test(flavor = "multi_thread")]
async fn a_member_whose_snapshot_takes_longer_than_the_log_is_kept_catches_up() {
    let mut one = first(keep_short_log).await;
    write_large_state(&one).await;
    let store = one.store();
    let writes = tokio::spawn(async move {
        for id in 10_000.. {
            drop(insert(&store, id, thing(id)).await);
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    });
    until("the log is purged", || one.node().control().status().purged > 30).await;
    let (mut two, _relay) = join_over_narrow_link(&one, NARROW).await;
    until("it votes", || one.node().control().status().members.iter().filter(|member| member.voter).count() == 2).await;
    writes.abort();
    two.stop().await;
    one.stop().await;
}

/// The bandwidth, in bytes per second, at which the entry of [`write_large_entry`] takes about three seconds. A ping
/// times out after one second.
const SLOW: u32 = 100_000;

/// Writes an entry of about 300 kB, and retries for a minute.
async fn write_large_entry(member: &Member) {
    let store = member.store();
    let write = async || {
        let request = Request::new("test");
        let written = store.transact(&request, |tx| {
            for id in 0..100 {
                let _ = tx.put::<Things>(id, Thing { name: format!("{id:0>1000}"), ..thing(id) })?;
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
    let (members, relays) = three_relayed().await;
    let leader = leader_of(&members).await;
    let follower = (leader + 1) % members.len();
    relays[follower].narrow(SLOW);
    write_large_entry(&members[leader]).await;
    let status = |member: usize| members[member].node().control().status();
    let entry = status(leader).last_log;
    until("the follower has applied the entry", || status(follower).applied >= entry).await;
    stop(members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_follower_forwards_an_entry_that_takes_longer_than_the_ping_timeout() {
    let (members, relays) = three_relayed().await;
    let leader = leader_of(&members).await;
    relays[leader].narrow(SLOW);
    write_large_entry(&members[(leader + 1) % members.len()]).await;
    stop(members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_leader_that_nobody_reaches_hands_over() {
    let (members, relays) = three_relayed().await;
    let leader = leader_of(&members).await;
    relays[leader].close(true);
    let others: Vec<&Member> = members.iter().enumerate().filter(|(at, _)| *at != leader).map(|(_, it)| it).collect();
    let old = members[leader].node().control().status().node;
    until("another leads, and its predecessor knows", || {
        members.iter().all(|member| member.node().control().status().leader.is_some_and(|leads| leads != old))
    })
    .await;
    // They keep receiving the leader's calls, and report that it does not respond to theirs.
    for member in &others {
        let status = || member.node().control().status();
        until("its silence is told", || status().members.iter().any(|it| it.id == old && it.missed_calls >= 3)).await;
        let heard = status().members.iter().all(|it| it.disk.is_some() && (it.missed_calls < 3 || it.id == old));
        assert!(heard, "{:?}", status().members);
        let health = status().health;
        let told = health.findings.iter().any(|it| it.code == "unanswered" && it.node == Some(old.0));
        assert!(health.condition == Condition::Degraded && told, "{health:?}");
    }
    for (id, member) in (1..).zip(&others) {
        assert!(insert(&member.store(), id, thing(id)).await.unwrap());
    }
    relays[leader].close(false);
    let store = members[leader].store();
    while get(&store, Freshness::Linearizable, 1).await != Ok(Some(thing(1))) {}
    stop(members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_transfer_by_a_leader_that_nobody_reaches_is_a_success() {
    let (members, relays) = three_relayed().await;
    let leader = leader_of(&members).await;
    relays[leader].close(true);
    let to = members[leader].node().control().transfer(&Request::new("test"), None).await.unwrap();
    until("all know", || members.iter().all(|member| member.node().control().status().leader == Some(to))).await;
    stop(members).await;
}

/// Returns the number of a member's RPCs of this kind that have failed.
fn failed(member: &Member, kind: &str) -> f64 {
    let families = member.node().collectors().into_iter().flat_map(|part| part.collect());
    let failures = families.filter(|family| family.name() == "woad_rpc_failures_total");
    let metrics = failures.flat_map(|family| family.get_metric().to_vec());
    let of_kind = metrics.filter(|metric| metric.get_label().iter().any(|label| label.value() == kind));
    of_kind.map(|metric| metric.get_counter().get_value()).sum()
}

/// A peer that does not respond to a pre-vote has not granted it. Otherwise a member that returns after a partition
/// would depose the leader with its higher term.
#[tokio::test(flavor = "multi_thread")]
async fn the_term_of_a_member_that_reaches_nobody_stays() {
    let mut members = three(|_| {}).await;
    let leader = leader_of(&members).await;
    let alone = (leader + 1) % members.len();
    // The leader stops last, because otherwise the two followers might elect the one that keeps running.
    for at in [(leader + 2) % members.len(), leader] {
        members[at].stop().await;
    }
    let term = || members[alone].node().control().status().term;
    let (before, asked) = (term(), failed(&members[alone], "vote"));
    until("it has asked for votes again and again", || failed(&members[alone], "vote") > asked + 4.0).await;
    assert_eq!(term(), before);
    stop(members).await;
}
