//! Tests reads and writes on three members, and members that join and leave.

use std::time::{Duration, Instant};

use crate::fixture::{
    Item, Items, get, init_member, insert, join_member, new_item, start_cluster, wait_for_leader, wait_until,
};
use raft_store_core::cluster::MemberData;
use raft_store_core::{Freshness, Read, StoreError, StoreRequest, TxDecision};

#[tokio::test(flavor = "multi_thread")]
async fn a_write_at_any_member_is_read_at_every_other() {
    let mut members = start_cluster(|_| {}).await;
    for (index, writer) in members.iter().enumerate() {
        let id = 100 + index as u64;
        assert!(insert(&writer.store(), id, new_item(id)).await.unwrap());
        for reader in &members {
            let stored_item = get(&reader.store(), Freshness::Linearizable, id).await.unwrap();
            assert_eq!(stored_item, Some(new_item(id)));
        }
    }
    for member in &mut members {
        member.stop().await;
    }
}

/// A member's views show a write shortly before the member publishes it as applied.
#[tokio::test(flavor = "multi_thread")]
async fn single_member_can_reread_a_revision_that_it_has_read() {
    let mut member = init_member(|_| {}).await;
    let store = member.store();
    let writes = tokio::spawn(async move {
        let request = StoreRequest::new("test");
        for id in 0..120 {
            let write = store.transact(&request, |tx| {
                for id in id * 100..id * 100 + 100 {
                    tx.put::<Items>(id, new_item(id))?.unwrap();
                }
                Ok(TxDecision::Commit(()))
            });
            write.await.unwrap();
        }
    });
    let store = member.store();
    let request = StoreRequest::new("test");
    while !writes.is_finished() {
        let observed = store.view(&request, Freshness::Linearizable, |view| Ok(view.revision())).await.unwrap().value;
        let reread = store.view(&request, Freshness::AtLeast(observed), |view| Ok(view.revision())).await;
        assert!(reread.unwrap().value >= observed);
    }
    writes.await.unwrap();
    member.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn concurrent_increments_at_three_members_are_all_counted() {
    let mut members = start_cluster(|_| {}).await;
    assert!(insert(&members[0].store(), 1, new_item(1)).await.unwrap());
    let tasks: Vec<_> = members
        .iter()
        .map(|member| {
            let store = member.store();
            tokio::spawn(async move {
                let mut completed = 0;
                while completed < 20 {
                    let result = store
                        .transact(&StoreRequest::new("test"), |tx| {
                            // The local view may not have the record yet. The store then runs this closure again before
                            // it responds.
                            let Some(mut row) = tx.get::<Items>(&1)?.map(|stored| stored.row) else {
                                return Ok(TxDecision::NoWrite(false));
                            };
                            row.count += 1;
                            let _ = tx.put::<Items>(1, row)?;
                            Ok(TxDecision::Commit(true))
                        })
                        .await;
                    match result {
                        Ok(committed) => {
                            assert!(committed.value, "a linearizable read missed an acknowledged write");
                            completed += 1;
                        }
                        Err(StoreError::Contended) => {}
                        Err(error) => panic!("{error}"),
                    }
                }
            })
        })
        .collect();
    for task in tasks {
        task.await.unwrap();
    }
    for member in &members {
        let stored_item = get(&member.store(), Freshness::Linearizable, 1).await.unwrap().unwrap();
        assert_eq!(stored_item.count, 60);
    }
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn name_created_concurrently_at_three_members_stays_unique() {
    let mut members = start_cluster(|_| {}).await;
    for round in 0..10_u64 {
        let tasks: Vec<_> = members
            .iter()
            .enumerate()
            .map(|(index, member)| {
                let store = member.store();
                let mut row = new_item(round);
                row.name = format!("round-{round}");
                tokio::spawn(async move { insert(&store, 1000 + round * 10 + index as u64, row).await.unwrap() })
            })
            .collect();
        let mut winners = 0;
        for task in tasks {
            winners += u32::from(task.await.unwrap());
        }
        assert_eq!(winners, 1, "round {round}");
    }
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn leadership_transfer_is_fast_and_a_stopped_leader_is_replaced() {
    let mut members = start_cluster(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let control = members[leader].node.as_ref().unwrap().control();
    let start = Instant::now();
    let to = control.transfer_leadership(&StoreRequest::new("test"), None).await.unwrap();
    eprintln!("transfer took {:?}", start.elapsed());
    wait_until("the new leader leads", || {
        members.iter().all(|member| member.node.as_ref().unwrap().control().status().leader == Some(to))
    })
    .await;
    assert!(insert(&members[leader].store(), 7, new_item(7)).await.unwrap());

    let leader = wait_for_leader(&members).await;
    members[leader].stop().await;
    let survivor = (leader + 1) % 3;
    let start = Instant::now();
    let store = members[survivor].store();
    while insert(&store, 8, new_item(8)).await.is_err() {}
    eprintln!("writes resumed after {:?}", start.elapsed());
    members[leader].start().await;
    let store = members[leader].store();
    let mut stored_item = None;
    for _ in 0..100 {
        if let Ok(Some(row)) = get(&store, Freshness::Linearizable, 8).await {
            stored_item = Some(row);
            break;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert_eq!(stored_item, Some(new_item(8)));
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn leader_that_does_not_know_a_table_transfers_leadership_to_a_member_that_does() {
    let remove_tables = |options: &mut raft_store::NodeOptions| {
        options.tables.clear();
        "older".clone_into(&mut options.version);
    };
    let mut old = init_member(remove_tables).await;
    let mut new = join_member(&old, |_| {}).await;
    wait_until("both vote", || new.node().control().status().members.iter().filter(|member| member.voter).count() == 2)
        .await;
    assert_eq!(old.node().control().status().state, "leader");
    // The write is rejected while the old version is the leader, and is retried until it reaches the new leader.
    while insert(&new.store(), 1, new_item(1)).await.is_err() {}
    assert_eq!(new.node().control().status().state, "leader");
    assert_eq!(get(&new.store(), Freshness::Linearizable, 1).await.unwrap(), Some(new_item(1)));
    new.stop().await;
    old.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn without_a_quorum_linearizable_reads_fail_fast_and_issuing_reads_use_the_grace_period() {
    let mut members = start_cluster(|_| {}).await;
    assert!(insert(&members[0].store(), 1, new_item(1)).await.unwrap());
    let store = members[0].store();
    assert!(get(&store, Freshness::Linearizable, 1).await.unwrap().is_some());
    members[1].stop().await;
    members[2].stop().await;
    tokio::time::sleep(Duration::from_secs(1)).await;

    let start = Instant::now();
    let error = get(&store, Freshness::Linearizable, 1).await;
    assert!(matches!(error, Err(StoreError::Unavailable { .. })), "{error:?}");
    assert!(start.elapsed() < Duration::from_secs(2));
    let grace = |seconds| Freshness::Issuing { grace: Duration::from_secs(seconds) };
    assert!(get(&store, grace(600), 1).await.unwrap().is_some());
    assert!(matches!(get(&store, grace(0), 1).await, Err(StoreError::Unavailable { .. })));
    assert!(get(&store, Freshness::Local, 1).await.unwrap().is_some());
    members[0].stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn learner_that_joins_after_log_compaction_reads_the_same_data() {
    let compact_early = |options: &mut raft_store::NodeOptions| {
        options.compaction.snapshot_bytes = 16 * 1024;
        options.compaction.retention_bytes = 1024;
    };
    let mut node1 = init_member(compact_early).await;
    let purged_index =
        |member: &crate::fixture::TestMember| member.node.as_ref().unwrap().control().status().purged_index;
    let mut written = 0;
    // The newest log entries are retained for followers, so it takes more writes until these are purged.
    while written < 400 || purged_index(&node1) < 100 {
        assert!(insert(&node1.store(), written, new_item(written)).await.unwrap());
        written += 1;
    }
    let mut node2 = join_member(&node1, compact_early).await;
    wait_until("the second votes", || {
        let status = node2.node.as_ref().unwrap().control().status();
        status.members.iter().filter(|member| member.voter).count() == 2
    })
    .await;
    for id in written..written + 20 {
        assert!(insert(&node2.store(), id, new_item(id)).await.unwrap());
    }
    for id in 0..written + 20 {
        let at_one = get(&node1.store(), Freshness::Linearizable, id).await.unwrap();
        let at_two = get(&node2.store(), Freshness::Linearizable, id).await.unwrap();
        assert_eq!(at_one, Some(new_item(id)));
        assert_eq!(at_one, at_two);
    }
    // The installed generation survives a restart.
    node2.stop().await;
    node2.start().await;
    wait_until("the node knows a leader again", || node2.node.as_ref().unwrap().control().status().leader.is_some())
        .await;
    let stored_item = get(&node2.store(), Freshness::Local, 3).await.unwrap();
    assert_eq!(stored_item, Some(new_item(3)));
    node2.stop().await;
    node1.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn removed_member_is_rejected_by_the_others() {
    let mut members = start_cluster(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    let removed_index = (leader + 1) % 3;
    let id = members[removed_index].node.as_ref().unwrap().control().status().node;
    let control = members[leader].node.as_ref().unwrap().control();
    control.remove(&StoreRequest::new("test"), id, MemberData::Destroyed).await.unwrap();
    assert_eq!(control.status().members.len(), 2);
    let error = insert(&members[removed_index].store(), 5, new_item(5)).await;
    assert!(error.is_err(), "{error:?}");
    let other = (leader + 2) % 3;
    assert!(insert(&members[other].store(), 6, new_item(6)).await.unwrap());
    assert!(get(&members[other].store(), Freshness::Linearizable, 5).await.unwrap().is_none());
    // The removed member learns of its removal, and stops serving reads from its grace period, however long that is.
    let grace = Freshness::Issuing { grace: Duration::from_secs(600) };
    let mut serves = true;
    for _ in 0..200 {
        serves = get(&members[removed_index].store(), grace, 6).await.is_ok();
        if !serves {
            break;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    assert!(!serves, "a removed member serves issuing reads from its stale state");
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn an_expired_record_is_absent_and_then_swept() {
    let mut node1 = init_member(|_| {}).await;
    let store = node1.store();
    let request = StoreRequest::new("test");
    // On a busy machine the record may expire before the first read; then it is written again.
    let mut was_present = false;
    while !was_present {
        let written = store.transact(&request, |tx| {
            let expires_ms = tx.now().0 + 700;
            let _ = tx.put::<Items>(1, Item { expires_ms, ..new_item(1) })?;
            Ok(TxDecision::Commit(expires_ms))
        });
        let expires_ms = written.await.unwrap().value;
        loop {
            let read = store.view(&request, Freshness::Linearizable, |view| Ok((view.now().0, view.get::<Items>(&1)?)));
            let (now, stored_item) = read.await.unwrap().value;
            assert_eq!(stored_item.is_some(), now < expires_ms, "at {now}, expiring at {expires_ms}");
            if stored_item.is_none() {
                break;
            }
            was_present = true;
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    }
    for _ in 0..100 {
        let remaining_count = store
            .view(&StoreRequest::new("test"), Freshness::Linearizable, |view| {
                view.count(<Items as raft_store_core::Table>::ID)
            })
            .await
            .unwrap()
            .value;
        if remaining_count == 0 {
            node1.stop().await;
            return;
        }
        tokio::time::sleep(Duration::from_millis(50)).await;
    }
    panic!("the expired record was never swept");
}

/// Longer than the timeout of a read.
const SLOW_SYNC: Duration = Duration::from_secs(3);

/// Waits until a node serves a linearizable read, which shows that it has applied every committed entry.
async fn wait_until_readable(store: &raft_store_core::Store) {
    let read = async {
        while get(store, Freshness::Linearizable, 1).await.is_err() {
            tokio::time::sleep(Duration::from_millis(20)).await;
        }
    };
    let waited = tokio::time::timeout(Duration::from_secs(60), read).await;
    assert!(waited.is_ok(), "the node never served a linearizable read");
}

#[tokio::test(flavor = "multi_thread")]
async fn linearizable_read_does_not_wait_for_the_flush_of_a_write() {
    let mut members = start_cluster(|_| {}).await;
    let leader = wait_for_leader(&members).await;
    // With two slow disks no election can finish, because saving a vote takes longer than the election timeout. The
    // leader must therefore keep its quorum: a follower restarts only when it is up to date and the other one responds.
    for member in &members {
        wait_until_readable(&member.store()).await;
    }
    for follower in [(leader + 1) % 3, (leader + 2) % 3] {
        members[follower].stop().await;
        members[follower].options.debug_fsync_delay = Some(SLOW_SYNC);
        members[follower].start().await;
        wait_until_readable(&members[follower].store()).await;
    }
    let follower = members[(leader + 1) % 3].store();

    let store = members[leader].store();
    let write = tokio::spawn(async move {
        // Syncs of earlier writes may come first.
        let request = StoreRequest { timeout: SLOW_SYNC * 6, ..StoreRequest::new("test") };
        let transaction = store.transact(&request, |tx| {
            let _ = tx.put::<Items>(1, new_item(1))?;
            Ok(TxDecision::Commit(()))
        });
        transaction.await.map(drop)
    });
    let mut meanwhile = 0;
    while !write.is_finished() {
        let read = get(&follower, Freshness::Linearizable, 1).await;
        assert!(read.is_ok(), "{read:?} after {meanwhile} reads");
        meanwhile += u32::from(!write.is_finished());
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    write.await.unwrap().unwrap();
    assert!(meanwhile > 0, "no read was served before the write was durable");
    assert_eq!(get(&follower, Freshness::Linearizable, 1).await.unwrap(), Some(new_item(1)));
    for member in &mut members {
        member.stop().await;
    }
}
