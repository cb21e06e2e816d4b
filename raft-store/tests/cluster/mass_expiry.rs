//! Tests the sweep when many records expire at the same time.

use std::time::{Duration, Instant};

use raft_store_core::limits::SWEEP_STEP;
use raft_store_core::{Freshness, Read as _, StoreRequest, Table, TxDecision};

use crate::fixture::{Items, init_member, insert, new_item};

/// Number of records that one transaction writes during the test's setup.
const RECORDS_PER_TRANSACTION: u64 = 100;

/// Returns the number of records that expire. Set `WOAD_AVALANCHE=100000` for more, to measure the sweep.
fn record_count() -> u64 {
    std::env::var("WOAD_AVALANCHE").ok().and_then(|text| text.parse().ok()).unwrap_or(10_000)
}

#[tokio::test(flavor = "multi_thread")]
async fn writes_proceed_between_sweep_steps_during_a_mass_expiry() {
    let mut node1 = init_member(|_| {}).await;
    let store = node1.store();
    let records = record_count();
    // All records expire at the same time, after the last of them has been written.
    let lifetime_ms = 2_000 + records / 2;
    let result =
        store.transact(&StoreRequest::new("test"), |tx| Ok(TxDecision::Commit(tx.now().0 + lifetime_ms))).await;
    let expires_ms = result.unwrap().value;
    for start in (0..records).step_by(usize::try_from(RECORDS_PER_TRANSACTION).unwrap()) {
        let request = StoreRequest::new("test");
        let result = store.transact(&request, |tx| {
            for id in start..(start + RECORDS_PER_TRANSACTION).min(records) {
                let mut row = new_item(id);
                row.owner = format!("owner-{start}");
                row.expires_ms = expires_ms;
                let _ = tx.put::<Items>(id, row)?;
            }
            Ok(TxDecision::Commit(()))
        });
        result.await.unwrap();
    }
    let count_remaining = async || {
        let counted = store.view(&StoreRequest::new("test"), Freshness::Local, |view| view.count(Items::ID)).await;
        u64::try_from(counted.unwrap().value).unwrap()
    };
    let initial_count = count_remaining().await;
    while count_remaining().await >= initial_count {
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    let start = Instant::now();
    let mut slowest = Duration::ZERO;
    let mut writes = 0u64;
    loop {
        let started_at = Instant::now();
        assert!(insert(&store, 10_000_000 + writes, new_item(10_000_000 + writes)).await.unwrap());
        slowest = slowest.max(started_at.elapsed());
        writes += 1;
        if writes.is_multiple_of(20) && count_remaining().await <= writes {
            break;
        }
    }
    let steps = records / u64::try_from(SWEEP_STEP).unwrap();
    eprintln!(
        "{records} records in {steps} steps: {:?}; {writes} writes between, the slowest {slowest:?}",
        start.elapsed()
    );
    assert!(writes * 2 >= steps, "{writes} writes in {steps} steps");
    node1.stop().await;
}
