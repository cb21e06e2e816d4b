//! Tests that every time-dependent decision uses the leader's time.

use std::time::{Duration, SystemTime};

use raft_store_core::memory::PlainSealer;
use raft_store_core::{Freshness, Read, StoreRequest, TxDecision};

use super::*;
use crate::clock::MAX_LEAD_MS;
use crate::disk::Database;
use crate::env::{Env, SharedEnv};
use crate::machine::StateMachine;
use crate::single_node::start_single_node;

const HOUR_MS: u64 = 3_600_000;

/// An environment whose clocks do not advance.
struct FrozenEnv {
    wall_ms: u64,
}

impl Env for FrozenEnv {
    fn wall_ms(&self) -> i64 {
        i64::try_from(self.wall_ms).unwrap()
    }
    fn boot_time(&self) -> Duration {
        Duration::from_secs(1000)
    }
    fn fill_random(&self, _: &mut [u8]) {}
    fn run_blocking(&self, work: Box<dyn FnOnce() + Send>) {
        work();
    }
}

#[test]
fn leader_time_follows_the_voters_but_never_precedes_the_last_timestamp() {
    let dir = tempfile::tempdir().unwrap();
    let frozen_env = |wall_ms| SharedEnv(Arc::new(FrozenEnv { wall_ms }));
    let database = Arc::new(Database::open(dir.path()).unwrap());
    let StateMachine(shared) = StateMachine::open(database, frozen_env(0), Arc::new(PlainSealer)).unwrap();
    let leader_time = |wall_ms, voters: &[u64]| {
        let offsets = Arc::new(ClockOffsets::new(frozen_env(wall_ms)));
        LeaderClock::new(1, Arc::clone(&shared), offsets).current_time(voters).map(|time| time.0)
    };
    let last = 10 * HOUR_MS;
    shared.clock.observe(Timestamp(last));

    assert_eq!(
        leader_time(last - HOUR_MS, &[1]),
        Some(last),
        "cluster time stands still while the voters' clocks are behind"
    );
    shared.clock.reset(Timestamp(last + 2 * HOUR_MS));
    assert_eq!(leader_time(last - HOUR_MS, &[1]), Some(last));
    assert_eq!(shared.clock.now(), Timestamp(last), "a node's own estimate is set back");

    assert_eq!(leader_time(last + HOUR_MS, &[1]), Some(last + HOUR_MS), "after an outage");
    assert_eq!(shared.clock.now(), Timestamp(last + HOUR_MS));
    assert_eq!(leader_time(last, &[1]), Some(last + HOUR_MS), "a time that was already returned is never set back");
    assert_eq!(shared.clock.now(), Timestamp(last + HOUR_MS));

    assert_eq!(leader_time(last + 3 * HOUR_MS, &[1, 2, 3]), None, "the clocks of two of the three voters are unknown");
    assert_eq!(shared.clock.now(), Timestamp(last + HOUR_MS));
}

fn wall_ms() -> u64 {
    u64::try_from(SystemTime::UNIX_EPOCH.elapsed().unwrap().as_millis()).unwrap()
}

/// The node's own probes correct its clock ten times a second, sometimes before the test's transaction runs. The test
/// then retries.
#[tokio::test(flavor = "multi_thread")]
async fn result_evaluated_with_a_fast_clock_is_evaluated_again() {
    let (_folder, node) = start_single_node().await;
    let store = &node.cluster.store;
    let clock = &node.cluster.shared.clock;
    let request = StoreRequest::new("r");
    let set_clock_ahead = || clock.reset(Timestamp(wall_ms() + HOUR_MS));
    let is_ahead = |time: Timestamp| time.0 > wall_ms() + HOUR_MS / 2;

    loop {
        set_clock_ahead();
        let mut evaluation_times = Vec::new();
        let transaction = store.transact(&request, |tx| {
            evaluation_times.push(tx.now());
            Ok(TxDecision::NoWrite(tx.now()))
        });
        let response = transaction.await.unwrap().value;
        assert!(response.0 <= wall_ms() + MAX_LEAD_MS, "the transaction must use the leader's time");
        if is_ahead(evaluation_times[0]) {
            assert_eq!(evaluation_times.len(), 2);
            break;
        }
    }
    for fresh in [Freshness::Linearizable, Freshness::Issuing { grace: Duration::from_secs(60) }] {
        set_clock_ahead();
        let read = store.view(&request, fresh, |view| Ok(view.now())).await.unwrap();
        assert!(read.value.0 <= wall_ms() + MAX_LEAD_MS, "{fresh:?}");
    }

    let mut times = 0;
    let transaction = store.transact(&request, |_| {
        times += 1;
        Ok(TxDecision::NoWrite(()))
    });
    transaction.await.unwrap();
    assert_eq!(times, 1, "a transaction that needs no clock correction is evaluated once");
    node.shutdown().await;
}
