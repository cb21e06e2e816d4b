//! Tests copies of the state and the log, and clusters restored from them.

use raft_store::RecoveryBundle;
use raft_store::backup::{BackupLogRetention, BackupSource};
use raft_store::recovery::restore::{RestoreError, RestoreOutcome, RestoreSession, RestoreStateKind};
use raft_store::recovery::{RebuiltState, RecoveryStep, ReplayLimit};
use raft_store_core::cluster::OTHER_CLUSTER;
use raft_store_core::{AbortError, Freshness, StoreRequest, View};

use super::fixture::{
    TestMember, get, init_member_with_bundle, insert, join_member, new_item, start_cluster_with_bundle, test_options,
    wait_until,
};

/// The contents of a backup target, unencrypted.
struct BackupCopy {
    state: Vec<(&'static str, Vec<u8>)>,
    state_index: u64,
    log: Vec<Vec<u8>>,
    last_log_index: u64,
}

async fn copy_state(source: &BackupSource) -> BackupCopy {
    let mut copy = source.copy_state(&StoreRequest::new("test")).await.unwrap();
    let snapshot_index = copy.position().index;
    let mut state = Vec::new();
    while let Some(piece) = copy.next_batch().unwrap() {
        state.push((piece.section, piece.plaintext));
    }
    BackupCopy { state, state_index: snapshot_index, log: Vec::new(), last_log_index: snapshot_index }
}

impl BackupCopy {
    async fn copy_log(&mut self, source: &BackupSource) {
        while let Some(piece) = source.copy_log(self.last_log_index, 4096).await.unwrap() {
            assert_eq!(piece.first_index, self.last_log_index + 1);
            self.last_log_index = piece.last_index;
            self.log.push(piece.plaintext);
        }
    }

    fn load(&self, session: &RestoreSession) -> RebuiltState {
        let mut loader = session.load(RestoreStateKind::RestorePoint).unwrap();
        for (section, plaintext) in &self.state {
            loader.load_piece(section, &mut plaintext.as_slice()).unwrap();
        }
        loader.finish().unwrap()
    }

    fn replay(&self, state: &mut RebuiltState, until: ReplayLimit) {
        for piece in &self.log {
            if state.replay(&mut piece.as_slice(), until).unwrap() {
                return;
            }
        }
    }
}

#[expect(clippy::unnecessary_wraps, reason = "what a restore is given may fail")]
fn no_steps(_: &View<'_>) -> Result<Vec<RecoveryStep<'static>>, AbortError> {
    Ok(Vec::new())
}

fn restore(
    to: &TestMember,
    copies: &BackupCopy,
    until: ReplayLimit,
    bundle: &RecoveryBundle,
) -> Result<RestoreOutcome, RestoreError> {
    let session = RestoreSession::begin(to.options.clone())?;
    let mut point = copies.load(&session);
    copies.replay(&mut point, until);
    let mut last = point.branch()?;
    copies.replay(&mut last, ReplayLimit::End);
    let keys: Vec<_> = std::iter::once(&bundle.cluster_key).chain(&bundle.earlier_keys).cloned().collect();
    point.unseal(&keys)?;
    last.unseal(&keys)?;
    session.finish(point, &last, bundle, &no_steps)
}

/// A node's status may be slightly stale, so the index to wait for is taken from a state that contains the last write.
async fn wait_until_applied(members: &[TestMember]) {
    get(&members[0].store(), Freshness::Linearizable, 1).await.unwrap();
    let target_index = members[0].node().state_digest().unwrap().0.0;
    wait_until("all have applied it", || {
        members.iter().all(|m| m.node().control().status().applied_index >= target_index)
    })
    .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn cluster_is_restored_to_a_log_index_and_others_join_it() {
    let (mut members, bundle) = start_cluster_with_bundle(|_| {}).await;
    let store = members[0].store();
    for id in 1..20 {
        assert!(insert(&store, id, new_item(id)).await.unwrap());
    }
    wait_until_applied(&members).await;
    let source = members[2].node().backup();
    let mut copies = copy_state(&source).await;
    for id in 20..40 {
        assert!(insert(&store, id, new_item(id)).await.unwrap());
    }
    assert!(get(&store, Freshness::Linearizable, 39).await.unwrap().is_some());
    let point = members[0].node().state_digest().unwrap().0.0;
    for id in 40..60 {
        assert!(insert(&store, id, new_item(id)).await.unwrap());
    }
    wait_until_applied(&members).await;
    copies.copy_log(&source).await;
    assert!(copies.log.len() > 1 && copies.last_log_index >= point + 20 && copies.state_index < point);

    // The state and the log together match the replicas byte for byte.
    let (index, digest) = members[2].node().state_digest().unwrap();
    copies.copy_log(&source).await;
    let scratch = tempfile::tempdir().unwrap();
    let session = RestoreSession::begin(test_options(scratch.path(), 1)).unwrap();
    let mut rebuilt = copies.load(&session);
    copies.replay(&mut rebuilt, ReplayLimit::Index(index.0));
    assert_eq!((rebuilt.position().0, rebuilt.digest().unwrap()), (index, digest));
    drop((rebuilt, session));
    assert!(!scratch.path().join("restore").exists(), "an abandoned restore leaves no files");

    // These handles keep the store open.
    drop((source, store));
    for member in &mut members {
        member.stop().await;
    }
    let restored = restore(&members[0], &copies, ReplayLimit::Index(point), &bundle).unwrap();
    assert_eq!(restored.node, 4);
    let replaced_dir = restored.replaced_dir.unwrap();
    assert!(replaced_dir.join("db").join("CURRENT").exists());

    // Simulates a power failure while the remains of the restore are being removed.
    let rest = members[0].options.data_dir.join("restore");
    std::fs::create_dir_all(rest.join("last")).unwrap();
    std::fs::write(rest.join("placing"), replaced_dir.file_name().unwrap().as_encoded_bytes()).unwrap();
    members[0].start().await;
    assert!(!rest.exists());
    wait_until("the restored member is the leader", || members[0].node().control().status().state == "leader").await;
    let mut five = [join_member(&members[0], |_| {}).await, join_member(&members[0], |_| {}).await];
    let store = five[0].store();
    for id in 1..60 {
        let restored_item = get(&store, Freshness::Linearizable, id).await.unwrap();
        assert_eq!(restored_item, (id < 40).then(|| new_item(id)), "{id}");
    }
    assert!(insert(&store, 99, new_item(99)).await.unwrap());
    // A member of the old incarnation is rejected, and the new cluster records the address that it calls from.
    members[0].node().control().take_rejected_peers();
    members[1].start().await;
    assert!(get(&members[1].store(), Freshness::Linearizable, 1).await.is_err());
    wait_until("the old member's calls are noted", || {
        let error = members[0].node().control().take_rejected_peers();
        error.iter().any(|peer| peer.kind == OTHER_CLUSTER && peer.ip.is_some())
    })
    .await;
    for member in five.iter_mut().chain(&mut members) {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn new_bundle_opens_earlier_backups_and_old_bundle_opens_no_later_ones() {
    let (mut member, old) = init_member_with_bundle(|_| {}).await;
    assert!(insert(&member.store(), 1, new_item(1)).await.unwrap());
    let source = member.node().backup();
    let mut before = copy_state(&source).await;
    before.copy_log(&source).await;
    let backup_secret = |bundle: &RecoveryBundle| bundle.cluster_key.backup_secret();
    assert_eq!(source.secrets().unwrap(), [backup_secret(&old)]);

    let text = member.node().control().rotate_key(&StoreRequest::new("test")).await.unwrap();
    let new = RecoveryBundle::from_text(&text).unwrap();
    wait_until("the rotation is over", || member.node().control().status().trust.rotations.is_empty()).await;
    assert_eq!(source.secrets().unwrap(), [backup_secret(&new), backup_secret(&old)]);
    assert!(insert(&member.store(), 2, new_item(2)).await.unwrap());
    let after = copy_state(&source).await;
    drop(source);
    member.stop().await;

    assert!(matches!(restore(&member, &after, ReplayLimit::End, &old), Err(RestoreError::WrongClusterKey(_))));
    assert!(member.options.data_dir.join("member").exists(), "a rejected request changes nothing");
    let restored = restore(&member, &before, ReplayLimit::End, &new).unwrap();
    // The new cluster's bundle opens the backups of the previous cluster, whichever key they were sealed with.
    let earlier: Vec<_> = restored.bundle.earlier_keys.iter().map(raft_store::trust::ClusterKey::id).collect();
    assert!([&new, &old].iter().all(|bundle| earlier.contains(&bundle.cluster_key.id())));
    member.start().await;
    wait_until("the restored member is unsealed", || !member.node().health().sealed).await;
    let secrets = member.node().backup().secrets().unwrap();
    assert_eq!(secrets.len(), 3);
    assert_eq!(secrets[0], backup_secret(&restored.bundle));
    member.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn log_needed_by_backups_is_retained_up_to_a_limit() {
    let compact_early = |options: &mut raft_store::NodeOptions| {
        options.compaction.snapshot_bytes = 4096;
        options.compaction.retention_bytes = 1024;
    };
    let (mut member, _) = init_member_with_bundle(compact_early).await;
    let source = member.node().backup();
    let (after, _) = source.applied();
    source.set_log_retention(Some(BackupLogRetention { last_saved_index: after, max_bytes: 1 << 30 }));
    let status = || member.node().control().status();
    let store = member.store();
    let mut id = 0;
    let mut write_until = async |description: &str, condition: &dyn Fn() -> bool| {
        for _ in 0..2000 {
            if condition() {
                return;
            }
            id += 1;
            assert!(insert(&store, id, new_item(id)).await.unwrap());
            tokio::time::sleep(std::time::Duration::from_millis(5)).await;
        }
        panic!("never: {description}");
    };
    let snapshot = status().snapshot_index;
    write_until("a snapshot that would allow a purge", &|| status().snapshot_index > snapshot.max(after) + 200).await;
    assert!(source.copy_log(after, 1 << 20).await.unwrap().is_some_and(|copy| copy.first_index == after + 1));
    source.set_log_retention(Some(BackupLogRetention { last_saved_index: after, max_bytes: 1024 }));
    write_until("the limit lets it go", &|| status().purged_index > after).await;
    assert!(source.copy_log(after, 1 << 20).await.is_err());
    member.stop().await;
}
