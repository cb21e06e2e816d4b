//! Tests the requests that precede the commit of a realm's restore, and the declarations of the tables.

use prost::Message as _;
use raft_store_core::{ClusterLevel, Key as _, Table as _};

use super::batch::{Batch, BatchItem, ExportedMarker, ExportedRecord, ItemKind, NumberedValue};
use super::testing::*;
use super::*;
use crate::events::audit::{AuditKeys, Retentions};
use crate::ids::{RealmId, VoName};
use crate::protocols::voms::{Vo, Vos};
use crate::realms::realm::{self, Logos, NewRealm, RealmDeletionError, Realms};
use crate::restore::testing::{fork_restore_point, setup};
use crate::testing::{TestRealm, key_pair, new_realm, root, vo};
use crate::users::user::Users;

fn is_in_service(cluster: &TestRealm) -> bool {
    cluster.store.with_view(|view| realm::get(view, &vo())).unwrap().is_some()
}

fn other() -> RealmId {
    RealmId::parse("other").unwrap()
}

fn add_vo(cluster: &TestRealm, realm: &RealmId, name: &str) {
    let key = (realm.clone(), VoName::parse(name).unwrap());
    cluster.commit(|tx| tx.put::<Vos>(key.clone(), Vo { port: 15000, ..Vo::default() }).unwrap().unwrap());
}

#[test]
fn silent_upload_is_cancelled_and_leaves_the_realm_as_it_was() {
    let cluster = setup();
    let token = cluster.issue_token("robot");
    let exported = export(&cluster, &cluster, &cluster, false);
    let id = begin(&cluster, true);
    cluster.transact(|tx| upload_batch(tx, &vo(), &id, 0, &exported.batches[0], &root())).unwrap();
    assert_eq!(cluster.transact(|tx| realm::delete(tx, &vo(), 60, &root())), Err(RealmDeletionError::Restoring));
    cluster.advance_seconds(LEASE_MS / 1000 - 1);
    cluster.transact(|tx| renew_restore(tx, &vo(), &id, &root())).unwrap();
    cluster.advance_seconds(LEASE_MS / 1000 - 1);
    assert!(!run_steps(&cluster, 10) && !is_in_service(&cluster));
    cluster.advance_seconds(1);
    assert!(!run_steps(&cluster, 10) && cluster.is_active(&token));
    assert_eq!(cluster.store.with_view(|view| view.count(StagedBatches::ID)).unwrap(), 0);
    assert_eq!(upload_and_commit(&cluster, &id, &exported), Err(RealmRestoreError::Ended));
}

#[test]
fn requests_can_be_repeated_and_a_committed_restore_cannot_be_stopped() {
    let cluster = setup();
    let exported = export(&cluster, &cluster, &cluster, false);
    let replaced = begin(&cluster, true);
    let id = begin(&cluster, true);
    assert_eq!(upload_and_commit(&cluster, &replaced, &exported), Err(RealmRestoreError::Ended));
    cluster.transact(|tx| upload_batch(tx, &vo(), &id, 0, &exported.batches[0], &root())).unwrap();
    cluster.transact(|tx| begin_restore(tx, &vo(), &id, true, &root())).unwrap();
    upload_and_commit(&cluster, &id, &exported).unwrap();
    cluster.transact(|tx| commit_restore(tx, &vo(), &id, &exported.manifest.to_bytes(), &root())).unwrap();
    assert_eq!(cluster.transact(|tx| cancel_restore(tx, &vo(), None, &root())), Err(RealmRestoreError::Committed));
    assert_eq!(
        cluster.transact(|tx| begin_restore(tx, &vo(), &replaced, true, &root())),
        Err(RealmRestoreError::Committed)
    );
    cluster.advance_seconds(LEASE_MS / 1000);
    assert!(run_steps(&cluster, 1000) && is_in_service(&cluster));
}

#[test]
fn restore_that_has_missed_an_event_is_not_committed() {
    let cluster = setup();
    let outdated = fork_restore_point(&cluster);
    cluster.disable_client("robot");
    let exported = export(&outdated, &outdated, &outdated, false);
    assert_eq!(upload_and_commit(&cluster, &begin(&cluster, true), &exported), Err(RealmRestoreError::NewEvents));
}

#[test]
fn restore_needs_a_finalised_upgrade_and_the_expected_realm() {
    let cluster = setup();
    let try_begin =
        |realm: &RealmId, replaces| cluster.transact(|tx| begin_restore(tx, realm, &"a".repeat(32), replaces, &root()));
    assert_eq!(try_begin(&vo(), false), Err(RealmRestoreError::RealmChanged));
    assert_eq!(try_begin(&other(), true), Err(RealmRestoreError::RealmChanged));
    cluster.store.set_level(ClusterLevel::RELEASE_0_3);
    assert_eq!(try_begin(&vo(), true), Err(RealmRestoreError::UpgradeNotFinalised));
}

#[test]
fn items_outside_the_realm_are_rejected() {
    let cluster = setup();
    let id = begin(&cluster, true);
    let record = |table: raft_store_core::TableId, key: Vec<u8>, fields: &[u8]| {
        ItemKind::Record(ExportedRecord { table: table.0.into(), key, fields: fields.to_vec(), secrets: Vec::new() })
    };
    let try_upload = |kind| {
        let batch = Batch { items: vec![BatchItem { kind: Some(kind) }] }.encode_to_vec();
        cluster.transact(|tx| upload_batch(tx, &vo(), &id, 0, &batch, &root()))
    };
    for kind in [
        record(Logos::ID, other().to_bytes(), b""),
        record(Logos::ID, vo().to_bytes(), b"\xff"),
        record(Users::ID, vo().to_bytes(), b""),
        record(Realms::ID, vo().to_bytes(), b""),
        record(AuditKeys::ID, vo().to_bytes(), b""),
        record(Retentions::ID, vo().to_bytes(), b""),
        record(RealmRestores::ID, vo().to_bytes(), b""),
        ItemKind::Marker(ExportedMarker { id: 100, key: other().to_bytes() }),
        ItemKind::Marker(ExportedMarker { id: 1, key: vo().to_bytes() }),
        ItemKind::AuditEvent(NumberedValue { number: 1, value: vec![0; 100] }),
    ] {
        assert!(matches!(try_upload(kind.clone()), Err(RealmRestoreError::Invalid(_))), "{kind:?}");
    }
    try_upload(record(Logos::ID, vo().to_bytes(), b"")).unwrap();
}

#[test]
fn conflicts_with_other_realms_are_reported_before_the_commit_or_block_the_import() {
    let source = setup();
    add_vo(&source, &vo(), "cms");
    let exported = export_for_move(&source);
    let expect_conflict = |cluster: &TestRealm, text: &str| {
        let error = upload_and_commit(cluster, &begin(cluster, false), &exported).unwrap_err();
        assert!(error.to_string().contains(text), "{error}");
    };
    let same_host = empty_cluster(&source);
    let realm = NewRealm { id: other(), ..new_realm("vo") };
    same_host.transact(|tx| realm::create(tx, &realm, key_pair(), &[8; 32], &root())).unwrap();
    expect_conflict(&same_host, "vo.example.org belongs to the realm other");
    let same_port = empty_cluster(&source);
    add_vo(&same_port, &other(), "atlas");
    expect_conflict(&same_port, "the VO atlas in the realm other");

    let late = empty_cluster(&source);
    upload_and_commit(&late, &begin(&late, false), &exported).unwrap();
    add_vo(&late, &other(), "atlas");
    assert!(!run_steps(&late, 1000) && !is_in_service(&late));
    let running = late.store.with_view(|view| list_running_restores(view, &root())).unwrap();
    assert!(running[0].row.problem.contains("the VO atlas"), "{running:?}");
    late.commit(|tx| assert!(tx.delete::<Vos>(&(other(), VoName::parse("atlas").unwrap())).unwrap()));
    assert!(run_steps(&late, 1000) && is_in_service(&late));
}

/// A stored revision has no meaning in the cluster that imports it.
#[test]
fn every_stored_revision_has_been_considered() {
    // Rebased or reset in `conversions.rs`.
    let converted = ["stored_proxy.rs", "subscription.rs", "client/record.rs", "password_reset_link/record.rs"]
        .into_iter()
        .chain(["grant/record.rs", "consent/record.rs", "invitation/record.rs", "invitation/link.rs"]);
    // Only compared for equality with another token revision, or to detect a change.
    let opaque = ["app_role/record.rs", "schedule/record.rs", "workload/record.rs", "sync_state.rs"];
    let not_imported = ["session/record.rs", "pre_restore.rs", "restore_mark.rs", "single_realm/record.rs", "batch.rs"];
    let known: Vec<&str> = converted.chain(opaque).chain(not_imported).collect();
    let mut paths = vec![std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("src")];
    let mut found = 0;
    while let Some(path) = paths.pop() {
        if path.is_dir() {
            paths.extend(std::fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()));
            continue;
        }
        let text = std::fs::read_to_string(&path).unwrap_or_default();
        let is_revision =
            |(attribute, field): (&str, &str)| attribute.trim().starts_with("#[prost(") && field.contains("revision");
        if text.lines().zip(text.lines().skip(1)).any(is_revision) {
            assert!(
                known.iter().any(|name| path.ends_with(name)),
                "{}: its table may need a TransferRule",
                path.display()
            );
            found += 1;
        }
    }
    assert_eq!(found, known.len());
}
