use raft_store_core::{Key as _, Keyspace, PermissionDenial, StoreError, audit};
use serde_json::Value;
use woad_test_authenticator::PasskeyAlgorithm;

use super::testing::{delete_realm, purge_realm, run_purge_step};
use super::*;
use crate::access::{self, Caller, Permission};
use crate::authentication::factor::testing::{enrol_app, enrol_passkey};
use crate::authentication::session::testing::{create_user, set_active};
use crate::clients::client::ClientPatch;
use crate::ids::{GroupId, UserId};
use crate::protocols::oauth::authorize::testing::{ANNA, BEN, FlowFixture};
use crate::realms::realm_data::RemovalCursor;
use crate::testing::{TestRealm, key_pair, new_realm, root, vo};
use crate::text;
use crate::users::group::{Membership, Memberships};
use crate::users::user::{self, NewUser, Provenance, UserNotBefore, UserPatch};

const MAX_STEPS: usize = 1000;

fn create_realm(fixture: &TestRealm, new: &NewRealm) -> Result<Realm, CreateRealmError> {
    fixture.transact(|tx| create(tx, new, key_pair(), &[7; 32], &root()))
}

fn cluster_events(fixture: &TestRealm) -> Vec<Value> {
    let events = fixture.store.with_view(|view| view.audit_events("", 1, 100)).unwrap();
    events.iter().map(|event| serde_json::from_slice(&event.body).unwrap()).collect()
}

fn contains(bytes: &[u8], part: &[u8]) -> bool {
    memchr::memmem::find(bytes, part).is_some()
}

#[test]
fn deleted_realm_is_hidden_and_keeps_its_names_until_it_is_recovered() {
    let fixture = TestRealm::new();
    let before = fixture.realm().row;
    delete_realm(&fixture, 60);
    let host = HostName::parse("vo.example.org").unwrap();
    let visible = fixture.store.with_view(|view| Ok((get(view, &vo())?, find_by_host(view, &host)?, list(view)?)));
    assert_eq!(visible.unwrap(), (None, None, Vec::new()));
    let same_host = NewRealm { id: RealmId::parse("twin").unwrap(), ..new_realm("vo") };
    for new in [new_realm("vo"), same_host] {
        assert_eq!(create_realm(&fixture, &new), Err(CreateRealmError::HeldByDeletedRealm(vo())));
    }
    assert_eq!(fixture.transact(|tx| recover(tx, &vo(), &root())).unwrap().row, before);
    for events in [fixture.events().split_off(1), cluster_events(&fixture)] {
        let names: Vec<&str> = events.iter().map(|event| event["what"].as_str().unwrap()).collect();
        assert_eq!(names, ["realm.delete", "realm.recover"]);
    }
}

#[test]
fn session_has_no_permissions_while_its_realm_is_deleted() {
    let flow = FlowFixture::new();
    let session = flow.fixture.store.with_view(|view| Ok(flow.load_session(view))).unwrap().unwrap();
    let caller = Caller::session(&session, None, "r");
    let check = || {
        flow.fixture.store.with_view(|view| access::authorize(view, &vo(), &caller, Permission::ReadGroups).map(drop))
    };
    let by_user = flow.fixture.store.run(|tx| delete(tx, &vo(), 60, &caller));
    assert!(matches!(by_user, Err(StoreError::Denied(_))));
    delete_realm(&flow.fixture, 60);
    assert!(matches!(check(), Err(StoreError::Denied(PermissionDenial::CredentialInvalid))));
    flow.fixture.transact(|tx| recover(tx, &vo(), &root())).unwrap();
    assert!(check().is_ok());
}

#[test]
fn purge_begins_when_the_period_ends_and_prevents_recovery() {
    let fixture = TestRealm::new();
    let cursor = &RemovalCursor::default();
    assert_eq!(run_purge_step(&fixture, cursor), RealmPurgeProgress::NotDue);
    delete_realm(&fixture, 10);
    fixture.advance_seconds(9);
    assert_eq!(run_purge_step(&fixture, cursor), RealmPurgeProgress::NotDue);
    fixture.advance_seconds(1);
    assert!(fixture.has_conflict(|tx| recover(tx, &vo(), &root()), |tx| purge_step(tx, &vo(), cursor, &[], &root())));
    assert_eq!(run_purge_step(&fixture, cursor), RealmPurgeProgress::More(cursor.clone()));
    assert_eq!(fixture.transact(|tx| recover(tx, &vo(), &root())), Err(RealmDeletionError::Purging(vo())));
    assert_eq!(run_purge_step(&fixture, cursor), RealmPurgeProgress::NotDue, "requests may still be in progress");
}

/// Creates the realm `vo` with most kinds of personal data, beside the realm `vo2`.
fn populate_two_realms() -> TestRealm {
    let flow = FlowFixture::new();
    flow.issue_refresh_token("web");
    flow.issue_refresh_token("app");
    flow.revoke_consent("app");
    let fixture = flow.fixture;
    enrol_app(&fixture, ANNA, None);
    enrol_passkey(&fixture, BEN, PasskeyAlgorithm::Es256);
    set_active(&fixture, BEN, false);
    fixture.add_client("robot", "openid", ClientPatch::default());
    fixture.revoke("robot", &fixture.issue_token("robot"));
    for number in 10..200 {
        create_user(&fixture, UserId([number; 16]), &format!("member{number}"), None);
    }
    let neighbour = new_realm("vo2");
    create_realm(&fixture, &neighbour).unwrap();
    let fields = UserPatch { user_name: Some("zoe".into()), active: Some(true), ..UserPatch::default() };
    let zoe = NewUser { id: UserId([250; 16]), fields, provenance: Provenance::Administrator };
    let stored = fixture.store.with_view(|view| get(view, &neighbour.id)).unwrap().unwrap();
    fixture.transact(|tx| user::create(tx, &stored, &zoe, None, &root())).unwrap();
    fixture
}

#[test]
fn purge_leaves_only_the_cluster_events_and_does_not_touch_another_realm() {
    let fixture = populate_two_realms();
    let dump = || fixture.store.kv().dump().into_iter().filter(|(space, ..)| *space == Keyspace::State);
    let dump_neighbour = || dump().filter(|(_, key, _)| contains(key, b"vo2")).collect::<Vec<_>>();
    let neighbour_before = dump_neighbour();
    delete_realm(&fixture, 60);
    let head = fixture.store.with_view(|view| view.audit_head("vo")).unwrap();
    assert!(purge_realm(&fixture, MAX_STEPS));

    assert_eq!(dump_neighbour(), neighbour_before);
    let id_text = ANNA.to_string();
    let personal: [&[u8]; 6] = [b"anna", b"member1", &ANNA.0, &BEN.0, id_text.as_bytes(), b"robot"];
    for (_, key, value) in dump() {
        assert!(!personal.iter().any(|trace| contains(&key, trace) || contains(&value, trace)), "{key:?}");
        assert!(!contains(&key, &vo().to_bytes()) && !key.starts_with(&audit::events_prefix("vo")), "{key:?}");
        assert!(!contains(&key, b"vo.example.org"), "{key:?}");
        assert!(key.starts_with(&audit::events_prefix("")) || !contains(&value, b"vo.example.org"), "{key:?}");
    }
    assert_eq!(fixture.store.with_view(|view| view.audit_head("vo")).unwrap().count, 0);
    let events = cluster_events(&fixture);
    let names: Vec<&str> = events.iter().map(|event| event["what"].as_str().unwrap()).collect();
    assert_eq!(names, ["realm.delete", "realm.purge", "realm.purged"]);
    assert_eq!(events[1]["changes"]["head"], text::hex(head.digest));
    assert_eq!(events[1]["changes"]["events"], head.count);
}

#[test]
fn purge_cost_is_proportional_to_the_size_of_the_realm() {
    let measure = |user_count: u128| {
        let fixture = TestRealm::new();
        for id in (0..user_count).map(|number| UserId(number.to_be_bytes())) {
            fixture.commit(|tx| {
                tx.put::<Memberships>((vo(), id, GroupId([1; 16])), Membership::default()).unwrap().unwrap();
                tx.touch::<UserNotBefore>(&(vo(), id));
            });
        }
        delete_realm(&fixture, 60);
        fixture.store.count_tombstones();
        let before = fixture.store.pairs_read();
        assert!(purge_realm(&fixture, MAX_STEPS));
        fixture.store.pairs_read() - before
    };
    let (small, large) = (measure(512), measure(2048));
    assert!(large < 5 * small, "{small} reads for the small realm, {large} for four times its size");
}

#[test]
fn purge_removes_records_before_its_cursor() {
    let fixture = populate_two_realms();
    delete_realm(&fixture, 60);
    assert!(!purge_realm(&fixture, 0));
    let late_key = (vo(), ANNA, GroupId([1; 16]));
    let mut cursor = RemovalCursor::default();
    let mut is_written = false;
    while let RealmPurgeProgress::More(next) = run_purge_step(&fixture, &cursor) {
        cursor = next;
        // The audit chain is the last part of the pass.
        if !is_written && fixture.store.with_view(|view| view.audit_head("vo")).unwrap().count == 0 {
            fixture.commit(|tx| tx.put::<Memberships>(late_key.clone(), Membership::default()).unwrap().unwrap());
            is_written = true;
        }
    }
    assert!(is_written);
    assert!(fixture.store.kv().dump().iter().all(|(_, key, _)| !contains(key, &ANNA.0)));
}

#[test]
fn new_realm_with_the_same_id_and_keys_accepts_no_token_of_the_purged_one() {
    let fixture = TestRealm::new();
    fixture.add_client("robot", "openid", ClientPatch::default());
    let old = fixture.issue_token("robot");
    delete_realm(&fixture, 60);
    assert!(purge_realm(&fixture, MAX_STEPS));
    create_realm(&fixture, &new_realm("vo")).unwrap();
    fixture.add_client("robot", "openid", ClientPatch::default());
    assert!(!fixture.is_active(&old) && fixture.is_active(&fixture.issue_token("robot")));
    assert_eq!(fixture.events().len(), 2, "the audit chain starts again");
}
