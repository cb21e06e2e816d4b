//! Tests serialisability. Whatever three members do concurrently, and whichever of them leads or stops, the result must
//! match some order of the acknowledged transactions, and every replica must end with the same bytes.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use proptest::prelude::*;
use proptest::strategy::ValueTree;
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use raft_store_core::{AuditChain, EncodedEvent, Freshness, Read, Store, StoreError, StoreRequest, TxDecision};

use crate::fixture::{
    Item, Items, ItemsOfOwner, TestMember, get, insert, new_item, start_cluster, wait_for_leader, wait_until,
};

/// The two accounts between which money is transferred.
const ACCOUNTS: [u64; 2] = [1, 2];
const TOTAL_BALANCE: u64 = 1_000;
const COUNTERS: [u64; 3] = [10, 11, 12];
/// An owner may have at most this many items. A phantom read would break the limit.
const QUOTA: usize = 3;

/// An operation that a client may request.
#[derive(Clone, Debug)]
enum Op {
    Increment(u64),
    Transfer { from: usize, amount: u64 },
    CreateNamed(u8),
    AddWithinQuota(u8),
    PutExpiring(u64),
    ReadTotal,
}

fn op_strategy() -> impl Strategy<Value = Op> {
    prop_oneof![
        4 => (0..COUNTERS.len()).prop_map(|index| Op::Increment(COUNTERS[index])),
        4 => (0..2_usize, 1..50_u64).prop_map(|(from, amount)| Op::Transfer { from, amount }),
        2 => (0..12_u8).prop_map(Op::CreateNamed),
        2 => (0..4_u8).prop_map(Op::AddWithinQuota),
        1 => (0..5_u64).prop_map(Op::PutExpiring),
        2 => Just(Op::ReadTotal),
    ]
}

/// The operations that were acknowledged, and those that may have taken effect.
#[derive(Default)]
struct Observations {
    increments: BTreeMap<u64, (u64, u64)>,
    ids_by_name: BTreeMap<u8, u64>,
    unknown_outcomes: u64,
    succeeded: u64,
}

fn record_error(store_error: &StoreError, observations: &Mutex<Observations>) {
    match store_error {
        StoreError::OutcomeUnknown { .. } => observations.lock().unknown_outcomes += 1,
        StoreError::Unavailable { .. } | StoreError::Contended | StoreError::Stopped => {}
        other => panic!("{other}"),
    }
}

async fn perform(store: &Store, op: &Op, id: u64, observations: &Mutex<Observations>) {
    let request = StoreRequest { id: format!("{id}"), timeout: Duration::from_secs(3) };
    match op {
        Op::Increment(counter) => {
            let result = store.transact(&request, |tx| {
                let Some(mut row) = tx.get::<Items>(counter)?.map(|stored| stored.row) else {
                    return Ok(TxDecision::NoWrite(false));
                };
                row.count += 1;
                tx.audit(&AuditChain::Cluster, EncodedEvent(id.to_be_bytes().to_vec()));
                let _ = tx.put::<Items>(*counter, row)?;
                Ok(TxDecision::Commit(true))
            });
            let result = result.await;
            let mut observations = observations.lock();
            let (acknowledged, uncertain) = observations.increments.entry(*counter).or_default();
            match &result {
                Ok(result) => {
                    assert!(result.value, "a linearizable read missed an acknowledged write");
                    *acknowledged += 1;
                }
                Err(StoreError::OutcomeUnknown { .. }) => *uncertain += 1,
                Err(_) => {}
            }
            observations.succeeded += u64::from(result.is_ok());
            drop(observations);
            drop(result.map_err(|error| record_error(&error, &Mutex::default())));
        }
        Op::Transfer { from, amount } => {
            let result = store.transact(&request, |tx| {
                let to = ACCOUNTS[1 - *from];
                let from = ACCOUNTS[*from];
                let (Some(mut source), Some(mut target)) = (tx.get::<Items>(&from)?, tx.get::<Items>(&to)?) else {
                    return Ok(TxDecision::NoWrite(()));
                };
                if source.row.count < *amount {
                    return Ok(TxDecision::NoWrite(()));
                }
                source.row.count -= amount;
                target.row.count += amount;
                let _ = tx.put::<Items>(from, source.row)?;
                let _ = tx.put::<Items>(to, target.row)?;
                Ok(TxDecision::Commit(()))
            });
            let result = result.await;
            observations.lock().succeeded += u64::from(result.is_ok());
            drop(result.map_err(|error| record_error(&error, observations)));
        }
        Op::CreateNamed(name) => {
            let row = Item { name: format!("unique-{name}"), ..new_item(0) };
            match insert(store, 100_000 + id, row).await {
                Ok(true) => {
                    let before = observations.lock().ids_by_name.insert(*name, id);
                    assert_eq!(before, None, "the name {name} was assigned twice");
                }
                Ok(false) => {}
                Err(error) => record_error(&error, observations),
            }
        }
        Op::AddWithinQuota(owner) => {
            let owner = format!("owner-{owner}");
            let result = store.transact(&request, |tx| {
                if tx.all::<ItemsOfOwner>(&owner)?.len() >= QUOTA {
                    return Ok(TxDecision::NoWrite(()));
                }
                let row = Item { name: format!("of-{id}"), owner: owner.clone(), count: 0, expires_ms: 0 };
                let _ = tx.put::<Items>(200_000 + id, row)?;
                Ok(TxDecision::Commit(()))
            });
            drop(result.await.map_err(|error| record_error(&error, observations)));
        }
        Op::PutExpiring(slot) => {
            let result = store.transact(&request, |tx| {
                let expires_ms = tx.now().0 + 150 + 40 * slot;
                let row = Item { name: format!("soon-{slot}"), owner: String::new(), count: id, expires_ms };
                let _ = tx.put::<Items>(300_000 + slot, row)?;
                Ok(TxDecision::Commit(()))
            });
            drop(result.await.map_err(|error| record_error(&error, observations)));
        }
        Op::ReadTotal => {
            let sum = store.view(&request, Freshness::Linearizable, |view| {
                let mut sum = 0;
                for account in ACCOUNTS {
                    sum += view.get::<Items>(&account)?.map_or(0, |stored| stored.row.count);
                }
                Ok(sum)
            });
            if let Ok(sum) = sum.await {
                assert_eq!(sum.value, TOTAL_BALANCE, "a view saw a partly applied transaction");
            }
        }
    }
}

/// Starts the clients of one member. They wait while the member is stopped.
fn spawn_clients(
    store: &Arc<Mutex<Option<Store>>>,
    stop: &Arc<AtomicBool>,
    observations: &Arc<Mutex<Observations>>,
    member: u64,
) -> Vec<tokio::task::JoinHandle<()>> {
    let spawn_client = |number: u64| {
        let store = Arc::clone(store);
        let stop = Arc::clone(stop);
        let observations = Arc::clone(observations);
        tokio::spawn(async move {
            let seed: [u8; 32] = [u8::try_from(member * 16 + number).unwrap(); 32];
            let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &seed);
            let mut runner = TestRunner::new_with_rng(Config::default(), rng);
            let mut id = (member * 16 + number) << 32;
            while !stop.load(Ordering::Relaxed) {
                let Some(store) = store.lock().clone() else {
                    tokio::time::sleep(Duration::from_millis(20)).await;
                    continue;
                };
                id += 1;
                let op = op_strategy().new_tree(&mut runner).unwrap().current();
                perform(&store, &op, id, &observations).await;
            }
        })
    };
    (0..4).map(spawn_client).collect()
}

/// Waits until all replicas are at the same index, and compares their digests.
async fn assert_replicas_equal(members: &[TestMember]) {
    for _ in 0..600 {
        let digests: Vec<_> = members.iter().map(|member| member.node().state_digest().unwrap()).collect();
        if digests.iter().all(|digest| digest.0 == digests[0].0) {
            assert!(digests.iter().all(|digest| digest.1 == digests[0].1), "replicas differ at {}", digests[0].0.0);
            return;
        }
        tokio::time::sleep(Duration::from_millis(25)).await;
    }
    panic!("the replicas never reached the same index");
}

#[tokio::test(flavor = "multi_thread")]
async fn concurrent_transactions_at_three_members_are_serialisable() {
    let mut members = start_cluster(|_| {}).await;
    let store = members[0].store();
    for id in ACCOUNTS.into_iter().chain(COUNTERS) {
        let row = Item { count: if id == ACCOUNTS[0] { TOTAL_BALANCE } else { 0 }, ..new_item(id) };
        assert!(insert(&store, id, row).await.unwrap());
    }
    drop(store);
    let stop = Arc::new(AtomicBool::new(false));
    let observations = Arc::new(Mutex::new(Observations::default()));
    let stores: Vec<_> = members.iter().map(|member| Arc::new(Mutex::new(Some(member.store())))).collect();
    let mut running = Vec::new();
    for (member, store) in stores.iter().enumerate() {
        running.extend(spawn_clients(store, &stop, &observations, member as u64));
    }
    let wait_for_writes = |additional_writes: u64| {
        let from = observations.lock().succeeded;
        let observations = Arc::clone(&observations);
        async move { wait_until("writes continue", || observations.lock().succeeded >= from + additional_writes).await }
    };

    for round in 0..3_usize {
        wait_for_writes(80).await;
        let leader = wait_for_leader(&members).await;
        drop(members[leader].node().control().transfer_leadership(&StoreRequest::new("test"), None).await);
        wait_for_writes(80).await;
        // The first round stops the leader, and the others stop a follower.
        wait_until("a leader is elected", || {
            members.iter().any(|member| member.node().control().status().state == "leader")
        })
        .await;
        let restarted_index = (wait_for_leader(&members).await + round) % 3;
        *stores[restarted_index].lock() = None;
        members[restarted_index].stop().await;
        wait_for_writes(80).await;
        // The data directory is unlocked only when the last requests of the member's clients have released their
        // handles.
        let mut node = Err(raft_store::StartError::NotMember);
        for _ in 0..400 {
            node = raft_store::start(members[restarted_index].options.clone()).await;
            if node.is_ok() {
                break;
            }
            tokio::time::sleep(Duration::from_millis(25)).await;
        }
        members[restarted_index].node = Some(node.unwrap());
        *stores[restarted_index].lock() = Some(members[restarted_index].store());
    }
    wait_for_writes(80).await;
    stop.store(true, Ordering::Relaxed);
    for client in running {
        client.await.unwrap();
    }
    drop(stores);

    wait_until("every member knows a leader", || {
        members.iter().all(|member| member.node().control().status().leader.is_some())
    })
    .await;
    assert_replicas_equal(&members).await;
    let store = members[2].store();
    let observations = std::mem::take(&mut *observations.lock());
    eprintln!("{} acknowledged, {} unknown", observations.succeeded, observations.unknown_outcomes);
    let mut money = 0;
    for account in ACCOUNTS {
        money += get(&store, Freshness::Local, account).await.unwrap().unwrap().count;
    }
    assert_eq!(money, TOTAL_BALANCE);
    for counter in COUNTERS {
        let stored_count = get(&store, Freshness::Local, counter).await.unwrap().unwrap().count;
        let (acknowledged, uncertain) = observations.increments[&counter];
        assert!(
            (acknowledged..=acknowledged + uncertain).contains(&stored_count),
            "{stored_count} of {acknowledged} + {uncertain}"
        );
    }
    let (holders_by_name, owners) = store
        .view(&StoreRequest::new("test"), Freshness::Local, |view| {
            let mut owners = Vec::new();
            for owner in 0..4 {
                owners.push(view.all::<ItemsOfOwner>(&format!("owner-{owner}"))?.len());
            }
            let mut holders_by_name = BTreeMap::new();
            for name in 0..12_u8 {
                let holder = view.find::<crate::fixture::ByName>(&format!("unique-{name}"))?;
                holders_by_name.extend(holder.map(|stored| (name, stored.key)));
            }
            Ok((holders_by_name, owners))
        })
        .await
        .unwrap()
        .value;
    assert!(owners.iter().all(|count| *count <= QUOTA), "{owners:?}");
    for (name, id) in &observations.ids_by_name {
        assert_eq!(holders_by_name[name], 100_000 + id, "the acknowledged holder of {name}");
    }
    drop(store);
    for member in &mut members {
        member.stop().await;
    }
}
