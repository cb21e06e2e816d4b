//! Restores and moves the realm `vo` between in-memory stores, as the command and the job do.

use raft_store_core::memory::MemoryStore;
use raft_store_core::{Read as _, View};

use super::*;
use crate::realms::realm::SETTLE_MS;
use crate::realms::realm_data::RemovalCursor;
use crate::restore::testing::{fork_restore_point, restore};
use crate::restore::{Revocations, revocations_since};
use crate::testing::{TestRealm, root, vo};
use crate::tokens::keys::KeyCache;

/// The batches and manifest of an exported realm.
pub(super) struct ExportedRealm {
    pub(super) batches: Vec<Vec<u8>>,
    pub(super) manifest: RealmManifest,
}

pub(super) fn with_views<T>(first: &TestRealm, second: &TestRealm, read: impl FnOnce(&View<'_>, &View<'_>) -> T) -> T {
    first.store.with_view(|first| Ok(second.store.with_view(|second| Ok(read(first, second))).unwrap())).unwrap()
}

/// Creates a cluster without realms, at the time of another.
pub(super) fn empty_cluster(other: &TestRealm) -> TestRealm {
    let now = other.store.with_view(|view| Ok(view.now())).unwrap();
    TestRealm { store: MemoryStore::new(now, crate::tables()), keys: KeyCache::new() }
}

pub(super) fn export(
    point: &TestRealm,
    restored: &TestRealm,
    last: &TestRealm,
    includes_audit_log: bool,
) -> ExportedRealm {
    let (realm, mut batches) = (vo(), Vec::new());
    let manifest = with_views(point, restored, |point, restored| {
        last.store.with_view(|last| {
            let mut sink = |batch: &[u8]| {
                batches.push(batch.to_vec());
                Ok(())
            };
            let mut exporter =
                RealmExporter::begin(&realm, SourceStates::new(&realm, point, restored, last)?, &mut sink)?;
            if includes_audit_log {
                exporter.write_audit_log(|_| unreachable!("nothing is archived"))?;
            }
            exporter.finish()
        })
    });
    ExportedRealm { batches, manifest: manifest.unwrap() }
}

pub(super) fn export_for_move(source: &TestRealm) -> ExportedRealm {
    let mut exported = export(source, source, source, true);
    exported.manifest.is_move = true;
    exported
}

/// Begins a restore and returns its ID, which differs for each.
pub(super) fn begin(cluster: &TestRealm, replaces_realm: bool) -> String {
    let id = format!("{:08x}{:024}", cluster.revision().0 % 0xffff_ffff + 1, 0);
    cluster.transact(|tx| begin_restore(tx, &vo(), &id, replaces_realm, &root())).unwrap();
    id
}

pub(super) fn upload_and_commit(
    cluster: &TestRealm,
    id: &str,
    exported: &ExportedRealm,
) -> Result<(), RealmRestoreError> {
    for (number, batch) in (0..).zip(&exported.batches) {
        cluster.transact(|tx| upload_batch(tx, &vo(), id, number, batch, &root()))?;
    }
    cluster.transact(|tx| commit_restore(tx, &vo(), id, &exported.manifest.to_bytes(), &root())).map(drop)
}

/// Runs at most `limit` of the steps that are due, each as a new leader would. Returns whether the restore completed.
pub(super) fn run_steps(cluster: &TestRealm, limit: usize) -> bool {
    for _ in 0..limit {
        match cluster.store.run(|tx| run_restore_step(tx, &vo(), &RemovalCursor::default(), &[], &root())).unwrap() {
            RealmRestoreProgress::More(_) => {}
            progress => return progress == RealmRestoreProgress::Done,
        }
    }
    false
}

/// Takes the realm out of service and commits its restore to `point`.
pub(super) fn commit_in_place(point: &TestRealm, cluster: &TestRealm, excluded_author: Option<&str>) {
    let id = begin(cluster, true);
    let last = fork_restore_point(cluster);
    with_views(point, &last, |point, last| check_replaceable(point, last, &vo())).unwrap().unwrap();
    let mut revocations: Revocations = with_views(point, &last, revocations_since).unwrap();
    if let Some(author) = excluded_author {
        revocations.without_author(author).unwrap();
    }
    upload_and_commit(cluster, &id, &export(point, &restore(point, &last, revocations), &last, false)).unwrap();
    assert!(!run_steps(cluster, 1), "the old data is removed before the realm's jobs have stopped");
    cluster.advance_seconds(SETTLE_MS / 1000);
}

pub(super) fn restore_in_place(point: &TestRealm, cluster: &TestRealm, excluded_author: Option<&str>) {
    commit_in_place(point, cluster, excluded_author);
    assert!(run_steps(cluster, 1000));
}

/// Moves the realm into a new cluster, whose revisions are lower than the source's.
pub(super) fn move_to_new_cluster(source: &TestRealm) -> TestRealm {
    let destination = empty_cluster(source);
    upload_and_commit(&destination, &begin(&destination, false), &export_for_move(source)).unwrap();
    assert!(run_steps(&destination, 1000));
    destination
}

/// Returns whether an offline verifier that last fetched the revocation list at `since` learns that a token is revoked
/// by a restore or by its client's marker, and the list's position. The client `api` must be allowed to introspect.
pub(super) fn check_offline(cluster: &TestRealm, token: &str, since: u64) -> (bool, u64) {
    use crate::protocols::oauth::authorize::testing::decode_claims;
    use crate::tokens::token::{Jti, build_revocation_page};

    let (realm, caller) = (cluster.realm(), cluster.authenticate_with_secret("api").unwrap());
    let page = cluster.store.with_view(|view| build_revocation_page(view, &realm, &cluster.keys, &caller, since, ""));
    let page = decode_claims(&page.unwrap().unwrap());
    let revision = Jti::parse(decode_claims(token)["jti"].as_str().unwrap()).unwrap().revision.0;
    let lost: Vec<[u64; 2]> = serde_json::from_value(page["lost"].clone()).unwrap();
    let is_lost = lost.iter().any(|[first, last]| (*first..=*last).contains(&revision));
    let is_listed = page["not_before"].as_object().unwrap().values().any(|entry| revision < entry.as_u64().unwrap());
    (is_lost || is_listed, page["position"].as_u64().unwrap())
}
