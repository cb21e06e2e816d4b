//! Tests replica comparison: a replica that differs or cannot be read is detected and taken out of service; a leader
//! transfers leadership first.

use std::fs;
use std::io::{Read as _, Seek as _, SeekFrom, Write as _};
use std::path::Path;

use raft_store_core::agreement::{AgreementOutcome, ReplicaVerdict, evaluate_replica};
use raft_store_core::cluster::ClusterControl;
use raft_store_core::{Freshness, Key, NodeId, Revision, StoreRequest, Table, TxDecision, layout};
use rocksdb::{BottommostLevelCompaction, CompactOptions, DBWithThreadMode, MultiThreaded, Options};

use crate::fixture::{Items, TestMember, get, insert, new_item, start_cluster, wait_for_leader, wait_until};

type Db = DBWithThreadMode<MultiThreaded>;
const STATE_FAMILY: &str = "data.1";

/// Opens the database of a stopped member.
fn open_db(dir: &Path) -> Db {
    let options = Options::default();
    let path = dir.join("db");
    let names = Db::list_cf(&options, &path).unwrap();
    Db::open_cf(&options, &path, names).unwrap()
}

/// Changes one stored record of a stopped member.
fn alter_record(member: &TestMember, id: u64, mask: u8) {
    let db = open_db(&member.options.data_dir);
    let state = db.cf_handle(STATE_FAMILY).unwrap();
    let key = layout::row_key(Items::ID, &id.to_bytes());
    let mut value = db.get_cf(&state, &key).unwrap().unwrap();
    // Changes a byte within the name, so that the record still decodes.
    let offset = value.windows(6).position(|part| part == b"thing-").unwrap();
    value[offset] ^= mask;
    db.put_cf(&state, &key, &value).unwrap();
}

/// Overwrites a block in the middle of a stopped member's state. The state is first compacted into one file at the
/// bottom level: RocksDB would compact any other file soon after startup, hit the corruption, and stop the node before
/// the replicas are compared.
fn corrupt_block(member: &TestMember) {
    let dir = member.options.data_dir.join("db");
    let file = {
        let db = open_db(&member.options.data_dir);
        let state = db.cf_handle(STATE_FAMILY).unwrap();
        db.flush_cf(&state).unwrap();
        let mut rewrite = CompactOptions::default();
        rewrite.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
        db.compact_range_cf_opt(&state, None::<&[u8]>, None::<&[u8]>, &rewrite);
        let mut files = db.live_files().unwrap();
        files.retain(|file| file.column_family_name == STATE_FAMILY);
        assert_eq!(files.len(), 1);
        files.remove(0)
    };
    let path = dir.join(file.name.trim_start_matches('/'));
    let mut bytes = [0; 64];
    let mut writable_file = fs::OpenOptions::new().read(true).write(true).open(path).unwrap();
    let offset = SeekFrom::Start(file.size as u64 / 3);
    writable_file.seek(offset).unwrap();
    writable_file.read_exact(&mut bytes).unwrap();
    writable_file.seek(offset).unwrap();
    writable_file.write_all(&bytes.map(|byte| byte ^ 0x55)).unwrap();
    writable_file.sync_all().unwrap();
}

/// Waits until every replica has the item locally, because Raft's metrics may lag behind the writes.
async fn wait_until_all_have(members: &[TestMember], id: u64) {
    for member in members {
        while get(&member.store(), Freshness::Local, id).await.unwrap().is_none() {
            tokio::time::sleep(std::time::Duration::from_millis(20)).await;
        }
    }
}

async fn start_populated_cluster() -> Vec<TestMember> {
    let members = start_cluster(|_| {}).await;
    for id in 1..=3 {
        assert!(insert(&members[0].store(), id, new_item(id)).await.unwrap());
    }
    wait_until_all_have(&members, 3).await;
    members
}

fn control(member: &TestMember) -> std::sync::Arc<dyn ClusterControl> {
    member.node().control()
}

async fn start_verification(members: &[TestMember]) -> Revision {
    wait_until("a leader is known", || members.iter().all(|member| control(member).status().leader.is_some())).await;
    // If an earlier round is still pending, this joins it. Either way the result is the newest round.
    control(&members[wait_for_leader(members).await]).verify(&StoreRequest::new("test")).await.unwrap()
}

fn agreement_at(member: &TestMember, round_revision: Revision) -> Option<AgreementOutcome> {
    control(member).agreement().round.filter(|round| round.index == round_revision.0).map(|round| round.outcome)
}

async fn wait_until_all_report(members: &[TestMember], round_revision: Revision, expected: AgreementOutcome) {
    wait_until(expected.name(), || members.iter().all(|member| agreement_at(member, round_revision) == Some(expected)))
        .await;
}

fn is_quarantined(member: &TestMember) -> bool {
    member.node().health().quarantine_reason.is_some()
}

async fn make_leader(members: &[TestMember], expected: usize) {
    let to = control(&members[expected]).status().node;
    wait_until("a leader is known", || members.iter().all(|member| control(member).status().leader.is_some())).await;
    for _ in 0..20 {
        if control(&members[wait_for_leader(members).await])
            .transfer_leadership(&StoreRequest::new("test"), Some(to))
            .await
            .is_ok()
        {
            break;
        }
        tokio::time::sleep(std::time::Duration::from_millis(200)).await;
    }
    wait_until("the expected member is the leader", || control(&members[expected]).status().state == "leader").await;
}

async fn stop_all(mut members: Vec<TestMember>) {
    for member in &mut members {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn equal_replicas_agree_during_writes() {
    let members = start_populated_cluster().await;
    let store = members[1].store();
    let writes = tokio::spawn(async move {
        for id in 100..400 {
            insert(&store, id, new_item(id)).await.unwrap();
        }
    });
    let round_revision = start_verification(&members).await;
    wait_until_all_report(&members, round_revision, AgreementOutcome::Agreed).await;
    writes.await.unwrap();
    let observed = control(&members[2]).agreement();
    assert_eq!(observed.last_verified.0, round_revision.0);
    assert!(members.iter().all(|member| !is_quarantined(member)));
    stop_all(members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn altered_replica_is_quarantined_even_after_a_restart() {
    let mut members = start_populated_cluster().await;
    let altered = (wait_for_leader(&members).await + 1) % 3;
    members[altered].stop().await;
    alter_record(&members[altered], 2, 1);
    members[altered].start().await;
    let round_revision = start_verification(&members).await;
    wait_until_all_report(&members, round_revision, AgreementOutcome::Minority).await;
    let node = control(&members[altered]).status().node;
    let round = control(&members[wait_for_leader(&members).await]).agreement().round.unwrap();
    for participant in &round.participants {
        let expected = if participant.node == node { ReplicaVerdict::Differs } else { ReplicaVerdict::Agrees };
        assert_eq!(evaluate_replica(participant, &round.participants), expected, "{:?}", participant.node);
    }
    wait_until("the altered member is quarantined", || is_quarantined(&members[altered])).await;
    assert!(
        get(&members[altered].store(), Freshness::Local, 2).await.is_err(),
        "a quarantined node must not serve reads"
    );
    for (index, member) in members.iter().enumerate().filter(|(index, _)| *index != altered) {
        assert!(!is_quarantined(member));
        assert_eq!(get(&member.store(), Freshness::Linearizable, 2).await.unwrap(), Some(new_item(2)), "{index}");
    }
    members[altered].stop().await;
    members[altered].start().await;
    assert!(is_quarantined(&members[altered]), "the quarantine survives a restart");
    // Its log is intact, so it still votes: with one other member it forms a quorum.
    let leader = wait_for_leader(&members).await;
    let other = (0..3).find(|index| *index != altered && *index != leader).unwrap();
    members[other].stop().await;
    let leader = wait_for_leader(&members).await;
    assert!(insert(&members[leader].store(), 9, new_item(9)).await.unwrap());
    stop_all(members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn altered_leader_transfers_leadership_before_quarantine() {
    let mut members = start_populated_cluster().await;
    let altered = (wait_for_leader(&members).await + 1) % 3;
    members[altered].stop().await;
    alter_record(&members[altered], 1, 1);
    members[altered].start().await;
    make_leader(&members, altered).await;
    let round_revision = start_verification(&members).await;
    wait_until_all_report(&members, round_revision, AgreementOutcome::Minority).await;
    wait_until("the altered member is quarantined", || is_quarantined(&members[altered])).await;
    assert_ne!(control(&members[altered]).status().state, "leader", "another member is the leader by then");
    wait_until("another leads", || members.iter().any(|member| control(member).status().state == "leader")).await;
    assert_ne!(wait_for_leader(&members).await, altered);
    assert!(insert(&members[(altered + 1) % 3].store(), 9, new_item(9)).await.unwrap());
    stop_all(members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn when_all_replicas_differ_all_alarm_and_none_is_quarantined() {
    let mut members = start_populated_cluster().await;
    let leader = wait_for_leader(&members).await;
    for (mask, altered) in [(1, (leader + 1) % 3), (2, (leader + 2) % 3)] {
        members[altered].stop().await;
        alter_record(&members[altered], 3, mask);
        members[altered].start().await;
        wait_until("the altered member knows the leader", || control(&members[altered]).status().leader.is_some())
            .await;
    }
    let round_revision = start_verification(&members).await;
    wait_until_all_report(&members, round_revision, AgreementOutcome::NoMajority).await;
    wait_until("all alarm", || members.iter().all(has_mismatch_alarm)).await;
    assert!(members.iter().all(|member| !is_quarantined(member)));
    for member in &members {
        assert!(get(&member.store(), Freshness::Linearizable, 1).await.unwrap().is_some(), "all members keep serving");
    }
    stop_all(members).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn node_that_receives_the_round_in_a_snapshot_is_still_compared() {
    let mut members = start_cluster(|options| {
        options.compaction.snapshot_bytes = 16 * 1024;
        options.compaction.retention_bytes = 1024;
    })
    .await;
    let offline = (wait_for_leader(&members).await + 1) % 3;
    members[offline].stop().await;
    let leader = wait_for_leader(&members).await;
    let round_revision = control(&members[leader]).verify(&StoreRequest::new("test")).await.unwrap();
    let mut id = 1;
    while control(&members[leader]).status().purged_index <= round_revision.0 {
        assert!(insert(&members[leader].store(), id, new_item(id)).await.unwrap());
        id += 1;
    }
    members[offline].start().await;
    let all_agree = |member: &TestMember| {
        let round = control(member).agreement().round;
        round.is_some_and(|round| round.index > round_revision.0 && round.outcome == AgreementOutcome::Agreed)
    };
    wait_until("all are compared", || members.iter().all(all_agree)).await;
    stop_all(members).await;
}

fn has_mismatch_alarm(member: &TestMember) -> bool {
    let families = member.node().collectors().iter().flat_map(|part| part.collect()).collect::<Vec<_>>();
    let mismatch_metric = families.iter().find(|family| family.name() == "woad_state_hash_mismatch").unwrap();
    mismatch_metric.get_metric()[0].get_gauge().get_value() > 0.5
}

#[tokio::test(flavor = "multi_thread")]
async fn corrupt_block_is_detected_and_its_node_leaves_service() {
    let mut members = start_populated_cluster().await;
    for step in 0..20 {
        let store = members[0].store();
        let request = StoreRequest::new("test");
        let stored = store.transact(&request, |tx| {
            for id in 0..100 {
                let id = 1_000 + 100 * step + id;
                let _ = tx.put::<Items>(id, new_item(id))?;
            }
            Ok(TxDecision::Commit(()))
        });
        stored.await.unwrap();
    }
    let corrupted_index = (wait_for_leader(&members).await + 1) % 3;
    wait_until_all_have(&members, 2_999).await;
    members[corrupted_index].stop().await;
    corrupt_block(&members[corrupted_index]);
    members[corrupted_index].start().await;
    let round_revision = start_verification(&members).await;
    wait_until_all_report(&members, round_revision, AgreementOutcome::Minority).await;
    let node: NodeId = control(&members[corrupted_index]).status().node;
    let round = control(&members[wait_for_leader(&members).await]).agreement().round.unwrap();
    let participant = round.participants.iter().find(|participant| participant.node == node).unwrap();
    assert_eq!(evaluate_replica(participant, &round.participants), ReplicaVerdict::Damaged, "{participant:?}");
    wait_until("the corrupted member is quarantined", || is_quarantined(&members[corrupted_index])).await;
    assert!(members.iter().enumerate().all(|(other, member)| other == corrupted_index || !is_quarantined(member)));
    stop_all(members).await;
}
