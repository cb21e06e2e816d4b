//! Tests the restore of a realm that exists in the cluster.

use raft_store_core::{Key as _, Read as _};

use super::testing::*;
use super::*;
use crate::authentication::password;
use crate::authentication::session::testing::{create_user, set_active};
use crate::clients::client::ClientPatch;
use crate::ids::{RealmId, UserId};
use crate::lifecycle::erasure::{self, ErasedUsers};
use crate::protocols::oauth::authorize::testing::{ANNA, BEN, FlowFixture, decode_claims};
use crate::realms::realm;
use crate::restore::testing::{fork_restore_point, has_password, hash_password, is_active, restore, sync_operator};
use crate::restore::{RevocationKind, revocations_since};
use crate::testing::{TestRealm, key_pair, new_realm, root, vo};
use crate::tokens::token;
use crate::users::user::{self, UserNotBefore};

const CARL: UserId = UserId([3; 16]);

fn setup() -> FlowFixture {
    let flow = FlowFixture::new();
    flow.fixture.add_client("api", "openid", ClientPatch { allow_introspection: Some(true), ..ClientPatch::default() });
    flow
}

fn set_password(fixture: &TestRealm, user: UserId, text: &str) {
    fixture.transact(|tx| password::set(tx, &vo(), user, &hash_password(text), &root())).unwrap();
}

fn exists(fixture: &TestRealm, id: UserId) -> bool {
    fixture.store.with_view(|view| user::get(view, &vo(), id)).unwrap().is_some()
}

fn restore_cluster(point: &TestRealm, last: &TestRealm) -> TestRealm {
    restore(point, last, with_views(point, last, revocations_since).unwrap())
}

#[test]
fn realm_returns_to_the_point_with_later_revocations_and_other_realms_are_untouched() {
    let flow = setup();
    let cluster = &flow.fixture;
    // Its ID begins with that of the restored realm.
    cluster.transact(|tx| realm::create(tx, &new_realm("vo2"), key_pair(), &[8; 32], &root())).unwrap();
    let first_refresh_token = flow.issue_refresh_token("web");
    set_password(cluster, BEN, "old");
    let early_token = cluster.issue_token("api");
    let point = fork_restore_point(cluster);

    let rotated = flow.refresh("web", &first_refresh_token).unwrap();
    let late_refresh_token = flow.issue_refresh_token("app");
    create_user(cluster, CARL, "carl", None);
    set_password(cluster, BEN, "new");
    let late_token = cluster.issue_token("api");
    let (_, position) = check_offline(cluster, &late_token, 0);
    let dump_neighbour = || {
        let prefix = RealmId::parse("vo2").unwrap().to_bytes();
        let is_own = |key: &[u8]| key.get(3..).is_some_and(|typed| typed.starts_with(&prefix));
        cluster.store.kv().dump().into_iter().filter(|(_, key, _)| is_own(key)).collect::<Vec<_>>()
    };
    let (neighbour, events) = (dump_neighbour(), cluster.events());
    restore_in_place(&point, cluster, None);

    assert!(!neighbour.is_empty() && dump_neighbour() == neighbour);
    assert!(cluster.events().starts_with(&events), "the audit log was rolled back");
    assert_eq!(cluster.events()[events.len()]["what"], "realm.restore");
    assert!(!exists(cluster, CARL) && has_password(cluster, BEN, "new"));
    let marker = cluster.store.with_view(|view| view.marker::<UserNotBefore>(&(vo(), CARL))).unwrap();
    assert!(marker.is_some(), "a lost user cannot be erased from the audit log");
    assert!(cluster.store.with_view(|view| Ok(flow.load_session(view))).unwrap().is_none());
    assert!(flow.refresh("app", &late_refresh_token).is_err());
    assert!(flow.refresh("web", &rotated).is_ok());
    for token in [&early_token, &late_token] {
        assert!(!cluster.is_active(token) && check_offline(cluster, token, position).0);
    }
    let new_token = cluster.issue_token("api");
    assert!(cluster.is_active(&new_token) && !check_offline(cluster, &new_token, position).0);
}

#[test]
fn tokens_of_a_restored_realm_can_be_revoked_online_and_offline() {
    let cluster = &setup().fixture;
    restore_in_place(&fork_restore_point(cluster), cluster, None);
    let token = cluster.issue_token("api");
    let (_, position) = check_offline(cluster, &token, 0);
    let point = fork_restore_point(cluster);
    let jti = decode_claims(&token)["jti"].as_str().unwrap().to_owned();
    cluster.transact(|tx| token::revoke_by_id(tx, &vo(), &jti, &root())).unwrap();
    assert!(!cluster.is_active(&token) && check_offline(cluster, &token, position).0);

    assert!(restore_cluster(&point, &point).is_active(&token));
    assert!(!restore_cluster(&point, cluster).is_active(&token), "a restore of the cluster forgot the revocation");
}

#[test]
fn second_restore_can_exclude_an_author_whose_revocations_the_first_has_reapplied() {
    let cluster = &setup().fixture;
    let point = fork_restore_point(cluster);
    cluster.transact(|tx| user::set_status(tx, &vo(), ANNA, false, &sync_operator())).unwrap();
    set_active(cluster, BEN, false);
    restore_in_place(&point, cluster, None);
    assert_eq!([ANNA, BEN].map(|user| is_active(cluster, user)), [false, false]);
    restore_in_place(&point, cluster, Some("Sync"));
    assert_eq!([ANNA, BEN].map(|user| is_active(cluster, user)), [true, false]);
}

#[test]
fn restore_to_a_point_that_an_earlier_restore_has_undone_revives_no_credential() {
    let flow = setup();
    let cluster = &flow.fixture;
    let early_point = fork_restore_point(cluster);
    create_user(cluster, CARL, "carl", Some(&hash_password("stolen")));
    let replaced = flow.issue_refresh_token("web");
    let later_point = fork_restore_point(cluster);
    set_password(cluster, CARL, "new");
    flow.refresh("web", &replaced).unwrap();

    restore_in_place(&early_point, cluster, None);
    restore_in_place(&later_point, cluster, None);
    assert!(exists(cluster, CARL) && !is_active(cluster, CARL) && !has_password(cluster, CARL, "stolen"));
    assert!(is_active(cluster, ANNA) && flow.refresh("web", &replaced).is_err());
}

#[test]
fn refresh_tokens_survive_a_repeated_restore_and_a_later_restore_of_the_cluster() {
    let mut flow = setup();
    let first = flow.issue_refresh_token("web");
    let point = fork_restore_point(&flow.fixture);
    restore_in_place(&point, &flow.fixture, None);
    restore_in_place(&point, &flow.fixture, None);
    let second = flow.refresh("web", &first).unwrap();
    flow.fixture = restore_cluster(&point, &flow.fixture);
    flow.refresh("web", &second).unwrap();
}

#[test]
fn revocation_of_all_tokens_by_a_restore_is_reapplied_by_the_next() {
    let cluster = &setup().fixture;
    let point = fork_restore_point(cluster);
    let id = begin(cluster, true);
    let restored = restore_cluster(&point, cluster);
    restored.store.run(|tx| token::revoke_all(tx, &vo(), &crate::Caller::system())).unwrap();
    upload_and_commit(cluster, &id, &export(&point, &restored, cluster, false)).unwrap();
    cluster.advance_seconds(60);
    assert!(run_steps(cluster, 1000));
    let revocations = with_views(&point, cluster, revocations_since).unwrap();
    assert_eq!(revocations.iter().map(|revocation| revocation.kind).collect::<Vec<_>>(), [RevocationKind::RealmTokens]);
}

#[test]
fn unfinished_erasure_of_a_user_who_is_newer_than_the_point_continues() {
    let cluster = &setup().fixture;
    let point = fork_restore_point(cluster);
    // The new user takes the name and address that Ben had at the point.
    cluster.transact(|tx| user::delete(tx, &vo(), BEN, &root())).unwrap();
    while cluster.store.run(|tx| user::purge_step(tx, &vo(), BEN)).unwrap() == user::PurgeProgress::More {}
    create_user(cluster, CARL, "ben", None);
    let pseudonym = UserId([9; 16]);
    cluster.transact(|tx| erasure::erase(tx, &vo(), CARL, pseudonym, &root())).unwrap();
    restore_in_place(&point, cluster, None);
    let record = cluster.store.with_view(|view| view.get::<ErasedUsers>(&(vo(), pseudonym))).unwrap().unwrap().row;
    let traces = record.traces.unwrap();
    assert_eq!((record.done_ms, traces.id), (0, CARL.0.to_vec()));
    assert!(traces.user_name.is_empty() && traces.shared_emails == ["ben@example.org"]);
}

#[test]
fn imported_realm_can_erase_a_user_who_was_created_and_deleted_after_the_point() {
    let source = &setup().fixture;
    let point = fork_restore_point(source);
    create_user(source, CARL, "carl", None);
    source.transact(|tx| user::delete(tx, &vo(), CARL, &root())).unwrap();
    while source.store.run(|tx| user::purge_step(tx, &vo(), CARL)).unwrap() == user::PurgeProgress::More {}
    let destination = empty_cluster(source);
    let exported = export(&point, &restore_cluster(&point, source), source, true);
    upload_and_commit(&destination, &begin(&destination, false), &exported).unwrap();
    assert!(run_steps(&destination, 1000));
    destination.transact(|tx| erasure::erase(tx, &vo(), CARL, UserId([9; 16]), &root())).unwrap();
}

#[test]
fn undone_events_follow_the_history_of_the_time_in_question() {
    let cluster = &setup().fixture;
    let head = || cluster.store.with_view(|view| view.audit_head("vo")).unwrap().count;
    let now = || cluster.store.with_view(|view| Ok(view.now().0)).unwrap();
    let is_undone = |number: u64, time_ms| {
        let undone = cluster.store.with_view(|view| list_undone_events(view, &vo(), time_ms)).unwrap();
        undone.iter().any(|numbers| numbers.contains(&number))
    };
    let (early_point, kept_event) = (fork_restore_point(cluster), head());
    create_user(cluster, CARL, "carl", None);
    let (later_point, event, before) = (fork_restore_point(cluster), head(), now());
    restore_in_place(&early_point, cluster, None);
    let between = now();
    restore_in_place(&later_point, cluster, None);
    assert_eq!([before, between, now()].map(|time_ms| is_undone(event, time_ms)), [false, true, false]);
    assert!(!is_undone(kept_event, between));
}

#[test]
fn restore_of_the_cluster_to_before_a_realms_restore_revokes_the_tokens_issued_since() {
    let cluster = &setup().fixture;
    let point = fork_restore_point(cluster);
    restore_in_place(&point, cluster, None);
    restore_in_place(&point, cluster, None);
    let lost_token = cluster.issue_token("api");
    let (_, position) = check_offline(cluster, &lost_token, 0);
    let restored = restore_cluster(&point, cluster);
    assert!(!restored.is_active(&lost_token));
    let (is_revoked, new_position) = check_offline(&restored, &lost_token, position);
    assert!(is_revoked && new_position > position);
    let new_token = restored.issue_token("api");
    assert!(restored.is_active(&new_token) && !check_offline(&restored, &new_token, position).0);
}

#[test]
fn restore_of_the_cluster_to_the_middle_of_a_realms_restore_leaves_the_realm_deleted() {
    let flow = setup();
    let cluster = &flow.fixture;
    let refresh_token = flow.issue_refresh_token("web");
    commit_in_place(&fork_restore_point(cluster), cluster, None);
    assert!(!run_steps(cluster, 3));
    let middle = fork_restore_point(cluster);
    assert!(run_steps(cluster, 1000));

    let mut flow = flow;
    flow.fixture = restore_cluster(&middle, &flow.fixture);
    assert!(run_steps(&flow.fixture, 1000));
    flow.fixture.transact(|tx| realm::recover(tx, &vo(), &root())).unwrap();
    assert!(exists(&flow.fixture, ANNA) && flow.refresh("web", &refresh_token).is_err());
}

#[test]
fn realm_with_another_history_is_not_replaced() {
    let cluster = &setup().fixture;
    let other_branch = fork_restore_point(cluster);
    set_active(&other_branch, ANNA, false);
    set_active(cluster, BEN, false);
    let check =
        |point, running| with_views(point, running, |point, running| check_replaceable(point, running, &vo())).unwrap();
    assert_eq!(check(&other_branch, cluster), Err(RealmSourceError::OtherHistory(vo())));
    let moved = move_to_new_cluster(cluster);
    let moved_back = move_to_new_cluster(&moved);
    assert_eq!(check(cluster, &moved_back), Err(RealmSourceError::OtherHistory(vo())));
}

#[test]
fn filter_keeps_only_the_records_of_one_realm() {
    let cluster = &setup().fixture;
    let count_unrelated = |realm: &str| {
        let filter = RealmFilter::new(&RealmId::parse(realm).unwrap());
        cluster.store.kv().dump().iter().filter(|(_, key, value)| filter.is_unrelated(key, value)).count()
    };
    assert_eq!(count_unrelated("vo"), 0);
    assert!(count_unrelated("v") > 20 && count_unrelated("v") == count_unrelated("vo2"));
}
