//! Tests copies of the state and the log, and clusters restored from them.

use raft_store::RecoveryBundle;
use raft_store::backup::{BackupSource, KeepLog};
use raft_store::recovery::restore::{RestoreError, Restored, Restoring, StateOf};
use raft_store::recovery::{Rebuild, Step, Until};
use raft_store_core::cluster::OTHER_CLUSTER;
use raft_store_core::{Abort, Freshness, Request, View};

use super::world::{Member, another, first_and_bundle, get, insert, options, thing, three_and_bundle, until};

/// The contents of a backup target, unencrypted.
struct Copies {
    state: Vec<(&'static str, Vec<u8>)>,
    at: u64,
    log: Vec<Vec<u8>>,
    through: u64,
}

async fn state(source: &BackupSource) -> Copies {
    let mut copy = source.state(&Request::new("test")).await.unwrap();
    let at = copy.position().index;
    let mut state = Vec::new();
    while let Some(piece) = copy.next_piece().unwrap() {
        state.push((piece.section, piece.plain));
    }
    Copies { state, at, log: Vec::new(), through: at }
}

impl Copies {
    async fn ship(&mut self, source: &BackupSource) {
        while let Some(piece) = source.log(self.through, 4096).await.unwrap() {
            assert_eq!(piece.first, self.through + 1);
            self.through = piece.last;
            self.log.push(piece.plain);
        }
    }

    fn load(&self, restoring: &Restoring) -> Rebuild {
        let mut loading = restoring.load(StateOf::Point).unwrap();
        for (section, plain) in &self.state {
            loading.take(section, &mut plain.as_slice()).unwrap();
        }
        loading.finish().unwrap()
    }

    fn replay(&self, state: &mut Rebuild, until: Until) {
        for piece in &self.log {
            if state.replay(&mut piece.as_slice(), until).unwrap() {
                return;
            }
        }
    }
}

#[expect(clippy::unnecessary_wraps, reason = "what a restore is given may fail")]
fn nothing(_: &View<'_>) -> Result<Vec<Step<'static>>, Abort> {
    Ok(Vec::new())
}

fn restore(to: &Member, copies: &Copies, until: Until, bundle: &RecoveryBundle) -> Result<Restored, RestoreError> {
    let restoring = Restoring::begin(to.options.clone())?;
    let mut point = copies.load(&restoring);
    copies.replay(&mut point, until);
    let mut last = point.branch()?;
    copies.replay(&mut last, Until::End);
    let keys: Vec<_> = std::iter::once(&bundle.cluster_key).chain(&bundle.earlier).cloned().collect();
    point.unseal(&keys)?;
    last.unseal(&keys)?;
    restoring.finish(point, &last, bundle, &nothing)
}

/// A node's status may be slightly stale, so the index to wait for is taken from a state that contains the last write.
async fn applied(members: &[Member]) {
    get(&members[0].store(), Freshness::Linearizable, 1).await.unwrap();
    let wait = members[0].node().state_digest().unwrap().0.0;
    until("all have applied it", || members.iter().all(|m| m.node().control().status().applied >= wait)).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_is_restored_to_an_entry_of_the_log_and_others_join_it() {
    let (mut members, bundle) = three_and_bundle(|_| {}).await;
    let store = members[0].store();
    for id in 1..20 {
        assert!(insert(&store, id, thing(id)).await.unwrap());
    }
    applied(&members).await;
    let source = members[2].node().backup();
    let mut copies = state(&source).await;
    for id in 20..40 {
        assert!(insert(&store, id, thing(id)).await.unwrap());
    }
    assert!(get(&store, Freshness::Linearizable, 39).await.unwrap().is_some());
    let point = members[0].node().state_digest().unwrap().0.0;
    for id in 40..60 {
        assert!(insert(&store, id, thing(id)).await.unwrap());
    }
    applied(&members).await;
    copies.ship(&source).await;
    assert!(copies.log.len() > 1 && copies.through >= point + 20 && copies.at < point);

    // The state and the log together match the replicas byte for byte.
    let (index, digest) = members[2].node().state_digest().unwrap();
    copies.ship(&source).await;
    let scratch = tempfile::tempdir().unwrap();
    let restoring = Restoring::begin(options(scratch.path(), 1)).unwrap();
    let mut rebuilt = copies.load(&restoring);
    copies.replay(&mut rebuilt, Until::Index(index.0));
    assert_eq!((rebuilt.position().0, rebuilt.digest().unwrap()), (index, digest));
    drop((rebuilt, restoring));
    assert!(!scratch.path().join("restore").exists(), "a restore that is given up leaves nothing");

    // These handles keep the store open.
    drop((source, store));
    for member in &mut members {
        member.stop().await;
    }
    let restored = restore(&members[0], &copies, Until::Index(point), &bundle).unwrap();
    assert_eq!(restored.node, 4);
    let aside = restored.aside.unwrap();
    assert!(aside.join("db").join("CURRENT").exists());

    // Simulates a power failure while the remains of the restore are being removed.
    let rest = members[0].options.data_dir.join("restore");
    std::fs::create_dir_all(rest.join("last")).unwrap();
    std::fs::write(rest.join("placing"), aside.file_name().unwrap().as_encoded_bytes()).unwrap();
    members[0].start().await;
    assert!(!rest.exists());
    until("it leads", || members[0].node().control().status().state == "leader").await;
    let mut five = [another(&members[0], |_| {}).await, another(&members[0], |_| {}).await];
    let store = five[0].store();
    for id in 1..60 {
        let found = get(&store, Freshness::Linearizable, id).await.unwrap();
        assert_eq!(found, (id < 40).then(|| thing(id)), "{id}");
    }
    assert!(insert(&store, 99, thing(99)).await.unwrap());
    // A member of the old incarnation is rejected, and the new cluster records the address that it calls from.
    members[0].node().control().take_refused_peers();
    members[1].start().await;
    assert!(get(&members[1].store(), Freshness::Linearizable, 1).await.is_err());
    until("the old member's calls are noted", || {
        let refused = members[0].node().control().take_refused_peers();
        refused.iter().any(|peer| peer.kind == OTHER_CLUSTER && peer.from.is_some())
    })
    .await;
    for member in five.iter_mut().chain(&mut members) {
        member.stop().await;
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn the_bundle_of_a_rotation_opens_what_was_written_before_it_and_the_old_one_nothing_after() {
    let (mut member, old) = first_and_bundle(|_| {}).await;
    assert!(insert(&member.store(), 1, thing(1)).await.unwrap());
    let source = member.node().backup();
    let mut before = state(&source).await;
    before.ship(&source).await;
    let secret = |bundle: &RecoveryBundle| bundle.cluster_key.backup_secret();
    assert_eq!(source.secrets().unwrap(), [secret(&old)]);

    let text = member.node().control().rotate_key(&Request::new("test")).await.unwrap();
    let new = RecoveryBundle::from_text(&text).unwrap();
    until("the rotation is over", || member.node().control().status().trust.rotations.is_empty()).await;
    assert_eq!(source.secrets().unwrap(), [secret(&new), secret(&old)]);
    assert!(insert(&member.store(), 2, thing(2)).await.unwrap());
    let after = state(&source).await;
    drop(source);
    member.stop().await;

    assert!(matches!(restore(&member, &after, Until::End, &old), Err(RestoreError::Key(_))));
    assert!(member.options.data_dir.join("member").exists(), "a refusal changes nothing");
    let restored = restore(&member, &before, Until::End, &new).unwrap();
    // The new cluster's bundle opens the backups of the previous cluster, whichever key they were sealed with.
    let earlier: Vec<_> = restored.bundle.earlier.iter().map(raft_store::trust::ClusterKey::id).collect();
    assert!([&new, &old].iter().all(|bundle| earlier.contains(&bundle.cluster_key.id())));
    member.start().await;
    until("it is unsealed", || !member.node().health().sealed).await;
    let secrets = member.node().backup().secrets().unwrap();
    assert_eq!(secrets.len(), 3);
    assert_eq!(secrets[0], secret(&restored.bundle));
    member.stop().await;
}

#[tokio::test(flavor = "multi_thread")]
async fn log_that_backups_need_is_kept_up_to_a_limit() {
    let small = |options: &mut raft_store::Options| {
        options.compaction.snapshot_bytes = 4096;
        options.compaction.keep_bytes = 1024;
    };
    let (mut member, _) = first_and_bundle(small).await;
    let source = member.node().backup();
    let (after, _) = source.applied();
    source.keep_log(Some(KeepLog { after, at_most: 1 << 30 }));
    let status = || member.node().control().status();
    let store = member.store();
    let mut id = 0;
    let mut write_until = async |what: &str, done: &dyn Fn() -> bool| {
        for _ in 0..2000 {
            if done() {
                return;
            }
            id += 1;
            assert!(insert(&store, id, thing(id)).await.unwrap());
            tokio::time::sleep(std::time::Duration::from_millis(5)).await;
        }
        panic!("never: {what}");
    };
    let snapshot = status().snapshot;
    write_until("a snapshot that would allow a purge", &|| status().snapshot > snapshot.max(after) + 200).await;
    assert!(source.log(after, 1 << 20).await.unwrap().is_some_and(|copy| copy.first == after + 1));
    source.keep_log(Some(KeepLog { after, at_most: 1024 }));
    write_until("the limit lets it go", &|| status().purged > after).await;
    assert!(source.log(after, 1 << 20).await.is_err());
    member.stop().await;
}
